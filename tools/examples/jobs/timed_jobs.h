// A queue of jobs with a time limit: `put TEXT`, `reserve`, `done TEXT`. A reserved job that is not
// done after two seconds waits again, for another worker.
#pragma once

#include <wavetank/application.h>

#include <deque>
#include <map>

struct TimedJobs : wavetank::Application {
    std::deque<std::string> waiting;
    std::multimap<wavetank::Instant, std::string> reserved;  // until when
    uint64_t unfinished = 0;

    std::string apply(const wavetank::Command& command) override {
        if (command.text.starts_with("put ")) {
            ++unfinished;
            return waiting.emplace_back(command.text.substr(4));
        }
        if (command.text == "reserve" && !waiting.empty()) {
            const auto job = reserved.emplace(command.time + wavetank::seconds(2), waiting.front());
            waiting.pop_front();
            return job->second;
        }
        if (command.text.starts_with("done ")) {
            const auto removed = std::erase_if(
                reserved, [&](const auto& each) { return each.second == command.text.substr(5); });
            unfinished -= removed;
            return removed > 0 ? "thanks" : "too late";
        }
        return "nothing";
    }

    // Time: `pass` is called when the time that `due` names has come, also if no client sends
    // anything.
    wavetank::Instant due() const override {
        return reserved.empty() ? wavetank::Instant::never() : reserved.begin()->first;
    }
    void pass(wavetank::Instant now) override {
        while (due() <= now) {
            waiting.push_back(reserved.begin()->second);
            reserved.erase(reserved.begin());
        }
    }

    // `pass` changes nothing before `due`, so a query need not wait for the present time.
    bool queries_see_time() const override { return false; }
    std::string query(std::string_view) const override {
        return std::to_string(waiting.size()) + " waiting, " + std::to_string(reserved.size()) +
               " reserved";
    }
    std::string complaint() const override {
        return waiting.size() + reserved.size() == unfinished ? "" : "a job is lost";
    }

    void state(wavetank::Archive& archive) override { archive(waiting, reserved, unfinished); }
    std::vector<std::string> examples() const override {
        return {"3 put {unique}", "3 reserve", "2 done {reply}", "1 ?jobs", "1 !jobs"};
    }
};
