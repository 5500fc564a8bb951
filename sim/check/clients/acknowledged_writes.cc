// Matches replies to places in the log, and compares these places at the end.
#include "sim/check/clients/acknowledged_writes.h"

#include "sim/record/oracles.h"

namespace wavetank {

void AcknowledgedWrites::on_acknowledged(const Operation& operation) {
    if (operation.command.read_only()) return;
    const LogIndex place = executed_.place_of(operation.session, operation.sequence);
    if (!place) {
        findings_.report(kAcknowledgedWrites,
                         {{phrase("client {}", operation.client),
                           phrase("hears ok for '{}'", words_of_command(operation.command.body))},
                          cluster_fact("has not executed that command ({})",
                                       CommandName{operation.session, operation.sequence})},
                         "client {} hears ok for a write that was never executed",
                         operation.client);
        return;
    }
    acknowledged_.push_back({.session = operation.session,
                             .sequence = operation.sequence,
                             .index = place,
                             .payload = executed_.payload_of(operation.session, operation.sequence),
                             .client = operation.client,
                             .event = findings_.event()});
}

void AcknowledgedWrites::check_log(ServerId server, const Log& log, LogIndex applied) {
    for (const Acknowledged& write : acknowledged_) {
        // The server has not applied that index yet, or the entry is no longer in its memory.
        if (write.index > applied || !log.in_memory(write.index)) continue;
        const Entry& entry = log.entry_at(write.index);
        // A payload whose bytes a start has left on the disk has its digest, too.
        if (entry.kind == EntryKind::Command && entry.payload.digest() == write.payload) continue;
        const CommandName name{write.session, write.sequence};
        findings_.report(
            kAcknowledgedWrites,
            {since(write.event,
                   {phrase("client {}", write.client),
                    phrase("hears ok for its write (command {}, at index {})", name, write.index),
                    0, subject_of(name)}),
             fact(server, "has another entry at index {}", write.index)},
            "an acknowledged write is missing on server {}", server);
        return;
    }
}

}  // namespace wavetank
