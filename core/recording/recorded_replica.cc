// Each call is put into the file before the replica gets it, because the replica may crash in it.
#include "core/recording/recorded_replica.h"

#include <utility>

#include "core/base/check.h"

namespace wavetank {

RecordedReplica::RecordedReplica(Environment& host, RecordingFile* file, RecordedStart start,
                                 std::unique_ptr<Machine> machine)
    : host_(host), file_(file), made_at_(host.now()) {
    if (file_ != nullptr) {
        start.build = file_->build();
        start.application = machine->application_name();
        start.clock = made_at_;
        items_.emplace(*file_).start(start);
    }
    Environment& environment = file_ != nullptr ? static_cast<Environment&>(*this) : host_;
    replica_ = std::make_unique<Replica>(environment, std::move(start.setup), std::move(machine));
}

void RecordedReplica::start() {
    in_call_ = file_ != nullptr && file_->on();
    if (in_call_) items_->tag(RecordingTag::Start);
    has_output_ = true;  // so that a server which only waits has a recording, too
    replica_->start();
    end_turn();
}

void RecordedReplica::hold() {
    held_ = true;
    replica_->hold();
}

// True if the input is to be recorded.
bool RecordedReplica::begin_input() {
    if (file_ == nullptr) return false;
    CHECK(held_);
    in_call_ = has_input_ = file_->on();
    return in_call_;
}

void RecordedReplica::handle(const Input& input) {
    if (begin_input()) items_->input(input);
    replica_->handle(input);
    in_call_ = false;
}

void RecordedReplica::request(const ClientRequest& request) {
    if (begin_input()) items_->request(request);
    replica_->request(request);
    in_call_ = false;
}

// Without an input, a turn does nothing.
void RecordedReplica::release() {
    held_ = false;
    in_call_ = std::exchange(has_input_, false);
    if (in_call_) items_->tag(RecordingTag::Release);
    replica_->release();
    end_turn();
}

void RecordedReplica::end_turn() {
    if (!std::exchange(in_call_, false)) return;
    items_->digest(digest_.take());
    if (std::exchange(has_output_, false)) file_->flush();
}

void RecordedReplica::set_deadline(Instant deadline) {
    digest_.add(deadline);
    host_.set_deadline(deadline);
}

void RecordedReplica::send(Send& send) {
    note_output(send);
    host_.send(send);
}

void RecordedReplica::reply(ClientReply reply) {
    note_output(reply);
    host_.reply(std::move(reply));
}

void RecordedReplica::write(Write& write) {
    note_output(write);
    host_.write(write);
}

void RecordedReplica::applied(const Applied& what) {
    digest_.add(what.index, what.machine_digest);
    host_.applied(what);
}

void RecordedReplica::restored(const SnapshotMeta& snapshot, uint64_t machine_digest) {
    digest_.add(snapshot.index(), machine_digest);
    host_.restored(snapshot, machine_digest);
}

}  // namespace wavetank
