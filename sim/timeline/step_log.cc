// Goes through the steps in their order, and clears the rows inside a repeat for each new round.
#include "sim/timeline/step_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/text.h"
#include "sim/fault/targets.h"

namespace wavetank {
namespace {

void add_note(const std::string& more, std::string* note) {
    *note += (note->empty() ? "" : "; ") + more;
}

// By WrittenStep::number, from 0.
std::vector<StepRecord> empty_rows(const std::vector<Step>& steps) {
    std::vector<StepRecord> rows;
    for (const Step& step : steps) {
        auto depth = static_cast<uint32_t>(step.rounds.size());
        for (const WrittenStep* at = step.written.get(); at != nullptr; at = at->repeat.get()) {
            rows.resize(std::max<std::size_t>(rows.size(), at->number));
            StepRecord& row = rows[at->number - 1];
            if (row.number != 0) break;
            row = {.number = at->number, .line = at->line, .depth = depth--, .text = at->text};
        }
    }
    return rows;
}

void keep_rows_near_failure(std::vector<StepRecord>* rows) {
    std::vector<uint32_t> centres = {0, 0};  // the first failed row, and the last one reached
    for (const StepRecord& row : *rows) {
        if (row.state == StepState::Failed && centres[0] == 0) centres[0] = row.number;
        if (row.state != StepState::NotReached) centres[1] = row.number;
    }
    std::erase_if(*rows, [&](const StepRecord& row) {
        return row.text.empty() || std::ranges::none_of(centres, [&](uint32_t centre) {
                   return row.number + StepLog::kRowsAround >= centre &&
                          row.number <= centre + StepLog::kRowsAround;
               });
    });
}

}  // namespace

void StepLog::begin(std::size_t position) {
    if (entries_.at(position).state == StepState::NotReached)
        entries_[position] = {.state = StepState::Waiting, .after_failure = has_failed_};
}

void StepLog::set_done(std::size_t position, Moment moment) {
    Entry& entry = entries_.at(position);
    entry.state = StepState::Done;
    entry.moment = moment;
    entry.began = moment.at;
}

void StepLog::set_failed(std::size_t position, Moment moment) {
    Entry& entry = entries_.at(position);
    if (entry.state == StepState::Waiting) entry.began = moment.at;
    has_failed_ = true;
    entry.state = StepState::Failed;
    entry.moment = moment;
}

void StepLog::add_selection(std::size_t position, const Target& target,
                            std::vector<uint32_t> servers) {
    const bool is_plain = target.kind == TargetKind::Servers || target.kind == TargetKind::All;
    if (is_plain && target.except.empty()) return;
    Entry& entry = entries_.at(position);
    std::sort(servers.begin(), servers.end());
    const std::string words = fmt::format("{}: {}", target_words(target), server_words(servers));
    if (entry.note != words) add_note(words, &entry.note);
    for (const uint32_t server : servers) {
        const ServerId id(server + 1);
        if (std::ranges::count(entry.servers, id) == 0) entry.servers.push_back(id);
    }
}

void StepLog::copy(std::size_t position, StepRecord* row) const {
    const Entry& entry = entries_[position];
    row->state = entry.state;
    row->at = entry.moment.at;
    row->event = entry.moment.event;
    row->note = entry.note;
    row->servers = entry.servers;
    if (entry.began != entry.moment.at) {
        add_note("began at " + rounded(entry.began - Instant()), &row->note);
    }
}

// `rounds` has the present round of each row that is a repeat.
void StepLog::enter(std::size_t position, std::vector<StepRecord>* rows,
                    std::vector<uint32_t>* rounds) const {
    const Step& step = steps_[position];
    std::vector<const WrittenStep*> repeats;
    for (const WrittenStep* at = step.written->repeat.get(); at != nullptr; at = at->repeat.get()) {
        repeats.push_back(at);
    }
    for (std::size_t level = repeats.size(); level-- > 0;) {
        const uint32_t index = repeats[level]->number - 1;
        const uint32_t round = step.rounds.at(level);
        if (std::exchange((*rounds)[index], round) == round) continue;
        StepRecord& repeat = (*rows)[index];
        repeat.note = fmt::format("round {} of {}", round, repeats[level]->times);
        if (repeat.state == StepState::NotReached) {
            const Moment began = position == 0 ? Moment() : entries_[position - 1].moment;
            repeat.state = StepState::Done;
            repeat.at = began.at;
            repeat.event = began.event;
        }
        for (std::size_t i = index + 1; i < rows->size() && (*rows)[i].depth > repeat.depth; ++i) {
            StepRecord& row = (*rows)[i];
            row = {.number = row.number, .line = row.line, .depth = row.depth, .text = row.text};
            (*rounds)[i] = 0;
        }
    }
    copy(position, &(*rows)[step.written->number - 1]);
}

void StepLog::fill(FailedTimeline* timeline) const {
    std::vector<StepRecord> rows = empty_rows(steps_);
    std::vector<uint32_t> rounds(rows.size());
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        const Entry& entry = entries_[i];
        if (entry.state == StepState::NotReached) continue;
        if (entry.after_failure && entry.state == StepState::Waiting) continue;
        if (steps_[i].written) enter(i, &rows, &rounds);
    }
    // An Always may fail in a later round than its own.
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        if (!steps_[i].written || entries_[i].state != StepState::Failed) continue;
        copy(i, &rows[steps_[i].written->number - 1]);
    }
    timeline->steps_in_file = static_cast<uint32_t>(rows.size());
    keep_rows_near_failure(&rows);
    timeline->steps = std::move(rows);
}

}  // namespace wavetank
