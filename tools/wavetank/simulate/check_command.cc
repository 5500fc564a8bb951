// `wavetank check`: parses and explains scenarios, cluster files and plans without running them.
#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

#include "core/base/letters.h"
#include "core/base/text.h"
#include "core/config/deployment.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/warnings.h"
#include "sim/hosting/trial.h"
#include "tools/runner/varied_scenarios.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/reach_of_file.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {
namespace {

constexpr std::size_t kExplainedLineBytesMax = 2000;

// Wraps long lines. The rest of a line begins below its first word, or below that after its number.
std::string wrapped_page(const std::string& page, std::size_t columns) {
    std::string out;
    for (const std::string_view line : lines_of(page)) {
        std::size_t indent = std::min(line.find_first_not_of(' '), line.size());
        const std::size_t after_number = line.find(". ", indent);
        const std::string_view number = line.substr(indent, after_number - indent);
        if (!number.empty() && number.find_first_not_of("0123456789") == std::string::npos) {
            indent = after_number + 2;
        }
        indent = std::min(indent, columns / 2);
        const std::string text = cut_to(line.substr(indent), kExplainedLineBytesMax);
        const std::vector<std::string> parts = wrapped(text, columns - indent);
        out += line.substr(0, indent);
        for (std::size_t i = 0; i < parts.size(); ++i) {
            out += (i > 0 ? "\n" + std::string(indent, ' ') : "") + parts[i];
        }
        out += "\n";
    }
    return printable(out);
}

std::string cluster_page(const Deployment& cluster) {
    std::vector<std::vector<std::string>> rows = {{"server", "host", "port", "role", "priority"}};
    for (const DeployedServer& server : cluster.servers) {
        const bool is_learner = server.role == DeployedRole::Learner;
        rows.push_back({std::to_string(server.id.value()), server.host, std::to_string(server.port),
                        server.role == DeployedRole::Voter ? "voter"
                        : is_learner                       ? "learner"
                                                           : "spare",
                        std::to_string(server.priority)});
    }
    const std::size_t voters = cluster.configuration().voters().size();
    std::string page = fmt::format(
        "Cluster {} has {}; {} can fail without losing the majority.\nConnections {}.\n\n",
        cluster.cluster, counted(voters, "voter", "voters"), (voters - 1) / 2,
        cluster.tls.empty() ? "are not encrypted"
                            : "use TLS with the certificates in " + cluster.tls);
    for (const std::string& line : table_lines(rows)) page += "  " + line + "\n";
    return page;
}

// Checks files one by one, and goes on after a mistake.
class FileChecks {
 public:
    FileChecks(const Program& program, const Arguments& arguments)
        : program_(program), arguments_(arguments) {}

    int run(std::string* json) {
        std::vector<std::string> scenario_paths;
        for (const std::string& word : arguments_.words) sort_out(word, &scenario_paths);
        if (!scenario_paths.empty()) {
            const auto loaded = load_scenarios(*program_.engine, scenario_paths);
            if (is_good(loaded)) check_scenarios(loaded.value().scenarios);
        }
        const nlohmann::json result{{"version", kCommandJsonVersion},
                                    {"files", correct_files_},
                                    {"mistakes", mistakes_},
                                    {"runs", reach_},
                                    {"warnings", warnings_}};
        if (json != nullptr) *json = result.dump(1) + "\n";
        return mistakes_.empty() ? kExitPassed : kExitUsage;
    }

 private:
    template <class Value>
    bool is_good(const Result<Value>& result) {
        if (!result.ok()) refuse(result.error().message);
        return result.ok();
    }
    void refuse(const std::string& message) {
        program_.err << printable(message) << "\n";
        mistakes_.push_back(printable(message));
    }
    void explain(const std::string& file, const std::string& page,
                 const std::vector<Reach>& reach = {}) {
        correct_files_.push_back(printable(file));
        for (const Reach& each : reach)
            reach_.push_back({{"file", printable(file)}, {each.what, printable(each.text)}});
        if (option::kQuiet.in(arguments_)) return;
        program_.out << (is_first_ ? "" : "\n") << printable(file) << "\n"
                     << reach_text(reach) << wrapped_page(page, text_columns(program_))
                     << std::flush;
        is_first_ = false;
    }

    // Leaves the scenarios to load_scenarios, which also knows what else a folder may hold.
    void sort_out(const std::string& word, std::vector<std::string>* scenario_paths) {
        const Result<std::vector<std::string>> files = program_.engine->find({word});
        if (!is_good(files)) return;
        std::vector<std::string> rest = files.value();
        std::erase_if(rest, [&](const std::string& file) { return check_at_once(file); });
        if (rest.size() == files.value().size()) rest = {word};
        scenario_paths->insert(scenario_paths->end(), rest.begin(), rest.end());
    }

    // Returns false for a scenario in a file that can be read again.
    bool check_at_once(const std::string& file) {
        const Result<std::string> text = read_scenario_file(file);
        if (!is_good(text)) return true;
        std::error_code failed;
        const bool is_pipe = file == "-" || !std::filesystem::is_regular_file(file, failed);
        const FileKind kind = kind_of_file(text.value());
        const bool is_scenario = kind != FileKind::Cluster && kind != FileKind::Plan;
        if (is_scenario && !is_pipe) return false;
        if (is_scenario) {
            check_piped_scenario(file, text.value());
        } else if (option::kSet.in(arguments_)) {
            refuse(file + ": --set is for scenarios, and this is none");
        } else if (kind == FileKind::Cluster) {
            check_cluster(file,
                          is_pipe ? parse_deployment(text.value(), file) : load_deployment(file));
        } else if (is_pipe) {
            refuse(file + ": for a plan in a pipe, use bench cluster --dry-run --plan -");
        } else {
            check_plan(file);
        }
        return true;
    }

    void check_cluster(const std::string& file, const Result<Deployment>& cluster) {
        if (!is_good(cluster)) return;
        for (const std::string& notice : cluster.value().notices) program_.err << notice << "\n";
        const auto tell_missing = [&](const char* what, const std::string& name,
                                      const void* entry) {
            if (entry != nullptr || name.find_first_not_of("0123456789") == name.npos) return;
            program_.err << printable(
                fmt::format("{}: warning: this host has no {} '{}'\n", file, what, name));
        };
        // NOLINTBEGIN(concurrency-mt-unsafe): this command has one thread.
        for (const std::string& name : cluster.value().allowed_users)
            tell_missing("user", name, ::getpwnam(name.c_str()));
        for (const std::string& name : cluster.value().allowed_groups)
            tell_missing("group", name, ::getgrnam(name.c_str()));
        // NOLINTEND(concurrency-mt-unsafe)
        explain(file, cluster_page(cluster.value()));
    }

    // `bench` reads plans, so that a program with only the simulator needs none of its parts.
    void check_plan(const std::string& file) {
        const auto bench =
            std::ranges::find(program_.commands, std::string_view("bench"), &Subcommand::name);
        if (bench == program_.commands.end()) {
            return refuse(file + ": this is a plan, and this program has no command 'bench'");
        }
        std::ostringstream page;
        const Result<int> code =
            (*bench)->run({.name = program_.name, .out = page, .err = program_.err},
                          {.options = {{option::kPlan.name, {file}}, {option::kDryRun.name, {""}}},
                           .words = {"cluster"}});
        if (is_good(code)) explain(file, page.str());
    }

    void check_piped_scenario(const std::string& file, const std::string& text) {
        const Result<Setup> setup = program_.engine->parse(text, file);
        if (!is_good(setup)) return;
        for (const std::string& notice : setup.value().notices) program_.err << notice << "\n";
        check_scenarios({{.file = file, .text = text, .setup = setup.value()}});
    }

    // The settings of their variants must be right, too.
    void check_scenarios(const std::vector<LoadedScenario>& loaded) {
        ScenarioChanges changes = read_changes(arguments_);
        const auto scenarios = varied(*program_.engine, loaded, changes);
        if (!is_good(scenarios)) return;
        changes.with_variants = true;
        std::map<std::string, std::vector<LoadedScenario>> variants;
        for (const LoadedScenario& scenario : loaded) {
            if (scenario.setup.measure.variants.empty()) continue;
            const auto all = varied(*program_.engine, {scenario}, changes);
            if (!is_good(all)) return;
            variants[scenario.file] = all.value();
        }
        for (const LoadedScenario& scenario : scenarios.value()) {
            // Whether its folders exist and are allowed depends on where it is run.
            Executable executable = origin_of(scenario.text).executable;
            executable.folders.clear();
            if (const auto traits = traits_of(executable);
                !executable.command.empty() && !traits.ok()) {
                refuse(scenario.file + ": error: in the block executable, " +
                       traits.error().message);
                continue;
            }
            explain(scenario.file, program_.engine->explain(scenario.setup),
                    reach_of(scenario, variants[scenario.file]));
            for (const auto warnings_of : {setup_warnings, step_warnings}) {
                for (const std::string& warning : warnings_of(scenario.setup)) {
                    warnings_.push_back(printable(scenario.file + ": warning: " + warning));
                    program_.err << warnings_.back() << "\n";
                }
            }
        }
    }

    const Program& program_;
    const Arguments& arguments_;
    bool is_first_ = true;
    std::vector<std::string> correct_files_;
    std::vector<std::string> mistakes_;
    std::vector<std::string> warnings_;
    nlohmann::json reach_ = nlohmann::json::array();
};

Result<int> run_check(const Program& program, const Arguments& arguments) {
    if (arguments.words.empty()) {
        return Error{"which scenario? Give a file or a folder"};
    }
    return run_with_json(program, arguments, [&](const Program& shown, std::string* json) {
        return FileChecks(shown, arguments).run(json);
    });
}

}  // namespace

constexpr CommandRow kCheckRows[] = {
    row::text(R"(usage: wavetank check FILE... [OPTIONS]

Validates and describes scenarios, cluster files and 'bench' plans, without
running them. FILE is a path, the name of a scenario or folder in the library,
or - for standard input. All errors are listed with their line and column.
Incompatible scenario settings get a warning, such as an election timeout below
the round-trip time. It also shows the commands that a scenario would run, the
folders that they could read, and the libraries that it would load.

)"),
    row::option(option::kQuiet, "", "print only errors, notices and warnings"),
    row::option(option::kSet, "PATH=VALUE", "for scenarios, as for 'run'"),
    kJsonRow,
    row::text(R"(
examples:
  wavetank check leader_crash
  wavetank check my.textproto cluster.textproto
  wavetank check scenarios/library --quiet

exit code: 0 all files are valid, 2 not enough memory, 64 a file has errors, or
wrong usage
)"),
};

constexpr CommandTable kCheckCommand{
    .name = "check",
    .summary = "check and explain scenarios, cluster files and plans",
    .rows = kCheckRows,
    .run = run_check};

}  // namespace wavetank
