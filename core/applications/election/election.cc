// A member: a server without commands of its own, in a thread.
#include "core/applications/election/election.h"

#include <fmt/format.h>

#include <mutex>
#include <thread>
#include <vector>

#include "core/applications/election/leadership.h"
#include "core/applications/election/note.h"
#include "core/backup/claim.h"
#include "core/process/durable_file.h"
#include "core/process/private_files.h"
#include "core/process/standard_streams.h"
#include "core/quorum/configuration.h"
#include "core/storage/store_start.h"
#include "core/tcp/sockets/listener.h"
#include "core/tcp/tcp_server.h"
#include "core/tls/credentials.h"

namespace wavetank {
namespace {

constexpr std::chrono::hours kLong(1);

Result<std::map<ServerId, Address>> read_members(const Election::Setup& setup) {
    std::map<ServerId, Address> members;
    for (const auto& [id, text] : setup.members) {
        const Result<Address> address = parse_address(text);
        if (!address.ok()) return address.error();
        members[ServerId(id)] = address.value();
    }
    if (setup.create && setup.join) return Error{"`create` and `join` exclude each other"};
    if (members.contains(ServerId())) return Error{"the ids of members begin with 1"};
    if (members.contains(ServerId(setup.id))) return members;
    return Error{fmt::format("id {} is not one of the members", setup.id)};
}

Result<Options> read_options(const Election::Setup& setup) {
    Options options;
    options.id = ServerId(setup.id);
    options.election_timeout_min = milliseconds(setup.election_timeout.count());
    options.election_timeout_max = options.election_timeout_min * 2;
    options.heartbeat_interval = options.election_timeout_min / 4;
    options.snapshot_entries = 10'000;
    const char* why = "";
    if (options.valid(&why)) return options;
    return Error{fmt::format("the election timeout cannot be {} ms: {}",
                             setup.election_timeout.count(), why)};
}

Result<Listener> listen(const Election::Setup& setup, const Address& usual) {
    const Result<Address> address =
        setup.listen.empty() ? usual : parse_listen_address(setup.listen, usual.port);
    if (!address.ok()) return address.error();
    if (setup.tls.empty() && !setup.insecure && !is_loopback(address.value().host)) {
        return Error{fmt::format("other hosts can reach {}, so set `tls`, or `insecure`",
                                 to_string(address.value()))};
    }
    return Listener::open(address.value());
}

Result<std::unique_ptr<SqliteStorage>> open_storage(const Election::Setup& setup,
                                                    const std::map<ServerId, Address>& members) {
    std::vector<ServerId> voters;
    for (const auto& [id, address] : members) voters.push_back(id);
    SqliteStorage::Setup storage{.directory = setup.directory,
                                 .cluster = setup.cluster,
                                 .server = ServerId(setup.id),
                                 .configuration = Configuration::of_voters(voters),
                                 .vfs = ""};
    storage = setup_for(setup.create ? StoreStart::Create
                        : setup.join ? StoreStart::Join
                                     : StoreStart::Again,
                        std::move(storage));
    storage.advice = setup.create
                         ? "`create` is only for the very first start"
                         : "set `create` if this is the very first start of this member; if its "
                           "disk was lost, see `join`";
    if (setup.create || setup.join) {
        if (auto error = create_durable_folders(setup.directory)) return *error;
    }
    auto opened = SqliteStorage::open(storage);
    if (opened.ok()) make_data_private(setup.directory);
    return opened;
}

}  // namespace

struct Election::Member {
    explicit Member(Duration lease) : leadership(lease) {}

    Leadership leadership;
    std::unique_ptr<TcpServer> server;
    std::thread thread;
    std::mutex stopping;
};

Result<std::unique_ptr<Election>> Election::start(const Setup& setup) {
    if (auto error = fill_closed_streams()) return *error;
    const Result<std::map<ServerId, Address>> members = read_members(setup);
    if (!members.ok()) return members.error();
    const Result<Options> options = read_options(setup);
    if (!options.ok()) return options.error();
    std::shared_ptr<Credentials> credentials;
    if (!setup.tls.empty()) {
        auto loaded =
            Credentials::load(TlsFiles::in(setup.tls, fmt::format("server-{}", setup.id)));
        if (!loaded.ok()) return loaded.error();
        credentials = std::move(loaded.value());
    }
    Result<Listener> listener = listen(setup, members.value().at(ServerId(setup.id)));
    if (!listener.ok()) return listener.error();
    listener.value().users()->allow({.users = setup.allow_user, .groups = setup.allow_group});
    auto storage = open_storage(setup, members.value());
    if (!storage.ok()) return storage.error();
    Result<Recovered> recovered = storage.value()->recover();
    if (!recovered.ok()) return recovered.error();
    std::unique_ptr<Machine> note = make_machine<Note>();
    if (auto foreign = refuse_foreign_data(*storage.value(), recovered.value(), *note)) {
        return Error{setup.directory + ": " + foreign->message};
    }

    const OperatorLog log = setup.log ? setup.log : [](const std::string&) {};
    auto member = std::make_unique<Member>(options.value().election_timeout_min);
    member->server = TcpServer::make({.cluster = ClusterId(setup.cluster),
                                      .options = options.value(),
                                      .listener = std::move(listener.value()),
                                      .credentials = std::move(credentials),
                                      .store = std::move(storage.value()),
                                      .recovered = std::move(recovered.value()),
                                      .machine = std::move(note),
                                      .log = log,
                                      .companion = &member->leadership,
                                      .directory = setup.directory});
    member->server->set_addresses(members.value());
    member->thread = std::thread([running = member.get(), log] {
        const Result<bool> ended = running->server->run();
        running->leadership.end();
        if (!ended.ok()) log(ended.error().message);
    });
    return std::unique_ptr<Election>(new Election(std::move(member)));
}

Election::Election(std::unique_ptr<Member> member) : member_(std::move(member)) {}

Election::~Election() {
    stop();
}

void Election::stop() {
    const std::lock_guard lock(member_->stopping);
    if (!member_->thread.joinable()) return;
    member_->leadership.end();
    member_->server->stop();
    member_->thread.join();
    member_->server.reset();  // closes the port and the data
}

void Election::partition() {
    const std::lock_guard lock(member_->stopping);
    if (member_->server) member_->server->isolate(true);
}

void Election::heal() {
    const std::lock_guard lock(member_->stopping);
    if (member_->server) member_->server->isolate(false);
}

MemberState Election::state() const {
    return member_->leadership.state();
}

std::chrono::nanoseconds Election::time_left() const {
    return std::chrono::nanoseconds(member_->leadership.time_left().nanos);
}

MemberState Election::await_change(const MemberState& known,
                                   std::chrono::milliseconds patience) const {
    return member_->leadership.await_change(known, milliseconds(patience.count()));
}

bool Election::await_leadership() const {
    MemberState now = state();
    while (now.running && !now.leads) now = await_change(now, kLong);
    return now.leads;
}

}  // namespace wavetank
