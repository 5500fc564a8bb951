// The part of SqliteHost that runs the commands of an operator.
#include <utility>

#include "core/base/hash.h"
#include "core/base/sometimes.h"
#include "sim/disk/sqlite_host.h"
#include "sim/disk/traced_calls.h"
#include "sim/kernel/chance.h"

namespace wavetank {

SqliteHost::Attempt SqliteHost::attempt(const DiskCommand& command, uint64_t bits) {
    const TracedCalls traced(setup_.trace, disk_, "works for a command of the operator");
    const Opened opened = open_at({disk_, vfs_.name()}, command.members, command.start);
    if (!opened.ok()) return {.error = opened.error()};
    Store& store = *opened.value();
    const Result<Recovered> found = store.recover();
    if (!found.ok()) return {.error = found.error()};
    const uint64_t syncs = disk_.syncs();
    std::optional<Error> error =
        command.work ? command.work(store, found.value(), bits) : std::nullopt;
    if (!error && disk_.syncs() > syncs && store.seal_due_after())
        error = Error{"it leaves its last commit without a seal"};
    return {.opened = true, .error = std::move(error)};
}

std::optional<Error> SqliteHost::run(const DiskCommand& command, uint64_t bits,
                                     bool may_interrupt) {
    enum Choice : uint64_t { Interrupts, Length, Call, Work };
    storage_.reset();
    mend();
    const uint64_t cluster = command.cluster != 0 ? command.cluster : setup_.cluster;
    if (command.start != StoreStart::Again) setup_.cluster = cluster;
    if (may_interrupt && below(mix(bits, Interrupts), 2) == 0) {
        const uint64_t calls = uint64_t{32} << below(mix(bits, Length), 3);
        disk_.die_after(1 + below(mix(bits, Call), calls), SimDisk::Counted::Changes);
    }
    ledger_.begin_commit({});
    ledger_.end_commit();
    Attempt last = attempt(command, mix(bits, Work));
    if (disk_.dead()) {
        SOMETIMES("the power fails during a command of an operator");
        lose_power();
        last = attempt(command, mix(bits, Work));
        // `serve --create` and `recover` refuse their own result. The next start must accept it.
        if (!last.opened && command.start != StoreStart::Join) last.error.reset();
    }
    lose_power();
    cached_ = false;
    setup_.cluster = cluster;
    return last.error;
}

Result<MemoryStorage> SqliteHost::left_by_command() {
    const Result<Recovered> found = reopen();
    if (!found.ok()) return found.error();
    ledger_.on_command(found.value());
    if (found.value().partial) return Error{"it has an unfinished snapshot"};
    std::optional<Payload> snapshot = Payload();
    if (const std::optional<SnapshotMeta>& meta = found.value().snapshot)
        snapshot = storage_->read_snapshot(meta->index(), {0, meta->bytes});
    if (!snapshot) return Error{"its snapshot cannot be read"};
    return MemoryStorage(found.value(), *snapshot);
}

}  // namespace wavetank
