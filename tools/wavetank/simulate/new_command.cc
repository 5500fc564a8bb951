// `wavetank new`: writes a first scenario, or a small project. Both work at once.
#include <fmt/format.h>

#include <filesystem>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "core/process/installation.h"
#include "reports/reproduction.h"
#include "reports/stored/failure_folder.h"
#include "tools/runner/scenario_libraries.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/system_templates.h"

namespace wavetank {
namespace {

// The file is committed, so it names the schema by its path in Wavetank, not on this machine.
constexpr const char* kFirstScenario = R"(# proto-file: scenarios/language/scenario.proto
# proto-message: wavetank.scenario.Scenario
#
# 'wavetank check FILE' says in words what this file does, or lists its mistakes.
# docs/scenarios.md in the manual shows more faults and questions.

story: "The leader crashes, and clients are soon served again."
servers: 3
clients { count: 3 }
network { loss: "1%" }
duration: "5s"

# The steps happen in this order. "when" waits, and fails after "within".
step { when { operations_ok: 20 } within: "10s" }
step { mark {} }
step { crash { target { leader: true } restart_after: "3s" } }

# To see a failure, allow only "100ms" here.
step { when { operations_ok: 20 since_mark: true } within: "5s" }

# "expect" asks at once: there has been an election since the mark.
step { expect { metric: TERM min: 1 since_mark: true } }
)";

const SystemTemplate* find_template(const std::string& language) {
    for (const SystemTemplate& each : system_templates()) {
        if (each.language == language) return &each;
    }
    return nullptr;
}

// The path of this program that also works in another folder.
std::string path_of(const Program& program) {
    const bool has_folder = program.name.find('/') != std::string::npos;
    if (!has_folder) return program.name;
    return shell_quoted(std::filesystem::absolute(program.name).lexically_normal().string());
}

// The script of the kit for Go: in this installation, in the sources, or else on the PATH.
std::string go_build_script() {
    if (const auto installed = installed_path("bin/wavetank_build_go")) return *installed;
    for (const std::filesystem::path library : scenario_libraries()) {
        std::error_code missing;
        const auto script = std::filesystem::canonical(library / "../systems/go/build.sh", missing);
        if (!missing) return script.string();
    }
    return "wavetank_build_go";
}

std::string makefile(const SystemTemplate& chosen, const Program& program, bool is_go) {
    if (chosen.is_executable) {
        return fmt::format(
            "# `make test` simulates the server as it is shipped.\nWAVETANK = {}\n{}",
            path_of(program), chosen.rules);
    }
    return fmt::format(R"(# `make` builds the library, `make test` simulates it.
WAVETANK = {}
{}
{}
# The library that is tested. For example: make test LIBRARY=libmine.so
LIBRARY = libraft.so
test: $(LIBRARY)
	$(WAVETANK) run election.textproto --system ./$(LIBRARY) --seeds 1..100

# For a Raft with a log. For example: make test-all OPTIONS='--seeds fresh'
OPTIONS = --seeds 1..200
test-all:
	$(MAKE) -k test-any-raft test-swarm

# The scenarios for any Raft that the adapter supports.
test-any-raft: $(LIBRARY)
	$(WAVETANK) run any_raft --system ./$(LIBRARY) $(OPTIONS)

test-swarm: $(LIBRARY)
	$(WAVETANK) run --swarm --system ./$(LIBRARY) $(OPTIONS)
)",
                       path_of(program),
                       is_go ? "BUILD_GO = " + shell_quoted(go_build_script()) + "\n" : "",
                       chosen.rules);
}

// Returns an error message, or nothing on success.
std::optional<std::string> write(const std::filesystem::path& file, const std::string& text) {
    const std::optional<std::string> problem = make_folder_of(file);
    return problem ? problem : write_whole(file, text);
}

Result<int> new_scenario(const Program& program, const Arguments& given) {
    if (given.words.size() > 2 || option::kLanguage.in(given))
        return Error{"write: new scenario FILE"};
    std::filesystem::path file = given.words.size() == 2 ? given.words[1] : "";
    std::error_code none;
    if (!file.has_filename() || std::filesystem::is_directory(file, none)) file /= "first";
    // With another ending, `run FOLDER` would leave the file out.
    const std::string ending = file.extension().string();
    if (ending != ".textproto" && ending != ".txtpb" && ending != ".textpb" && ending != ".pbtxt")
        file += ".textproto";
    std::optional<std::string> problem;
    if (std::filesystem::exists(std::filesystem::symlink_status(file, none)))
        problem = fmt::format("cannot create '{}': it exists", file.string());
    if (!problem) problem = write(file, kFirstScenario);
    if (problem) {
        program.err << *problem << "\n";
        return kExitNotWritten;
    }
    program.out << fmt::format("{} crashes a leader. Run it:\n  {} run {} --seeds 1..100\n",
                               printable(file.string()), shell_quoted(program.name),
                               path_word(file));
    return kExitPassed;
}

Result<int> run_new(const Program& program, const Arguments& given) {
    if (!given.words.empty() && given.words[0] == "scenario") return new_scenario(program, given);
    if (given.words.empty() || given.words[0] != "system")
        return Error{"write: new scenario FILE, or new system --language c DIR"};
    if (given.words.size() != 2) return Error{"which folder? It is created"};
    const std::string language = option::kLanguage.text(given);
    const SystemTemplate* chosen = find_template(language);
    if (chosen == nullptr) {
        return Error{fmt::format(
            "--language '{}': it is c, cpp, rust, go, java, javascript or executable", language)};
    }
    const std::filesystem::path folder = given.words[1];
    std::error_code problem;
    if (!std::filesystem::create_directories(folder, problem)) {
        program.err << fmt::format("cannot create '{}': {}\n", given.words[1],
                                   problem ? problem.message() : "it exists");
        return kExitNotWritten;
    }
    const bool is_go = language == "go";
    auto unwritten = write(folder / "Makefile", makefile(*chosen, program, is_go));
    for (const TemplateFile& file : chosen->files) {
        if (!unwritten) unwritten = write(folder / file.name, file.text);
    }
    if (unwritten) {
        program.err << *unwritten << "\n";
        return kExitNotWritten;
    }
    if (chosen->is_executable) {
        program.out << fmt::format(
            "{0}/{1} is a whole server. Test it:\n  make -C {0} test\nNext: put the command of "
            "your "
            "own server into {0}/Makefile\nThen search for its bugs:\n  make -C {0} test-all\n",
            path_word(given.words[1]), chosen->files.front().name);
        return kExitPassed;
    }
    program.out << fmt::format(
        "{0}/{1} elects a leader. Test it:\n  make -C {0} test\nNext: give it a log. What to write "
        "is "
        "in {0}/wavetank_system.h\nThen search for its bugs:\n  make -C {0} test-all\n",
        path_word(given.words[1]), chosen->files.front().name);
    if (is_go) {
        program.out << fmt::format(
            "For a Raft that uses packages net and os, begin with {0}/sockets/adapter.go\n"
            "instead. It connects a whole Raft on net/rpc (docs/go.md):\n"
            "  make -C {0} test-sockets\n",
            path_word(given.words[1]));
    } else if (language != "c") {
        program.out << fmt::format(
            "For a Raft with its own sockets and files, begin with {0}/sockets/adapter.{1}\n"
            "instead. It connects a whole Raft on {2} (docs/kits.md):\n  make -C {0} "
            "test-sockets\n",
            path_word(given.words[1]), language == "rust" ? "rs" : "cpp",
            language == "rust" ? "tokio" : "Boost.Asio");
    }
    return kExitPassed;
}

}  // namespace

constexpr CommandRow kNewRows[] = {
    row::text(R"(usage: wavetank new scenario [FILE]
       wavetank new system --language LANGUAGE DIR

'new scenario' writes a first scenario, which passes and is easy to change. The
default is first.textproto. An existing file is not replaced.

'new system' writes a project into the new folder DIR: a Raft that can elect a
leader, as a shared library, with a scenario that tests it. Continue from there,
or replace it with your own Raft. The project uses the kit for its language:
docs/kits.md, or docs/go.md. In C++, Rust and Go, its folder 'sockets' also has
a whole Raft with its own sockets and files.

With java, javascript or executable (in C), the project is a whole server that
is tested as it is shipped. Its Makefile fits any server (docs/executables.md).

)"),
    row::option(option::kLanguage, "LANGUAGE", "c, cpp, rust, go, java, javascript or executable"),
    row::text(R"(
examples:
  wavetank new scenario scenarios/leader_fails.textproto
  wavetank new system --language c my_raft
  make -C my_raft test

exit code: 0 written, 64 wrong usage, 74 the file or folder could not be written
)"),
    row::verb({"scenario", "system"}),
};

constexpr CommandTable kNewCommand{
    .name = "new",
    .summary = "create a starter scenario, or a project for your own Raft",
    .rows = kNewRows,
    .run = run_new};

}  // namespace wavetank
