// Carries out the calls of one process that concern its descriptors and paths. Those about real
// files and the standard output end here. All others are translated, and go on to the simulated
// Linux.
#pragma once

#include <linux/aio_abi.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/sealed/descriptor_table.h"
#include "sim/hosting/sealed/output_lines.h"
#include "sim/hosting/sealed/process_table.h"
#include "sim/hosting/sealed/program_image.h"
#include "sim/hosting/sealed/real_files.h"

namespace wavetank::sealed {

// The same object serves each attempt of a call that waits.
struct ProcessCall {
    SystemCall asked;  // with the descriptors of the process, and pointers into the channel
    uint64_t token = 0;
    Instant at = {};              // on the guest's clock
    bool is_interrupted = false;  // by a signal, while it waits

    // After kCallNotSimulated: a sentence without its subject.
    std::string deed = {};
    bool was_on_real_file = false;  // so it has changed no hint, and has woken nobody
    // After kCallWaits.
    bool may_be_cancelled = false;
    Instant retry_at = Instant::never();
    // After a successful mmap, whose result is the simulated Linux's own mapping, or zero.
    int mapped_file = -1;
    RandomInstructions random_instructions = {};

    // The arguments for the simulated Linux, from the first attempt on, and what they point to.
    std::optional<std::array<long, 6>> translated = {};
    std::array<std::string, 2> paths = {};
    msghdr message = {};
    iovec part = {};
    std::string opened_path = {};
    std::shared_ptr<RealFiles::Node> made_up_node = {};  // that it names, with its entries
    std::vector<std::string> made_up_names = {};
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

// What the processes of one tree share for their calls.
struct CallContext {
    ProcessHost& host;
    RealFiles& files;
    const ProcessSetup setup;
    const std::shared_ptr<ProcessTable> table;  // not null
    OutputLines output{host, setup.has_input};
    std::set<std::string> needless_features = {};  // that were reported with on_doing_without
};

// How far a process has come as a server on TCP.
enum class Service : uint8_t { None, Listens, Serves };

class ProcessCalls {
 public:
    // Of a first process. `input` is the simulated descriptor that it takes over.
    ProcessCalls(CallContext& context, ProcessEntry& entry, int input);
    // Of a child.
    ProcessCalls(ProcessCalls& parent, ProcessEntry& entry);

    // Returns the result, or a negative errno, or kCallWaits or kCallNotSimulated.
    long carry_out(ProcessCall& call);
    // Requires that the call waits.
    void cancel(const ProcessCall& call);
    // Carries out a note other than Call and Cancel.
    void follow(const GuestNote& note, const char* bytes);
    void write_hints(Channel& channel) { descriptors_.write_hints(channel); }

    const std::string& program() const { return program_; }
    // For execve. It fills in what the command needs to know about this process.
    std::variant<ProgramImage, LoadFailure> load(ProgramCommand command);
    // After execve.
    void begin_program(std::string path);
    // Closes its descriptors, and adds a recent refusal to `end`.
    void end_process(SealedEnd& end);
    // A script often only waits for its child, and then ends as that has.
    void on_end_of_child(const ProcessCalls& child);
    // Also counts the children that have ended.
    Service service() const { return std::max(own_service_, service_of_children_); }
    Service own_service() const { return own_service_; }
    uint64_t bytes_of_files() const { return static_cast<uint64_t>(linux_call_(kBytesOfFiles)); }

 private:
    // process_calls.cc
    long on_first_attempt(ProcessCall& call);
    std::optional<long> on_table(ProcessCall& call);
    std::optional<long> on_fcntl(const SystemCall& asked, Descriptor& descriptor);
    std::optional<long> on_own_file(ProcessCall& call);
    std::optional<long> translate(ProcessCall& call);
    long forward(ProcessCall& call);
    long forward_interrupted(ProcessCall& call);
    long on_result(ProcessCall& call, long result);
    void note_wait(ProcessCall& call);
    long poll(ProcessCall& call);
    long map_simulated_file(ProcessCall& call);
    long refuse(std::string feature, int error);
    void age_refusals(long number);
    void forget_refusals();

    // setting_calls.cc
    std::optional<long> on_setting(const SystemCall& asked);
    long on_limit(const SystemCall& asked);
    void lend_settings(const SystemCall& asked);

    // indirect_calls.cc
    std::optional<long> translate_message(ProcessCall& call);
    void take_message(ProcessCall& call);
    std::optional<long> translate_aio(ProcessCall& call);
    void take_aio_events(ProcessCall& call, long count);

    // process_files.cc
    std::optional<long> on_process_file(ProcessCall& call, std::string& path, std::size_t argument);
    long rename_thread(int id, std::string_view name);

    // path_calls.cc
    std::optional<long> translate_path(ProcessCall& call, std::size_t argument, bool has_folder);
    RealFiles::Found find(std::string_view path, bool follows_last_link);
    std::string target_of_link(const std::string& path) const;
    long copy_program(const std::string& path, OwnedDescriptor& copy);
    long on_real_path(ProcessCall& call, const RealFiles::Found& found, std::size_t argument);
    long open_real(ProcessCall& call, RealFiles::Node& node);
    std::optional<long> on_own_descriptor(ProcessCall& call, std::string& path);
    long on_real_file(ProcessCall& call, Description& file);
    void read_real_source(ProcessCall& call);
    long list_real_folder(const SystemCall& asked, Description& folder);
    long on_missing_file(ProcessCall& call, const std::string& path) const;

    CallContext& context_;
    ProcessEntry& entry_;  // valid until end_process
    const LinuxCaller linux_call_;

    // A child inherits these.
    DescriptorTable descriptors_;
    std::string working_folder_;
    std::string program_;
    mode_t umask_ = 022;
    std::map<int, rlimit> limits_;  // those that it has changed

    OutputLines::Begun begun_lines_;
    Service own_service_ = Service::None;
    Service service_of_children_ = Service::None;

    // What it was recently told that Linux lacks, the latest last. If it fails now, that may be
    // why. The counts begin at the latest refusal.
    std::vector<std::string> refused_;
    int calls_since_refusal_ = 0;
    int network_calls_since_refusal_ = 0;

    // The simulated Linux's contexts, by the program's names for them.
    std::map<uint64_t, aio_context_t> aio_contexts_;
    // The requests whose events it has not got yet, by their count at the submission.
    struct AioRequest {
        uint64_t data;
        uint64_t address;
    };
    std::map<uint64_t, AioRequest> aio_requests_;
    uint64_t aio_submitted_ = 0;

    // Only their memory is kept between calls.
    std::vector<pollfd> polled_;
    std::string scratch_;
};

}  // namespace wavetank::sealed
