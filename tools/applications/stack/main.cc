// The program of the stack.
#include <wavetank/application.h>

#include "tools/applications/stack/stack.h"

namespace wavetank {
namespace {

// Stack::apply cannot refuse a `create` without a name, because logs have such entries.
Result<int> run_stack_client(const Program& program, const Arguments& given) {
    std::string text;
    for (const std::string& word : given.words) text += word + " ";
    if (text.starts_with("do ")) text.erase(0, 3);
    if (text != "create " && !text.starts_with("create  ")) {
        return text_client_command().run(program, given);
    }
    program.err << "not done: a stack needs a name; write create NAME\n";
    return kExitFailed;
}

}  // namespace
}  // namespace wavetank

int main(int count, char** words) {
    wavetank::Subcommand client = wavetank::text_client_command();
    client.run = wavetank::run_stack_client;
    return wavetank::main<wavetank::Stack>(count, words, {&client});
}
