// `wavetank inspect`: describes the durable state of a server, and whether it is intact.
#include <fmt/format.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/text.h"
#include "core/storage/inspection.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

constexpr std::size_t kShownBytes = 32;

const char* name_of(EntryKind kind) {
    switch (kind) {
        case EntryKind::Empty:
            return "empty";
        case EntryKind::Command:
            return "command";
        case EntryKind::Configuration:
            return "configuration";
    }
    return "unknown";
}

// Printable characters are kept; the others become dots.
std::string beginning_of(std::string_view bytes) {
    std::string text;
    for (const char byte : bytes.substr(0, kShownBytes)) {
        text.push_back(byte >= ' ' && byte <= '~' ? byte : '.');
    }
    return bytes.size() > kShownBytes ? text + "..." : text;
}

void print_entry(std::ostream& out, LogIndex index, const Entry& entry) {
    std::string content = beginning_of(entry.payload.bytes());
    if (entry.kind == EntryKind::Configuration) {
        const auto members = decode_configuration(entry.payload.bytes());
        content = members ? members->to_string() : "(no configuration)";
    }
    out << fmt::format("{:>9}  {:>5}  {:<13}  {:>7}  {}\n", index.value(), entry.term.value(),
                       name_of(entry.kind), entry.payload.size(), content);
}

void print_snapshot(std::ostream& out, const char* what, const StoredSnapshot& snapshot) {
    const SnapshotMeta& meta = snapshot.meta;
    out << fmt::format("{} up to entry {} of term {}, ", what, meta.index().value(),
                       meta.last.term.value());
    if (meta.is_draft()) {
        out << fmt::format("{} bytes so far\n", snapshot.bytes);
        return;
    }
    out << fmt::format("{} of {} bytes\n            members {}, digest {:016x}\n", snapshot.bytes,
                       meta.bytes, meta.configuration.to_string(), meta.digest);
}

void print_log(std::ostream& out, const Inspection& found) {
    const StoredState& state = *found.state;
    if (found.entries == 0) {
        out << "log         no entries";
    } else {
        const std::string where = found.files > 0
                                      ? fmt::format("log files: {}", found.files)
                                      : fmt::format("{} rows, seal {}", found.rows, state.seal);
        out << fmt::format("log         entries {} to {}, {} bytes in {}", found.first.value(),
                           found.last.value(), found.entry_bytes, where);
    }
    if (state.base.index) {
        out << fmt::format("\n            after the removed entry {} of term {}",
                           state.base.index.value(), state.base.term.value());
    }
    out << "\n";
}

void print_members(std::ostream& out, const Inspection& found) {
    if (found.configuration) {
        out << fmt::format("members     {}, from entry {}\n",
                           found.configuration->configuration.to_string(),
                           found.configuration->index.value());
    } else if (found.state && found.state->snapshot) {
        out << fmt::format("members     {}, from the snapshot\n",
                           found.state->snapshot->meta.configuration.to_string());
    } else if (found.identity) {
        const Configuration& first = found.identity->configuration;
        out << "members     "
            << (first.all().empty() ? "none yet: the server waits to be added" : first.to_string())
            << "\n";
    }
}

void print(std::ostream& out, const Inspection& found) {
    out << fmt::format("database    {}{}\n            schema {}, {} pages of {} bytes\n",
                       found.path, found.in_use ? ", in use by a server" : "", found.schema,
                       found.pages, found.page_bytes);
    if (found.needs_conversion) out << "            a server converts it at its next start\n";
    if (found.of_witness) out << "            of a witness: commands and snapshot have no bytes\n";
    if (found.identity) {
        out << fmt::format("server      {} of cluster {}\n", found.identity->server.value(),
                           found.identity->cluster);
    }
    if (!found.application.empty()) out << "application " << found.application << "\n";
    if (found.state) {
        const HardState& hard = found.state->hard_state;
        const std::string vote =
            hard.voted_for ? fmt::format("vote for server {}", hard.voted_for.value()) : "no vote";
        out << fmt::format(
            "term        {}, {}{}{}\n", hard.current_term.value(), vote,
            hard.joined || hard.unproven ? "" : "; may not vote until it has caught up",
            hard.put_back ? "; was restored from an older copy, or created too late" : "");
        print_log(out, found);
    }
    print_members(out, found);
    if (found.state && found.state->snapshot)
        print_snapshot(out, "snapshot   ", *found.state->snapshot);
    if (found.state && found.state->collecting)
        print_snapshot(out, "unfinished ", *found.state->collecting);
    for (const std::string& what : found.damage) out << "damage      " << what << "\n";
    out << (found.damage.empty() ? "verdict     intact\n"
                                 : "verdict     damaged: do not start a "
                                   "server from it\n");
}

std::string inspection_json(const Inspection& found) {
    nlohmann::json out{{"version", kCommandJsonVersion},
                       {"file", printable(found.path)},
                       {"verdict", found.damage.empty() ? "intact" : "damaged"},
                       {"damage", nlohmann::json::array()},
                       {"in_use", found.in_use},
                       {"entries", found.entries}};
    for (const std::string& what : found.damage) out["damage"].push_back(printable(what));
    if (found.identity) {
        out["server"] = found.identity->server.value();
        out["cluster"] = fmt::to_string(found.identity->cluster);
    }
    if (found.state) out["term"] = fmt::to_string(found.state->hard_state.current_term.value());
    if (found.state && found.state->snapshot)
        out["snapshot_index"] = fmt::to_string(found.state->snapshot->meta.index().value());
    if (found.entries > 0) {
        out["first_index"] = fmt::to_string(found.first.value());
        out["last_index"] = fmt::to_string(found.last.value());
    }
    return out.dump(1) + "\n";
}

Result<int> inspect(const Program& program, const std::string& path, const SeedRange& entries,
                    std::string* json) {
    InspectionTarget target;
    target.path = std::filesystem::is_directory(path) ? path + "/raft.db" : path;
    if (target.path != path && !std::filesystem::exists(target.path)) {
        return Error{
            fmt::format("{0} has no raft.db; give the folder of one server, such as {0}/1", path)};
    }
    target.each_entry = [&](LogIndex index, const Entry& entry) {
        if (index.value() >= entries.first && index.value() <= entries.last)
            print_entry(program.out, index, entry);
    };
    if (entries.last >= entries.first) {
        program.out << "    index   term  kind             bytes  content\n";
    }
    const Result<Inspection> found = inspect_storage(target);
    if (!found.ok()) {
        program.err << "wavetank inspect: " << found.error().message << "\n";
        return kExitUsage;
    }
    print(program.out, found.value());
    if (json != nullptr) *json = inspection_json(found.value());
    return found.value().damage.empty() ? kExitPassed : kExitFailed;
}

Result<int> run_inspect(const Program& program, const Arguments& arguments) {
    if (arguments.words.size() != 1) {
        return Error{"give the directory or the database of one server"};
    }
    const std::string& path = arguments.words.front();
    if (auto error = refuse_pipe(path)) return *error;
    if (is_backup_file(path)) {
        return run_with_json(program, arguments, [&](const Program& shown, std::string* json) {
            return inspect_backup(shown, path, json);
        });
    }
    SeedRange entries{1, 0};
    if (auto error = read_option(arguments, option::kEntries.name, &entries)) return *error;
    return run_with_json(program, arguments, [&](const Program& shown, std::string* json) {
        return inspect(shown, path, entries, json);
    });
}

}  // namespace

constexpr CommandRow kInspectRows[] = {
    row::text(R"(usage: wavetank inspect DIR|FILE [OPTIONS]

Shows a server's stored data, and verifies all checksums. DIR is the server's
data folder, FILE a database or a backup. Nothing is changed, and the server may
be running.

)"),
    row::option(option::kEntries, "A..B", "also list these log entries, with their first bytes"),
    kJsonRow,
    row::text(R"(
examples:
  wavetank inspect data/1
  wavetank inspect data/1 --entries 1..20

exit code: 0 no damage, 1 damaged, 64 wrong usage, the data cannot be read, or
the server is too busy for a verdict
)"),
};

constexpr CommandTable kInspectCommand{.name = "inspect",
                                       .summary = "show and verify a server's stored data",
                                       .rows = kInspectRows,
                                       .run = run_inspect};

}  // namespace wavetank
