// The lists of fields, in the order in which they are printed, and the rules between them.
#include "scenarios/language/fields/setup_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "core/config/fields.h"
#include "core/config/server_options.h"
#include "core/config/suggest.h"
#include "scenario.pb.h"
#include "scenarios/generate/matrix.h"
#include "scenarios/language/fields/actions.h"
#include "scenarios/language/fields/initial_states.h"
#include "scenarios/language/fields/measure_fields.h"
#include "scenarios/language/fields/names.h"
#include "scenarios/language/fields/region_fields.h"
#include "scenarios/language/fields/values.h"
#include "sim/record/oracles.h"
#include "sim/run/simulation.h"
#include "sim/setup/start.h"
#include "sim/workload/templates.h"

namespace wavetank {
namespace {

constexpr uint64_t kInitialLogMax = 100'000;

}  // namespace

// --- The cluster, and its network, disks and clocks ---

inline void check_fields(const Block& block, OptionsSetup*) {
    const Block options = block.child("options");
    if (options.has("lease_duration")) {
        options.error("lease_duration",
                      "all servers must have the same lease_duration, or two of them may serve "
                      "reads at the same time; give it in the options of all");
    }
    if (options.has("priority")) {
        options.error("priority", "the priority of one server is its server_priority");
    }
}

inline void check_fields(const Block& block, LinkSetup* link) {
    if (!link->from || link->from != link->to) return;
    block.error("to", fmt::format("from and to are both server {}; a link joins two servers",
                                  link->to.value()));
}

inline void check_fields(const Block& block, MessageFault* fault) {
    fault->line = block.place().line;
    if (block.has("from") == block.has("from_client") ||
        block.has("to") == block.has("to_client")) {
        block.error(
            "a message has one sender and one receiver; give from or from_client, and to or "
            "to_client");
    } else if (fault->from == fault->to) {
        block.error(
            "a message goes between two different servers, or between a client and a server");
    }
}

template <class Fields>
void list_fields(const Fields& f, const ClockSetup&) {
    f("server", &ClockSetup::server);
    f("offset", inside(&ClockSetup::quality, &ClockQuality::offset));
    f("drift_ppm", inside(&ClockSetup::quality, &ClockQuality::drift_ppm));
    f("error_bound", inside(&ClockSetup::quality, &ClockQuality::error_bound));
}
inline void check_fields(const Block& block, ClockSetup*) {
    if (block.has("offset") || block.has("drift_ppm") || block.has("error_bound")) return;
    block.error("clock changes nothing; give offset, drift_ppm or error_bound");
}

// One entry for all servers, and entries for single servers, which are based on it.
inline void read_clocks(const Block& file, std::vector<ClockSetup>* clocks) {
    std::optional<ClockSetup> usual;
    std::set<ServerId> seen;
    for (const Block& block : file.children("clock")) {
        if (block.has("server") || block.damaged()) continue;
        if (usual) {
            block.error(
                "there is a clock for all servers already; put both into one block, or say "
                "which server is meant");
            continue;
        }
        read_fields(block, &usual.emplace());
    }
    for (const Block& block : file.children("clock")) {
        if (!block.has("server")) continue;
        ClockSetup& clock = clocks->emplace_back(usual.value_or(ClockSetup()));
        read_fields(block, &clock);
        check_only_one(block, clock.server, &seen);
    }
    for (uint32_t i = 1; usual && i <= file.notes().servers; ++i) {
        if (!seen.contains(ServerId(i))) clocks->push_back({ServerId(i), usual->quality});
    }
}

// --- Servers that do not start empty ---

inline void read_log(const Block& block, std::vector<Term>* log) {
    std::vector<uint64_t> terms;
    block.read("log", &terms);
    if (terms.size() > kInitialLogMax) {
        block.error("log", fmt::format("log has {} entries; it may have at most {}", terms.size(),
                                       kInitialLogMax));
        return;
    }
    uint64_t last = 0;
    for (std::size_t i = 0; i < terms.size(); ++i) {
        if (terms[i] == 0) {
            block.error("log", fmt::format("entry {} has term 0; terms begin with 1", i + 1));
            return;
        }
        if (terms[i] < last) {
            block.error("log", fmt::format("the terms of the log fall from {} to {} at entry {}; "
                                           "they may only stay or rise",
                                           last, terms[i], i + 1));
            return;
        }
        last = terms[i];
        log->push_back(Term(last));
    }
}

inline void read_fields(const Block& block, InitialState* initial) {
    if (block.given("server")) block.read("server", &initial->server);
    read_log(block, &initial->log);
    const Term last = initial->log.empty() ? Term() : initial->log.back();
    Term& term = initial->hard_state.current_term;
    term = last;
    block.read("term", &term);
    if (last > term) {
        block.error("log", fmt::format("the log ends with term {}, above the server's term {}; "
                                       "raise term or shorten the log",
                                       last.value(), term.value()));
    }
    block.read("voted_for", &initial->hard_state.voted_for);
    if (initial->hard_state.voted_for && !term && !block.damaged()) {
        block.error("voted_for", "a vote needs a term above 0; give term or leave voted_for out");
    }
}

inline TextTree print_fields(const InitialState& initial, const InitialState&, const Schema&) {
    TextTree tree;
    const HardState& state = initial.hard_state;
    const Term last = initial.log.empty() ? Term() : initial.log.back();
    tree.add("server", initial.server);
    if (state.current_term != last) tree.add("term", state.current_term);
    if (state.voted_for) tree.add("voted_for", state.voted_for);
    if (!initial.log.empty()) tree.add("log", initial.log);
    return tree;
}

// --- Clients ---

// Omitted functions are never called.
inline constexpr OperationMix kNoOperations{.get = 0, .put = 0, .append = 0, .cas = 0, .erase = 0};
inline void read_fields(const Block& block, OperationMix* mix) {
    *mix = kNoOperations;
    read_fields<OperationMix>(block, mix);
}
inline void check_fields(const Block& block, OperationMix* mix) {
    if (*mix != kNoOperations) return;
    block.error("all weights are 0; give one of get, put, append, cas and erase");
}
inline TextTree print_fields(const OperationMix& mix, const OperationMix&, const Schema& schema) {
    return print_fields<OperationMix>(mix, kNoOperations, schema);
}

inline void read_value(const Block& block, const char* field, std::vector<std::string>* commands) {
    block.read(field, commands);
    for (const std::string& command : *commands) {
        const Result<CommandTemplate> parsed = parse_command_template(command);
        if (!parsed.ok()) block.error(field, parsed.error().message);
    }
}

template <class Fields>
void list_fields(const Fields& f, const WorkloadSetup&) {
    f("count", &WorkloadSetup::clients);
    WAVETANK_EACH_FIELD(WorkloadSetup, lanes, readers, operations_max, think, rate)
    f("command", &WorkloadSetup::commands);
    WAVETANK_EACH_FIELD(WorkloadSetup, mix, keys, new_keys_every, values, small_values, value_bytes,
                        appends_in_a_row_max, request_timeout, operation_timeout, backoff,
                        keep_alive, repeats, watches, may_be_unanswered, size_may_be_refused,
                        patient)
}

// --- Random faults ---

template <class Fields>
void list_fields(const Fields& f, const NemesisSetup&) {
    WAVETANK_EACH_FIELD(NemesisSetup, interval, duration, wait_for_answer)
    for (const NemesisFault& fault : kNemesisFaults) f(fault.name, fault.weight);
    WAVETANK_EACH_FIELD(NemesisSetup, majority_rounds, crash_at_writes, ambush, follow_up, slow,
                        lossy, corrupt, slow_write, voters_min, witnesses_max, clock_step_max,
                        drift_ppm_max, keep_majority_running, active_max)
}
inline void check_fields(const Block& block, NemesisSetup* nemesis) {
    block.read("voters_min", &nemesis->voters_min, Range{.min = 1, .max = block.notes().servers});
    if (has_faults(*nemesis) || nemesis->crash_at_writes > 0) return;
    block.error(
        "nemesis has no kind with a weight above 0, so nothing would ever happen; give for "
        "example crash: 1, or leave nemesis out");
}

// --- The whole file ---

namespace {

template <class Fields>
void list_cluster(const Fields& f) {
    WAVETANK_EACH_FIELD(Setup, members, options)
    f.each("server_options", &Setup::server_options, OptionsSetup{{}, f.now().options});
    f.each("server_priority", &Setup::priorities, PrioritySetup{});
    f("sessions", &Setup::sessions);
    f.each("server_sessions", &Setup::server_sessions, SessionsSetup{{}, f.now().sessions});
    WAVETANK_EACH_FIELD(Setup, network, client_network)
    f.each("link", &Setup::links, LinkSetup{{}, {}, f.now().network});
    f.each("message_fault", &Setup::message_faults, MessageFault{});
    WAVETANK_EACH_FIELD(Setup, encoded_links, socket_buffer_bytes, timers, sizes_divided_by,
                        operator_pause, disk)
    f.each("server_disk", &Setup::disks, DiskSetup{{}, f.now().disk});
    f("processor", &Setup::processor);
}
template <class Fields>
void list_past_and_clients(const Fields& f) {
    WAVETANK_EACH_FIELD(Setup, past_entries)
    f.each("initial", &Setup::initial, InitialState{});
    f("clients", &Setup::workload);
}
template <class Fields>
void list_end(const Fields& f) {
    WAVETANK_EACH_FIELD(Setup, nemesis, hold_ups, duration, liveness, linearizability, beyond_limit,
                        events_max, oracles, conformance)
}

void read_matrix(const Block& block, std::vector<std::string>* leave_out) {
    std::vector<std::string> names;
    for (const MatrixFactor& factor : matrix_factors()) names.emplace_back(factor.name);
    std::vector<std::string> given;
    block.read("leave_out", &given);
    for (const std::string& name : given) {
        if (std::find(names.begin(), names.end(), name) != names.end()) {
            leave_out->push_back(name);
            continue;
        }
        const std::string meant = nearest(name, names);
        block.error("leave_out",
                    fmt::format("the matrix has no factor \"{}\"; {}", name,
                                meant.empty() ? "it has " + list_of(names, "and")
                                              : fmt::format("did you mean \"{}\"?", meant)));
    }
}

void read_known_failure(const Block& block, std::vector<KnownFailure>* all) {
    KnownFailure failure;
    if (!block.given("rule") || !block.read("rule", &failure.rule)) return;
    if (block.read("message", &failure.message) && failure.message.empty()) {
        return block.error("message", "message is empty; leave it out if any message is meant");
    }
    block.read("reason", &failure.reason);
    block.read("ends_run", &failure.ends_run);
    const std::optional<Error> mistake = mistake_in(failure);
    if (mistake && !block.damaged()) block.error("rule", mistake->message);
    all->push_back(std::move(failure));
}

void print_known_failures(const std::vector<KnownFailure>& all, TextTree* tree) {
    for (const KnownFailure& failure : all) {
        TextTree block;
        block.add("rule", failure.rule);
        if (!failure.message.empty()) block.add("message", failure.message);
        if (!failure.reason.empty()) block.add("reason", failure.reason);
        if (failure.ends_run) block.add("ends_run", true);
        tree->add("known_failure", std::move(block));
    }
}

// Reports an error if no server may lead.
void check_somebody_leads(const Block& file, const Setup& setup) {
    const Configuration members = initial_members(setup);
    for (const ServerId voter : members.voters()) {
        if (priority_of(setup, voter) > 0) return;
    }
    const std::vector<Block> own = file.children("server_priority");
    const Block& place = own.empty() ? file.child("options") : own.back();
    place.error("priority",
                "all voters have priority 0, so none serves clients; give one a priority above 0");
}

void check_disk(const Block& block, const DiskQuality& disk) {
    if (disk.powersafe_overwrite) return;
    if (disk.storage != StorageKind::Memory && disk.on_crash == CrashRule::Torn) return;
    block.error(
        "powersafe_overwrite",
        "powersafe_overwrite: false needs on_crash: TORN, and storage: SQLITE or LOG_FILES");
}

void check_end(const Block& file, const Setup& setup) {
    if (setup.beyond_limit && setup.liveness.owed && file.has("liveness") &&
        file.child("liveness").has("owed")) {
        file.error("beyond_limit", "beyond the limit liveness cannot be owed; remove one of them");
    }
    if (!setup.nemesis) return;
    for (const NemesisFault& fault : kNemesisFaults) {
        if (fault.of != NemesisClass::DiskDamage || (*setup.nemesis).*fault.weight == 0) continue;
        const bool of_log = fault.kind == NemesisKind::LoseLog;
        const NeededStorage& needed = of_log ? kNeedsLogFiles : kNeedsSqlite;
        if (!servers_with(needed, setup).empty()) continue;
        file.child("nemesis").error(fault.name, no_server_with(needed, fault.name));
    }
}

}  // namespace

void read_setup_fields(const Block& file, Setup* setup) {
    const std::size_t mistakes = file.notes().mistakes.size();
    const FieldReader<Setup> f(file, setup);
    list_cluster(f);
    if (setup->processor == ProcessorQuality()) setup->processor.reset();
    if (file.has("disk")) check_disk(file.child("disk"), setup->disk);
    if (!setup->client_network.hold.never()) {
        file.child("client_network")
            .error("hold",
                   "hold is for messages between servers; use reorder for those of clients");
    }
    if (!setup->client_network.cut_connections.never()) {
        file.child("client_network")
            .error("cut_connections", "cut_connections is for the links between servers");
    }
    const std::vector<Block> disks = file.children("server_disk");
    for (std::size_t i = 0; i < disks.size() && mistakes == file.notes().mistakes.size(); ++i) {
        // In a file that is cut off, nobody has reported it as missing.
        if (!disks[i].has("quality")) break;
        check_disk(disks[i].child("quality"), setup->disks.at(i).quality);
    }
    read_witnesses(file, "members", &setup->witnesses);
    read_clocks(file, &setup->clocks);
    if (file.notes().mistakes.empty()) check_somebody_leads(file, *setup);
    list_past_and_clients(f);
    if (mistakes == file.notes().mistakes.size()) check_initial_states(file, *setup);
    read_regions(file, setup);
    file.read("needs", &setup->needs);
    list_end(f);
    check_end(file, *setup);
    for (const Block& block : file.children("known_failure"))
        read_known_failure(block, &setup->known_failures);
    if (file.has("matrix")) read_matrix(file.child("matrix"), &setup->matrix_leave_out);
}

void print_conditions(const Setup& given, TextTree* tree) {
    Setup setup = given;
    std::erase_if(setup.clocks, [](const auto& clock) { return clock.quality == ClockQuality(); });
    const Setup usual;
    const FieldPrinter<Setup> f(tree, setup, usual, *scenario::Scenario::descriptor());
    list_cluster(f);
    if (setup.members) print_witnesses(tree, "members", *setup.members, setup.witnesses);
    f.each("clock", &Setup::clocks, ClockSetup());
    list_past_and_clients(f);
    print_regions(setup.regions, tree);
}

void print_end(const Setup& setup, TextTree* tree) {
    const Setup usual;
    for (const Declaration need : setup.needs) tree->add("needs", need);
    list_end(FieldPrinter<Setup>(tree, setup, usual, *scenario::Scenario::descriptor()));
    print_known_failures(setup.known_failures, tree);
    print_measure(setup.measure, tree);
    if (setup.matrix_leave_out.empty()) return;
    TextTree matrix;
    matrix.add("leave_out", setup.matrix_leave_out);
    tree->add("matrix", std::move(matrix));
}

std::optional<Error> mistake_in(const KnownFailure& failure) {
    const std::string& rule = failure.rule;
    const std::vector<std::string> ids = rule_ids();
    if (std::find(ids.begin(), ids.end(), rule) == ids.end()) {
        const std::string meant = nearest(rule, ids);
        return Error{fmt::format("there is no rule \"{}\"; {}", rule,
                                 meant.empty() ? "a failure prints its rule before its message"
                                               : fmt::format("did you mean \"{}\"?", meant))};
    }
    if (rule == kJudgementRule || rule == kDeterminismRule) {
        return Error{fmt::format(
            "\"{}\" cannot be a known failure, because such a run has no verdict to rely on",
            rule)};
    }
    if ((failure.message + failure.reason).find_first_of("\n\r") != std::string::npos) {
        return Error{"message and reason of a known failure have one line each"};
    }
    const bool is_blank = failure.message.find_first_not_of(" \t") == std::string::npos;
    if (is_blank &&
        (rule == kCrashRule || rule == kTesterRule || kind_of(rule) == RuleKind::Expectation)) {
        return Error{fmt::format(
            "\"{}\" alone would hide every other failure of this rule; add a part of its message",
            rule)};
    }
    return std::nullopt;
}

std::string text_of(const std::vector<KnownFailure>& failures) {
    TextTree tree;
    print_known_failures(failures, &tree);
    return tree.layout();
}

}  // namespace wavetank
