// Describes events and states as text, for traces and dumps. Nothing in a run depends on this text.
#pragma once

#include <string>

#include "core/env/client_messages.h"
#include "core/raft/raft.h"
#include "sim/storage/memory_storage.h"

namespace wavetank {

// "AppendEntries term 3 prev (5, t2) entries 6..8 commit 5"
std::string words_of(const Message& message);
std::string words_of(const ClientRequest& request);
std::string words_of(const ClientReply& reply);
std::string words_of_wish(const ClientRequest& request);  // "get k1"
std::string words_of_answer(const ClientReply& reply);    // "ok, 3.17"
std::string words_of(const Event& event);
const char* words_of(ChangeStatus status);
const char* words_of(TransferStatus status);
// The input, an arrow, and its results: events, writes, messages. Null: the end of a turn.
std::string words_of_step(const Raft& raft, const Input* input, const Output& output);
// One line or more.
std::string words_of_disk(const MemoryStorage& disk, bool stalled);
// Several lines: role, term, log, the lines `disk`, progress.
std::string words_of_core(const Raft& raft, bool paused, const std::string& disk);

}  // namespace wavetank
