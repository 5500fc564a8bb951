// `wavetank_first`: only the command `run`, for the first verdict of tools/quickstart.
#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "tools/runner/simulation_engine.h"
#include "tools/wavetank/base/program_main.h"
#include "tools/wavetank/simulate/commands.h"

int main(int count, char** words) {
    using namespace wavetank;
    const SimulationEngine engine;
    return program_main(count, words,
                        {make_machine<KvMachine>, &engine, {subcommand_of<kRunCommand>()}});
}
