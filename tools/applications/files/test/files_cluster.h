// A small cluster of real `files` servers in a temporary folder.
#pragma once

#include <gmock/gmock.h>

#include <chrono>
#include <functional>
#include <thread>

#include "tools/cluster/ports.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {

class FilesCluster : public ProgramFolder {
 protected:
    static constexpr std::size_t kPorts = 5;

    // One server for each role; their ports are the first ones of `ports_`.
    void start(const std::vector<std::string>& roles, const std::string& more = "") {
        std::string file = "cluster: 4711\n" + more;
        for (std::size_t i = 0; i < roles.size(); ++i) {
            file += "servers { id: " + std::to_string(i + 1) +
                    " host: \"127.0.0.1\" port: " + std::to_string(ports_.at(i)) +
                    " role: " + roles[i] + " }\n";
        }
        write("cluster.textproto", file);
        cluster("start");
    }
    void cluster(const std::string& words) const {
        const Ended ended = wavetank("cluster " + words + " --timeout 60s --dir " + folder_);
        EXPECT_EQ(ended.code, 0) << ended.err;
    }
    // Runs shell commands in the folder. There, `f COMMAND ...` is a client of the cluster.
    Ended shell(const std::string& commands) const {
        const std::string function =
            "f() { v=$1; shift; " WAVETANK_STUB " $v --cluster cluster.textproto \"$@\"; }\n";
        write("script", "cd " + folder_ + "\n" + function + commands);
        return run("bash -eo pipefail", folder_ + "/script");
    }
    // The output of commands that must succeed.
    std::string output(const std::string& commands) const {
        const Ended ended = shell(commands);
        EXPECT_EQ(ended.code, 0) << commands << "\n" << ended.err;
        return ended.out;
    }
    static bool eventually(const std::function<bool()>& holds) {
        const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
        while (!holds()) {
            if (std::chrono::steady_clock::now() > end) return false;
            std::this_thread::sleep_for(std::chrono::milliseconds(50));
        }
        return true;
    }
    bool eventually_has(const std::string& name, const std::string& text) const {
        return eventually([&] { return read(name).find(text) != std::string::npos; });
    }

    const std::vector<uint16_t> ports_ = free_ports(kPorts).value();
};

}  // namespace wavetank
