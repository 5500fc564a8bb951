// Wavetank on hosts that ssh reaches, as a measured system. The connections last for the whole
// benchmark, and each measurement gets a new temporary cluster on them.
#pragma once

#include <fmt/format.h>

#include <memory>
#include <thread>

#include "core/base/letters.h"
#include "core/base/text.h"
#include "tools/cluster/local_cluster.h"
#include "tools/throughput/sitting.h"
#include "tools/throughput/wavetank_system.h"

namespace wavetank::bench {

// A verb of `bench` that users do not type: it writes the hardware of a host to --out.
inline constexpr const char* kHardwareVerb = "hardware";

// One host after the other, because they may share a disk.
inline Result<Conditions> hardware_of(const HostGroup& hosts) {
    Conditions conditions;
    for (const auto& [host, address] : hosts.members) {
        const HostPaths there = host->paths();
        const std::string file = there.folder + "/hardware";
        const KeptProcess probe{file + ".pid", file + ".log", file, host};
        auto error = probe.start(
            {there.program, "bench", kHardwareVerb, "--data", there.folder, "--out", file}, true);
        if (error) return *error;
        probe.await_end(seconds(120));
        const Result<std::string> text = host->read(file, 0);
        if (!text.ok() || text.value().empty()) {
            const std::string log = probe.end_of_log();
            return Error{fmt::format("host {}: its disk cannot be measured: {}", host->name(),
                                     log.empty() ? "is it full?" : trimmed(log))};
        }
        conditions.emplace_back("host " + host->name(), address + "; " + printable(text.value()));
    }
    return conditions;
}

class HostedWavetank : public SystemUnderLoad {
 public:
    struct Setup {
        HostGroup hosts;                     // temporary ones
        LocalWavetank::Setup servers;        // without a delay; its directory is on this machine
        std::optional<uint16_t> first_port;  // nothing: the first free ones from the usual port on
    };
    explicit HostedWavetank(Setup setup) : setup_(std::move(setup)) {}

    std::string name() const override { return "wavetank"; }
    std::string description() const override { return description_of(setup_.servers, true); }

    std::optional<Error> start(uint32_t servers) override {
        if (auto error = create(servers)) return error;
        for (const ServerId id : cluster_->servers()) {
            if (auto error = cluster_->start(id)) return on_one_line(*error);
        }
        if (auto error = await_all()) return on_one_line(*error);
        const Deployed& deployed = cluster_->deployment();
        load_.emplace(deployed, deployed.credentials, setup_.servers.examples);
        return load_->start(servers);
    }

    // A majority answers also without the others, but that is not the cluster of the table.
    Result<LoadOutcome> drive(const Load& load, const std::function<void()>& edge) override {
        Result<LoadOutcome> outcome = load_->drive(load, edge);
        for (const ServerId id : cluster_->servers()) {
            if (auto error = cluster_->why_not_running(id)) return on_one_line(*error);
        }
        return outcome;
    }

    Usage usage() override {
        Usage usage = load_->usage();
        usage.elsewhere = true;
        Duration cpu;
        uint64_t memory = 0;
        for (const ServerId id : cluster_->servers()) {
            const Result<ProcessState> state = cluster_->process(id).look();
            if (!state.ok()) return usage;
            cpu = cpu + state.value().cpu;
            memory = std::max(memory, state.value().memory_peak_bytes);
        }
        usage.server_cpu = cpu;
        usage.memory_peak_bytes = memory;
        return usage;
    }

    void stop() override {
        if (cluster_) cluster_->remove_from_hosts();
        load_.reset();
        cluster_.reset();
        this_machine()->remove(directory());
    }

 private:
    static constexpr Duration kPatience = seconds(20);

    std::string directory() const { return setup_.servers.directory + "/cluster"; }

    // For a remark in a table: the first line, and the last one of a log.
    static Error on_one_line(const Error& error) {
        const std::vector<std::string_view> lines = lines_of(error.message);
        if (lines.size() < 2) return error;
        return Error{fmt::format("{} {}", lines.front(), lines.back())};
    }

    std::optional<Error> create(uint32_t servers) {
        LocalCluster::Size size{.servers = servers, .tls = setup_.servers.tls};
        size.first_port = setup_.first_port.value_or(size.first_port);
        Result<Deployment> deployment = LocalCluster::new_deployment(size);
        if (!deployment.ok()) return deployment.error();
        deployment.value().page_bytes = setup_.servers.page_bytes;
        deployment.value().log_files = setup_.servers.log_files;
        Result<LocalCluster> cluster = LocalCluster::create_in(
            setup_.hosts, directory(), deployment.value(),
            setup_.first_port ? LocalCluster::Ports::AsGiven : LocalCluster::Ports::OrNextFree);
        if (!cluster.ok()) return cluster.error();
        cluster_ = std::move(cluster.value());
        return std::nullopt;
    }

    // Waits until each server answers, and has heard from a leader.
    std::optional<Error> await_all() const {
        for (const ServerId id : cluster_->servers()) {
            if (auto error = cluster_->await_answer(id, kPatience)) return error;
        }
        if (const auto leader = cluster_->await_leader(kPatience); !leader.ok())
            return leader.error();
        const Deadline deadline(kPatience);
        for (const ServerId id : cluster_->servers()) {
            for (;; std::this_thread::sleep_for(kLook)) {
                const auto status = status_of(cluster_->deployment(), id, seconds(2));
                if (status && status->leader) break;
                if (!deadline.passed()) continue;
                return Error{cluster_->name_of_server(id) +
                             " hears no leader; the hosts must reach each other's ports"};
            }
        }
        return std::nullopt;
    }

    const Setup setup_;
    std::optional<LocalCluster> cluster_;
    std::optional<DeployedWavetank> load_;
};

}  // namespace wavetank::bench
