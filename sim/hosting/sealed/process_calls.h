// Carries out the calls of one process that concern its descriptors and paths. Those about real
// files and the standard output end here. All others are translated, and go on to the simulated
// Linux.
#pragma once

#include <poll.h>

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/sealed/descriptor_table.h"
#include "sim/hosting/sealed/output_lines.h"
#include "sim/hosting/sealed/real_files.h"

namespace wavetank::sealed {

// The same object serves each attempt of a call that waits.
struct ProcessCall {
    SystemCall asked;  // with the descriptors of the process, and pointers into the channel
    uint64_t token = 0;
    Instant at = {};

    // After kCallNotSimulated: a sentence without its subject.
    std::string deed = {};
    // After kCallWaits.
    bool may_be_cancelled = false;
    Instant retry_at = Instant::never();
    // After a successful mmap, whose result is the simulated Linux's own mapping, or zero.
    int mapped_file = -1;

    std::optional<std::array<long, 6>> translated = {};
    std::array<std::string, 2> paths = {};
    std::string opened_path = {};
    std::shared_ptr<Description> file = {};  // of its first descriptor

    // Of a sendfile from a real file, which becomes a write of these bytes.
    std::shared_ptr<Description> source = {};
    std::string source_bytes = {};
    int64_t* source_position = nullptr;

    // Advice may follow behind a semicolon.
    long not_simulated(std::string what) {
        deed = std::move(
            what.insert(std::min(what.find("; "), what.size()), ", which is not simulated"));
        return kCallNotSimulated;
    }
};

class ProcessCalls {
 public:
    ProcessCalls(ProcessHost& host, RealFiles& files, const ProcessSetup& setup);

    // Returns the result, or a negative errno, or kCallWaits or kCallNotSimulated.
    long carry_out(ProcessCall& call);
    // Requires that the call waits.
    void cancel(const ProcessCall& call);
    // Carries out a note other than Call and Cancel.
    void follow(const GuestNote& note, const char* bytes);
    void write_hints(Channel& channel) { descriptors_.write_hints(channel); }

    void add_input(std::string_view bytes) { input_.append(bytes); }
    void pass_input();

    const std::string& working_folder() const { return working_folder_; }
    const std::string& program() const { return program_; }
    // Zero if it exists, or else the error.
    long look_for(const std::string& simulated_path) const;
    // After execve.
    void begin_program(std::string path);
    // Adds the last lines to `end`.
    void end_process(SealedEnd* end);
    // See OutputLines::excess.
    const std::string& excess_of_output() const { return output_.excess(); }
    uint64_t bytes_of_files() const { return static_cast<uint64_t>(linux_call_(kBytesOfFiles)); }
    // What the process was recently told that Linux lacks. If it fails now, that may be why.
    const std::string& recent_refusal() const { return refused_; }

 private:
    // process_calls.cc
    long on_first_attempt(ProcessCall& call);
    std::optional<long> on_table(ProcessCall& call);
    std::optional<long> on_fcntl(const SystemCall& asked, Descriptor& descriptor);
    std::optional<long> on_own_file(ProcessCall& call);
    std::optional<long> translate(ProcessCall& call);
    long forward(ProcessCall& call);
    long on_result(ProcessCall& call, long result);
    void note_wait(ProcessCall& call);
    long poll(ProcessCall& call);
    long map_simulated_file(ProcessCall& call);
    long refuse(std::string feature, int error);
    void note_network_call();

    // path_calls.cc
    std::optional<long> translate_path(ProcessCall& call, std::size_t argument, bool has_folder);
    long on_real_path(ProcessCall& call, const RealFiles::Found& found, std::size_t argument);
    long open_real(ProcessCall& call, RealFiles::Node& node);
    std::optional<long> on_own_descriptor(ProcessCall& call, std::string& path);
    long on_real_file(ProcessCall& call, Description& file);
    void read_real_source(ProcessCall& call);
    long list_real_folder(const SystemCall& asked, Description& folder);
    static long on_missing_file(ProcessCall& call, const std::string& path);

    ProcessHost& host_;
    RealFiles& files_;
    const LinuxCaller linux_call_;
    DescriptorTable descriptors_;
    OutputLines output_;
    std::string working_folder_;
    std::string program_;
    const std::string own_folder_in_proc_;
    std::string input_;
    int input_pipe_ = -1;
    std::vector<pollfd> polled_;
    std::string scratch_;
    std::string refused_;
    int network_calls_since_refusal_ = 0;
};

}  // namespace wavetank::sealed
