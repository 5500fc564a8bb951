// The job queue: each state of a job, its times, the order of jobs, and what replication needs.
#include "tools/applications/job_queue/job_queue.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/application/contract.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class JobQueueTest : public testing::Test {
 protected:
    // Executes a command at the present time. The state must be right after each one.
    std::string run(const std::string& text) {
        queue_.pass(now_);
        const std::string reply = queue_.apply({.text = text, .time = now_});
        EXPECT_EQ(queue_.complaint(), "") << text;
        return reply;
    }
    void wait(int64_t count) { now_ = now_ + seconds(count); }

    JobQueue queue_;
    Instant now_ = Instant{} + seconds(100);
};

TEST_F(JobQueueTest, TheMostUrgentJobOfAllTubesComesFirst) {
    EXPECT_EQ(run("put mail 5 0 60 late"), "1");
    EXPECT_EQ(run("put mail 1 0 60 two words"), "2");
    EXPECT_EQ(run("put print 1 0 60 third"), "3");
    EXPECT_EQ(run("reserve ann mail print"), "2 two words");
    EXPECT_EQ(run("reserve bob mail print"), "3 third");
    EXPECT_EQ(run("reserve bob print"), "TIMED_OUT 59001");
    EXPECT_EQ(run("delete ann 3"), refuse("NOT_FOUND"));
    EXPECT_EQ(run("delete bob 3"), "DELETED");
    EXPECT_EQ(run("delete bob 3"), refuse("NOT_FOUND"));
    EXPECT_EQ(run("reserve bob print"), "TIMED_OUT");
}

TEST_F(JobQueueTest, AJobComesBackFromAWorkerThatIsLateOrLeaves) {
    run("put mail 1 0 10 text");
    run("reserve ann mail");
    wait(8);
    EXPECT_EQ(run("touch ann 1"), "TOUCHED");
    wait(9);
    EXPECT_EQ(run("reserve ann mail"), "DEADLINE_SOON");
    EXPECT_EQ(run("reserve bob mail"), "TIMED_OUT");
    EXPECT_EQ(queue_.due(), now_ + seconds(1));
    wait(1);
    EXPECT_EQ(run("delete ann 1"), "DELETED") << "anybody may delete a ready job";
    run("put mail 1 0 10 text");
    run("reserve ann mail");
    EXPECT_EQ(run("leave ann"), "RELEASED 1");
    EXPECT_EQ(run("reserve bob mail"), "2 text");
}

TEST_F(JobQueueTest, DelayedAndBuriedJobsAreNotGiven) {
    run("put mail 1 5 10 text");
    EXPECT_EQ(queue_.query("peek-delayed mail"), "1 text");
    EXPECT_EQ(run("reserve ann mail"), "TIMED_OUT");
    wait(5);
    EXPECT_EQ(run("reserve ann mail"), "1 text");
    EXPECT_EQ(run("release ann 1 0 3"), "RELEASED");
    EXPECT_EQ(run("kick mail 9"), "KICKED 1");
    EXPECT_EQ(run("reserve ann mail"), "1 text");
    EXPECT_EQ(run("bury ann 1 7"), "BURIED");
    EXPECT_EQ(queue_.query("ready mail"), "no");
    EXPECT_THAT(queue_.query("stats-tube mail"), HasSubstr("current-jobs-buried: 1\n"));
    EXPECT_EQ(run("kick-job 1"), "KICKED");
    EXPECT_EQ(run("pause-tube mail 2"), "PAUSED");
    EXPECT_EQ(queue_.query("ready mail"), "no");
    wait(2);
    EXPECT_EQ(run("reserve-job bob 1"), "1 text");
    EXPECT_THAT(queue_.query("stats-job 1"), HasSubstr("reserves: 3\ntimeouts: 0\nreleases: 1\n"));
}

TEST_F(JobQueueTest, ABadCommandIsExplained) {
    EXPECT_EQ(run("put mail urgent 0 10 text"),
              refuse("write: put TUBE PRIORITY DELAY SECONDS TEXT"));
    EXPECT_EQ(run("delete 1"), refuse("write: delete WORKER JOB"));
    EXPECT_THAT(refusal_in(run("push 1")).value_or(""), HasSubstr("put, reserve"));
    EXPECT_THAT(refusal_in(queue_.query("size")).value_or(""), HasSubstr("stats-tube TUBE"));
    EXPECT_EQ(queue_.query("stats-tube mail"), refuse("NOT_FOUND"));
    EXPECT_THAT(queue_.query("stats-tube mail used"), HasSubstr("total-jobs: 0\n"));
}

TEST_F(JobQueueTest, TheFiguresFollowTheJobsAndSurviveASnapshot) {
    run("put mail 2000 0 60 oldest");
    wait(3);
    run("put mail 1 0 60 reserved");
    run("put mail 2 0 60 buried");
    run("put mail 3 0 60 urgent");
    run("put mail 1 90 60 delayed");
    run("put print 1 0 1 late");
    run("reserve ann mail");
    run("reserve ann mail");
    run("bury ann 3 0");
    run("reserve bob print");
    wait(4);
    run("delete bob 6");
    run("pause-tube idle 9");

    Encoder encoder;
    Archive saving(encoder);
    queue_.state(saving);
    EXPECT_EQ(saving.version(), 1) << "servers of earlier releases must load the snapshot";
    Decoder decoder(encoder.view());
    Archive loading(decoder);
    JobQueue loaded;
    loaded.state(loading);

    const JobQueue::JobCounts jobs{
        .urgent = 1, .ready = 2, .reserved = 1, .delayed = 1, .buried = 1};
    for (const JobQueue::Figures& figures : {queue_.figures(), loaded.figures()}) {
        EXPECT_EQ(figures.jobs, jobs);
        EXPECT_EQ(figures.puts, 6U);
        EXPECT_EQ(figures.deletes, 1U);
        EXPECT_EQ(figures.timeouts, 1U);
        ASSERT_EQ(figures.tubes.size(), 2U);
        EXPECT_EQ(figures.tubes.at("mail").jobs, jobs);
        EXPECT_EQ(figures.tubes.at("mail").oldest_ready_age, seconds(7));
        EXPECT_FALSE(figures.tubes.at("mail").paused);
        EXPECT_TRUE(figures.tubes.at("idle").paused);
    }
    run("delete ann 1");
    EXPECT_EQ(queue_.figures().tubes.at("mail").oldest_ready_age, seconds(4));
}

TEST(JobQueue, KeepsTheContractOfApplications) {
    std::vector<std::string> commands;
    for (int round = 0; round < 20; ++round) {
        for (const char* text :
             {"put a 2 0 3 x", "put b 1 2 9 y", "reserve 1 a b", "reserve 2 a b", "bury 1 1 0",
              "release 2 2 0 4", "pause-tube a 2", "kick a 1", "delete 1 3", "leave 2"}) {
            commands.emplace_back(text);
        }
    }
    EXPECT_EQ(broken_contract(make_machine<JobQueue>, commands), "");
}

}  // namespace
}  // namespace wavetank
