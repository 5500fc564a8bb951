// wavetank_server with the command `play HOSTS DIR`, which uses a temporary cluster on hosts as a
// scenario does. It prints "ready" and waits for a line, so that hosts_test.sh can interfere.
#include <csignal>
#include <iostream>
#include <thread>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "tools/cluster/local_cluster.h"
#include "tools/relay/control.h"
#include "tools/wavetank/base/program_main.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

constexpr Duration kPatience = seconds(60);

void expect_done(const std::optional<Error>& error) {
    if (error) std::cerr << error->message << "\n";
    CHECK(!error);
}

// Only the relays can make the others elect a new leader.
void cut_off_the_leader(const LocalCluster& cluster) {
    const ServerId leader = cluster.await_leader(kPatience).value().server;
    Cuts cuts;
    for (const ServerId id : cluster.servers()) {
        if (id != leader) cuts[{leader, id}] = cuts[{id, leader}] = Cut::Drop;
    }
    CHECK(cluster.tell_relay(kOrderCut, cuts).value() == cuts);
    for (const Deadline deadline(kPatience);
         cluster.await_leader(kPatience).value().server == leader;) {
        CHECK(!deadline.passed());
        std::this_thread::sleep_for(kLook * 10);
    }
    CHECK(cluster.tell_relay(kOrderHeal, {}).value().empty());
}

void restart_and_pause(const LocalCluster& cluster, ServerId id) {
    const KeptProcess process = cluster.process(id);
    CHECK(process.signal(SIGKILL));
    CHECK(process.await_end(kPatience));
    CHECK(!process.find());
    CHECK(process.end_of_log().find("listens at") != std::string::npos);
    expect_done(cluster.start(id));
    expect_done(cluster.await_answer(id, kPatience));
    CHECK(!process.paused());
    CHECK(process.signal(SIGSTOP));
    CHECK(process.await_stop(kPatience));
    CHECK(process.paused());
}

Result<int> play(const Program& program, const Arguments& arguments) {
    Deployment deployment = LocalCluster::new_deployment({.servers = 4}).value();
    deployment.servers.back().role = DeployedRole::Spare;
    const Result<LocalCluster> made = LocalCluster::create_on(
        read_hosts(arguments.words.at(0)).value(), arguments.words.at(1), deployment);
    if (!made.ok()) return made.error();
    const LocalCluster& cluster = made.value();
    expect_done(cluster.make_cuttable());
    expect_done(cluster.start_relay());
    for (const ServerId id : cluster.servers()) expect_done(cluster.start(id));
    for (const ServerId id : cluster.servers()) expect_done(cluster.await_answer(id, kPatience));
    if (arguments.has("cut")) cut_off_the_leader(cluster);
    restart_and_pause(cluster, ServerId(2));
    program.out << "ready" << std::endl;
    std::cin.get();
    if (const auto lost = cluster.check_hosts(cluster.servers())) return *lost;
    expect_done(cluster.fetch_recordings());
    cluster.remove_from_hosts();
    for (const ServerId id : cluster.servers()) CHECK(cluster.process(id).gone());
    program.out << "removed" << std::endl;
    std::cin.get();
    return kExitPassed;
}

const Subcommand kPlayCommand{
    .name = "play", .summary = "", .options = "cut", .run = play, .help = "usage: play HOSTS DIR"};

}  // namespace
}  // namespace wavetank

int main(int count, char** words) {
    using namespace wavetank;
    std::vector<const Subcommand*> commands = cluster_commands();
    commands.push_back(&kPlayCommand);
    return program_main(count, words, {make_machine<KvMachine>, nullptr, commands});
}
