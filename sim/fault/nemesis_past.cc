// Messages from the past (sim/world/held_messages.h), and faults that bring their receiver back to
// its role soon: a restart, or the return of a deposed leader.
#include <algorithm>
#include <memory>
#include <utility>

#include "sim/fault/nemesis.h"

namespace wavetank {

std::function<void()> Nemesis::hold_messages_to(uint32_t target, Ratio share) {
    std::vector<Network::Direction> links = all_links();
    std::erase_if(links, [target](Network::Direction link) { return link.to != target; });
    for (const Network::Direction& link : links) trace_link(link, "holding messages back");
    return drawn_.inject_on_links(LinkChange::Quality, links, [share](LinkQuality quality) {
        quality.hold = share;
        return quality;
    });
}

std::function<void()> Nemesis::begin_old_messages(uint32_t target) {
    if (world_.servers() < 2) return {};
    return [this, target, end = hold_messages_to(target, Ratio::of(1, 2))] {
        end();
        if ((detail() & 1) == 0 || !may_stop({target})) return;
        drawn_.restart_at_once(target);
        drawn_.try_disk(target);
    };
}

// A leader loses its last entries to a successor, leads again, and then gets the answers of its
// earlier term. Random faults hardly ever do all that before a call times out. So this fault goes
// through stages, each until its aim is reached, and no other fault begins meanwhile.
class Nemesis::Return : public std::enable_shared_from_this<Return> {
 public:
    static constexpr int64_t kTimeoutsMax = 16;

    // The leader reaches only a minority, and hears nobody.
    Return(Nemesis& nemesis, uint32_t leader)
        : nemesis_(nemesis),
          world_(nemesis.world_),
          leader_(leader),
          commit_(world_.node(leader).facts().commit),
          timeout_(world_.node(leader).options().election_timeout_max),
          since_(world_.now()) {
        const Configuration members = world_.node(leader).facts().members;
        std::vector<uint32_t> others;
        for (const ServerId id : members.voters()) {
            if (id.value() - 1 != leader) others.push_back(id.value() - 1);
        }
        const std::size_t minority = std::max<std::size_t>(others.size() / 2, 1);
        std::vector<uint32_t> side = nemesis.faults_.draw_servers(others, minority - 1);
        side.push_back(leader);
        const auto inside = [&](uint32_t end) { return std::ranges::count(side, end) > 0; };
        cut([&](uint32_t from, uint32_t to) { return inside(from) != inside(to) && to != leader; });
        ends_.push_back(nemesis.hold_messages_to(leader, Ratio::always()));
    }

    void look_later() {
        const Duration pause = world_.node(leader_).options().heartbeat_interval / 4;
        nemesis_.agenda_.at(world_.now() + std::max(pause, timeout_ / 64),
                            [self = shared_from_this()] { self->look(); });
    }
    void end() {
        end_faults();
        stage_ = Stage::Over;
    }

 private:
    enum class Stage : uint8_t { Deposed, Follows, TimesOut, Campaigns, Over };

    void look() {
        if (nemesis_.stopped_ || stage_ == Stage::Over) return;
        const std::optional<uint32_t> leads = current_leader(world_);
        const bool is_back = stage_ != Stage::Deposed && leads == leader_;
        if (is_back || !world_.node(leader_).running() || world_.now() - since_ > timeout_ * 4) {
            nemesis_.active_.erase(nemesis_.return_);
            return end();
        }
        const ServerFacts own = world_.node(leader_).facts();
        if (stage_ == Stage::Deposed && leads && leads != leader_ &&
            world_.node(*leads).facts().commit > commit_) {
            // Without clients, the successor's log stays short, and the old leader's up to date.
            end_faults();
            enter(Stage::Follows);
            successor_ = *leads;
            commit_ = world_.node(successor_).facts().commit;
            ends_.push_back(nemesis_.drawn_.inject_partition(
                {PartitionShape::Split, {.kind = TargetKind::All, .may_be_nobody = true}, true}));
        } else if (stage_ == Stage::Follows && !own.leads() && own.commit >= commit_) {
            enter(Stage::TimesOut);
            cut([this](uint32_t from, uint32_t to) { return from == successor_ && to == leader_; });
        } else if (stage_ == Stage::TimesOut &&
                   (own.role != Role::Follower || world_.now() - since_ > timeout_ * 2)) {
            // Servers that hear a leader may refuse their votes. Now only one server can win.
            enter(Stage::Campaigns);
            cut([this](uint32_t from, uint32_t to) { return from != leader_ && to != leader_; });
        }
        look_later();
    }

    void enter(Stage stage) {
        stage_ = stage;
        since_ = world_.now();
    }
    void cut(const std::function<bool(uint32_t from, uint32_t to)>& is_meant) {
        std::vector<Network::Direction> links = nemesis_.all_links();
        std::erase_if(links,
                      [&](Network::Direction link) { return !is_meant(link.from, link.to); });
        ends_.push_back(nemesis_.block(LinkChange::Cut, links));
    }
    void end_faults() {
        for (const std::function<void()>& end : std::exchange(ends_, {})) end();
    }

    Nemesis& nemesis_;
    World& world_;
    const uint32_t leader_;
    uint32_t successor_ = 0;
    LogIndex commit_;  // of the leader; later, of its successor
    const Duration timeout_;
    Stage stage_ = Stage::Deposed;
    Instant since_;
    std::vector<std::function<void()>> ends_;
};

void Nemesis::begin_return(uint32_t leader) {
    if (world_.node(leader).facts().members.voters().size() < 3) return;
    for (const auto& [number, end] : std::exchange(active_, {})) end();
    if (!world_.node(leader).running()) return;
    const auto fault = std::make_shared<Return>(*this, leader);
    count(entry_of(NemesisKind::LeaderReturns));
    end_after(world_.node(leader).options().election_timeout_max * Return::kTimeoutsMax,
              [fault] { fault->end(); });
    return_ = faults_begun_;
    fault->look_later();
}

}  // namespace wavetank
