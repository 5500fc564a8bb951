// `wavetank backup`: saves the state of a running cluster in one file.
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <chrono>
#include <nlohmann/json.hpp>

#include "core/base/text.h"
#include "core/service/deployed.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

int backup_failed(const Program& program, const Error& why) {
    program.err << fmt::format("{} backup: {}\nno backup was written\n", shown_name(program),
                               why.message);
    return kExitFailed;
}

std::string words_of(const Backup& backup) {
    const std::string& application = backup.state.application;
    return fmt::format("cluster {}{} up to entry {} of term {}", backup.cluster,
                       application.empty() ? "" : " (" + application + ")",
                       backup.state.last.index.value(), backup.state.last.term.value());
}

// The backup at `target`, without its data.
Result<Backup> read_earlier(const std::string& target) {
    Result<Backup> backup = read_backup(target);
    if (backup.ok()) std::string().swap(backup.value().state.data);
    return backup;
}

// The earlier backup may be the only copy of some writes. Returns a notice if it will be kept.
Result<std::string> protect_earlier(const std::string& target, const Result<Backup>& earlier,
                                    const Backup& next, const ClusterState& found,
                                    BackupWriter& writer) {
    const Continuity continuity =
        earlier.ok() ? continuity_of(earlier.value(), next, found.servers) : Continuity::Unknown;
    if (continuity == Continuity::Continues) return std::string();
    if (continuity == Continuity::Differs) {
        return Error{fmt::format(
            "{} is a backup of {}. The new one would be of {}, but does not continue it: "
            "it is of another cluster or history. "
            "The file may be the only copy of some writes. "
            "Name another file, or add --yes to replace it",
            target, words_of(earlier.value()), words_of(next))};
    }
    const std::string why = earlier.ok() ? "the servers cannot prove that they continue " + target
                                         : earlier.error().message;
    constexpr int kManyKept = 10;
    const BackupWriter::Kept kept = writer.keep_earlier(target + ".earlier");
    const std::string notice = fmt::format("{}, so it is kept as {}\n", why, kept.name);
    if (kept.number <= kManyKept) return notice;
    return notice + fmt::format(
                        "warning: more than {} such files are kept; remove those of "
                        "{}.earlier* that you do not need\n",
                        kManyKept, target);
}

}  // namespace

Result<int> backup_with(const Program& program, const Arguments& given, const DataBeside& beside) {
    if (given.words.size() != 1)
        return Error{"give one file for the backup, such as monday.backup"};
    if (given.words.front() == "-") return Error{"a backup is read back, so it needs a file"};
    Duration patience = seconds(60);
    option::kTimeout.read(given, &patience);
    OurCertificate ours{.folder = option::kTls.text(given)};
    if (option::kAsClient.in(given)) ours.name = option::kAsClient.text(given);
    const Result<Deployed> cluster = load_deployed(option::kCluster.text(given), ours);
    if (!cluster.ok()) return cluster.error();

    const std::string& target = given.words.front();
    const auto writer = BackupWriter::open(target);
    if (!writer.ok()) return backup_failed(program, writer.error());
    const bool protects = !option::kYes.in(given) && is_backup_file(target);
    const Result<Backup> earlier = protects ? read_earlier(target) : Backup();
    const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
    Result<GatheredState> gathered =
        gather_state(program.machine, cluster.value(), patience, beside, *writer.value(),
                     earlier.ok() ? earlier.value().state.last.index : LogIndex());
    if (!gathered.ok()) return backup_failed(program, gathered.error());
    const DataBeside::Names& lost = gathered.value().lost;
    if (!lost.empty() && is_backup_file(target)) {
        return backup_failed(program,
                             Error{fmt::format("no server has {} parts of the data any more, and "
                                               "the earlier backup {} may have them; "
                                               "name another file",
                                               lost.size(), target)});
    }
    ClusterState& found = gathered.value().found;
    const Backup backup{std::move(found.state), cluster.value().cluster, now};
    const Result<std::string> notice =
        protects ? protect_earlier(target, earlier, backup, found, *writer.value()) : std::string();
    if (!notice.ok()) return backup_failed(program, notice.error());
    const Result<uint64_t> bytes = writer.value()->finish(backup);
    if (!bytes.ok()) return backup_failed(program, bytes.error());
    program.out << fmt::format("{}: {}, {} bytes, verified\n", target, words_of(backup),
                               bytes.value());
    program.err << notice.value();
    if (found.rescued_from) {
        program.err << fmt::format(
            "the cluster has no leader; this is the memory of server {}, which has lost its disk. "
            "{}\n",
            found.rescued_from.value(),
            found.is_complete ? "It has every answered command"
                              : "Other servers may have later commands; see `recover`");
    }
    if (lost.empty()) return found.is_complete ? kExitPassed : kExitNotWritten;
    program.err << fmt::format("it lacks {} parts that no server has any more, such as {}\n",
                               lost.size(), lost.front());
    return kExitNotWritten;
}

int inspect_backup(const Program& program, const std::string& path, std::string* json) {
    uint64_t parts = 0;
    uint64_t bytes = 0;
    const Result<Backup> backup = read_backup(path, [&](const auto&, std::string_view content) {
        ++parts;
        bytes += content.size();
        return std::optional<Error>();
    });
    if (json != nullptr) {
        nlohmann::json out{{"version", kCommandJsonVersion},
                           {"file", printable(path)},
                           {"verdict", backup.ok() ? "intact" : "damaged"},
                           {"damage", nlohmann::json::array()}};
        if (!backup.ok()) out["damage"].push_back(printable(backup.error().message));
        *json = out.dump(1) + "\n";
    }
    if (!backup.ok()) {
        program.out << fmt::format("damage      {}\nverdict     cannot be restored\n",
                                   backup.error().message);
        return kExitFailed;
    }
    program.out << fmt::format(
        "backup      of {}\nmade        {:%Y-%m-%dT%H:%M:%S}Z\nstate       {} bytes\n",
        words_of(backup.value()), fmt::gmtime(static_cast<std::time_t>(backup.value().made_at)),
        backup.value().state.data.size());
    if (parts > 0) program.out << fmt::format("beside it   {} parts, {} bytes\n", parts, bytes);
    program.out << "verdict     intact\n";
    return kExitPassed;
}

constexpr CommandRow kBackupRows[] = {
    row::text(R"(usage: wavetank backup --cluster FILE TARGET [OPTIONS]

Saves the state of a running cluster in the file TARGET. Clients keep running.
The backup contains every command acknowledged before it began. It is written to
a temporary file, synced, verified, and then renamed. An existing TARGET is kept
until then. If the servers cannot prove that they continue its history, it stays
as TARGET.earlier, TARGET.earlier2, and so on.

)"),
    row::option(option::kCluster, "FILE", "the cluster file"),
    row::option(option::kTimeout, "TIME", "how long to wait for each answer; default 60s"),
    row::option(option::kYes, "", "replace TARGET even if it is a backup of another cluster"),
    row::option(option::kTls, "DIR", "the certificates, if FILE does not name them"),
    row::option(option::kAsClient, "NAME",
                "use this certificate, with read and admin rights; default client"),
    row::text(R"(
example:
  wavetank backup --cluster here/cluster.textproto monday.backup

'wavetank inspect TARGET' verifies it later; 'wavetank restore' uses it.

exit code: 0 done, 1 not done, 2 not enough memory, 64 wrong usage or file,
74 written, but without data that the cluster has lost
)"),
    row::required(option::kCluster),
};

constexpr CommandTable kBackupCommand{.name = "backup",
                                      .summary = "save the state of a running cluster in one file",
                                      .rows = kBackupRows,
                                      .run = [](const Program& program, const Arguments& given) {
                                          return backup_with(program, given, {});
                                      }};

}  // namespace wavetank
