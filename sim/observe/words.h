// Describes events and states as text, for traces and dumps. Nothing in a run depends on this text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/env/client_messages.h"
#include "core/raft/input.h"
#include "core/raft/output.h"
#include "sim/storage/memory_storage.h"

namespace wavetank {

class Raft;

// "AppendEntries term 3 prev (5, t2) entries 6..8 commit 5"
std::string words_of(const Message& message);
std::string words_of(const ClientRequest& request);
std::string words_of(const ClientReply& reply);
std::string words_of_wish(const ClientRequest& request);  // "get k1"
std::string words_of_answer(const ClientReply& reply);    // "ok, 3.17"
std::string words_of(const Event& event);
const char* words_of(ChangeStatus status);
const char* words_of(TransferStatus status);
const char* words_of(ReplyStatus status);
std::string words_of_arrival(const Recv& recv);  // "receives from server 2: AppendEntries ..."
// A message of a library: its text, or its first bytes.
std::string words_of_bytes(std::string_view message);
// "leads term 3", or why it steps down; empty if it does neither.
std::string words_of_leadership(const Output& output);
// What a step brings about, except for its messages: events, its write, what it applies.
std::vector<std::string> words_of_results(const Output& output);
// One text for each message; the same message to several servers is written once.
std::vector<std::string> words_of(const std::vector<Send>& sends);
inline constexpr const char* kEndsTurn = "ends its turn";
// The input, an arrow, and its results: events, writes, messages. Null: the end of a turn.
std::string words_of_step(const Raft& raft, const Input* input, const Output& output);
// One line or more.
std::string words_of_disk(const MemoryStorage& disk, bool stalled);
// Several lines: role, term, log, the lines `disk`, progress.
std::string words_of_core(const Raft& raft, bool paused, const std::string& disk);

}  // namespace wavetank
