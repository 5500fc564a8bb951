#include "sim/hosting/exec/executable_system.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "sim/hosting/exec/command_machines.h"
#include "sim/hosting/exec/executable_server.h"
#include "sim/hosting/exec/run_exit.h"
#include "sim/hosting/library/system_library.h"

namespace wavetank {
namespace {

ExecutableServer& server_at(void* server) {
    return *static_cast<ExecutableServer*>(server);
}

bool relies_on_ext4(const std::string& command) {
    wt_host first{};
    first.id = first.servers = 1;
    return command_line_of(command, first).value().relies_on_ext4;
}

void set_functions(bool is_ext4, SystemLibrary* library) {
    library->destroy = [](void* server) { delete &server_at(server); };
    library->wake = [](void* server) { server_at(server).go_on(); };
    library->synced = [](void* server, uint64_t) { server_at(server).go_on(); };
    library->operation = [](void* server, uint64_t request, const wt_operation* operation) {
        server_at(server).ask(request, *operation);
    };
    library->receive = [](void* server, uint32_t, wt_bytes message) {
        server_at(server).receive({static_cast<const char*>(message.data), message.size});
    };
    library->describe = [](void*, wt_bytes message, char* text, std::size_t size) {
        MaelstromNode::words_of_message({static_cast<const char*>(message.data), message.size})
            .copy(text, size - 1);
    };
    library->look = [](void* server, wt_state* state) { *state = server_at(server).state(); };
    library->entry = [](void* server, uint64_t index, wt_entry* entry) {
        *entry = server_at(server).entry(index);
    };
    library->output_facts = [](void* server) { return server_at(server).output_facts(); };
    library->on_end_of_event = [](void* server, bool has_sent) {
        server_at(server).on_end_of_event(has_sent);
    };
    const int traits = is_ext4 ? 0 : WT_EXACT_FOLDER_SYNCS;
    library->traits = [traits] { return traits | WT_PASSES_SYSTEM_CALLS; };
}

// A folder of --read may have gone since the plan was checked.
ExecutablePlan checked_plan(const Executable& executable) {
    Result<ExecutablePlan> plan = plan_of(executable);
    if (!plan.ok()) exit_as_unknown(plan.error().message);
    return std::move(plan.value());
}

class ExecutableSystem final : public HostedSystem {
 public:
    explicit ExecutableSystem(const Source& source);
    ~ExecutableSystem() override;

    Node::MakeServer servers() const override {
        cluster_->libraries = {.first = &first_, .later = &later_, .of_executable = run_->traits};
        return library_servers(cluster_);
    }
    std::unique_ptr<CommandRunner> commands(World& world, Agenda& agenda) override {
        return std::make_unique<CommandMachines>(world, agenda, *run_, *cluster_);
    }
    std::vector<wt_check> checks() override;
    const char* doubt_about(bool Capabilities::*capability) const override;

 private:
    void add_checks_of_patterns(std::vector<wt_check>* all) const;

    std::unique_ptr<ExecutableRun> run_;
    SystemLibrary first_;
    SystemLibrary later_;
    const std::shared_ptr<LibraryServer::Cluster> cluster_ =
        std::make_shared<LibraryServer::Cluster>();
    ExecutableFacts* facts_;
    std::string about_answers_;                // for `checks`
    std::vector<std::string> about_patterns_;  // likewise
};

ExecutableSystem::ExecutableSystem(const Source& source)
    : run_(new ExecutableRun{checked_plan(source.executable), source.traits.value(), source.facts,
                             source.upgrade.empty()}),
      facts_(source.facts) {
    for (const std::string& text : source.executable.status)
        about_patterns_.push_back(fmt::format("the lines of --status '{}'", text));
    for (SystemLibrary* library : {&first_, &later_}) {
        const bool is_new = library == &later_ && !source.upgrade.empty();
        const std::string& command = is_new ? source.upgrade : source.executable.command;
        set_functions(relies_on_ext4(command), library);
        library->date = date_of_command(command);
        for (const ReadablePath& path : run_->plan.readable)
            library->real_paths.push_back(path.seen_as);
        library->create = [run = run_.get(), command](wt_host* host) {
            return new ExecutableServer(static_cast<FullHost*>(host), *run, command);
        };
    }
}

ExecutableSystem::~ExecutableSystem() {
    if (facts_ == nullptr) return;
    Digest files;
    for (const auto& [path, content] : run_->files.digests()) files.add_bytes(path).add(content);
    facts_->inputs = {digest_text(files.value()), digest_text(digest_of_processor())};
    const PrintedKinds& seen = run_->printed;
    const auto names = [this](std::string_view field) {
        return std::ranges::any_of(run_->plan.status,
                                   [&](const TextPattern& each) { return each.has(field); });
    };
    // A leader was a candidate, but nobody need step down without faults. A {role} that has matched
    // only leaders is no pattern for followers.
    const bool has_followed = seen.report || seen.follower;
    facts_->printed = {.shows_candidates = seen.report || seen.candidate,
                       .shows_followers = has_followed || names("role=follower") ||
                                          (names("role") && seen.candidate),
                       .has_followed = has_followed,
                       .shows_votes = seen.vote,
                       .reports = seen.report,
                       .asserts = run_->asserts};
    facts_->names_commit = names("commit");
}

const char* ExecutableSystem::doubt_about(bool Capabilities::*capability) const {
    const bool is_proved = run_->traits.has_followed || run_->printed.follower;
    if (capability != &Capabilities::shows_followers || is_proved) return nullptr;
    return "no line of any server has fitted a pattern of --status for followers, so a server may "
           "have changed its role unseen";
}

// A pattern may be for a rare line, so it is only required if no other shows its kinds of facts.
void ExecutableSystem::add_checks_of_patterns(std::vector<wt_check>* all) const {
    const std::vector<TextPattern>& patterns = run_->plan.status;
    std::set<std::string_view> seen;
    for (const std::size_t place : run_->printed.patterns)
        seen.merge(kinds_of_facts(patterns[place]));
    for (std::size_t place = 0; place < patterns.size(); ++place) {
        const bool is_required = !std::ranges::includes(seen, kinds_of_facts(patterns[place]));
        const char* unmatched = patterns[place].has("vote")
                                    ? "no line has matched, with the {id} of a server as its vote"
                                    : "no line has matched";
        all->push_back({about_patterns_[place].c_str(),
                        run_->printed.patterns.contains(place) ? nullptr : unmatched,
                        is_required ? WT_UNMET : 0});
    }
}

std::vector<wt_check> ExecutableSystem::checks() {
    std::vector<wt_check> all = {{"that no server crashes", nullptr, 0}};
    if (!run_->traits.cas && !run_->traits.lacks_clients)
        all.push_back({"compare-and-set", "the server does not have it", 0});
    if (!run_->traits.syncs_files)
        all.push_back({"errors of disks", "the server has synced no file in the trial run", 0});
    if (run_->facts.states.size() > 1 && !run_->traits.replicates && !run_->traits.lacks_clients) {
        all.push_back({"that every server lives",
                       "no server has sent anything to another one in the trial run", 0});
    }
    add_checks_of_patterns(&all);
    uint64_t understood = 0;
    uint64_t not_understood = 0;
    for (const ExecutableFacts::Answers& answers : run_->facts.answers) {
        understood += answers.done + answers.absent;
        not_understood += answers.not_understood;
    }
    if (not_understood == 0) return all;
    all.push_back(
        {"all answers",
         "some were not understood, so their outcome is unknown; replay --narrate shows them",
         WT_MAY_EXPLAIN_FAILURE});
    if (run_->kinds_not_understood.empty()) return all;
    about_answers_ = fmt::format(
        "{} understood; one was '{}'",
        understood == 0 ? "no answer was" : "the servers answer, but their last answers were not",
        run_->facts.answers.at(run_->kinds_not_understood.begin()->first).example);
    all.push_back({"the service to clients", about_answers_.c_str(), WT_VOIDS_FAILURE});
    return all;
}

}  // namespace

std::unique_ptr<HostedSystem> open_executable(const HostedSystem::Source& source) {
    return std::make_unique<ExecutableSystem>(source);
}

}  // namespace wavetank
