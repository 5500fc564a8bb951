#include "scenarios/generate/swarm_profiles.h"

#include "scenarios/generate/swarm_parts.h"

namespace wavetank {

// Each column of weights adds up to 1,000. The first follows the planted bugs that a profile
// catches for its CPU time; a few small profiles reach code that no other one does (test
// swarm_coverage). Other Rafts have fewer checks, so those measurements do not hold for them.
std::span<const SwarmProfile> swarm_profiles() {
    using enum StorageKind;
    using enum SwarmTarget;
    static const SwarmProfile kProfiles[] = {
        {"mixed faults", 246, 236, 8, draw_nemesis},
        {"changes behind entries",
         12,
         0,
         0,
         draw_changes_behind_entries,
         {4, 5, 5},
         Memory,
         KeyValue},
        {"overload", 5, 0, 0, draw_overload, {2, 3, 3}, Memory, KeyValue},
        {"large messages", 14, 0, 0, draw_large_messages, {2, 3, 3, 3}, Memory, KeyValue},
        {"trickling leader", 3, 0, 0, draw_trickling_leader, {3, 3, 5}, Memory, KeyValue},
        {"lasting fault", 12, 20, 0, draw_lasting_fault, {3, 3, 5}, Memory},
        {"one operation", 179, 185, 8, draw_focus, {2, 3, 3, 3, 3, 3, 3, 4, 5}, Memory},
        {"slow disks", 8, 0, 0, draw_slow_disks, {1, 3, 3, 5, 5}, Memory, KeyValue},
        {"large transactions", 3, 0, 0, draw_large_transactions, {3}, Sqlite, KeyValue},
        {"lagging disk", 145, 140, 20, draw_lagging_disk, {3, 4, 5, 5, 5, 5}, Memory},
        {"interrupted snapshots", 125, 120, 0, draw_interrupted_snapshots, {3, 3, 3, 4}, Memory},
        {"changes behind a disk", 50, 45, 20, draw_changes_behind_disk, {3, 3, 4, 5}, Memory},
        {"slow elections", 0, 45, 0, draw_slow_elections, {}, Memory},
        {"operator", 53, 50, 0, draw_operator, {}, {}, Application},
        {"crashes in commits", 68, 65, 0, draw_lagging_disk, {3}, LogFiles},
        {"lossy compaction", 36, 33, 0, draw_lossy_compaction, {4, 4, 5}, Memory},
        {"damaged disks", 0, 20, 0, draw_nemesis, {3}, LogFiles},
        {"large cluster",
         15,
         15,
         0,
         draw_large_cluster,
         {6, 7, 8, 9, 10, 11, 12, 13, 14, 15},
         Memory,
         Application},
        {"long log in files", 10, 10, 0, draw_long_log, {3}, LogFiles, Application},
        {"idle hours", 8, 8, 0, draw_idle_hours, {1, 2, 3, 3, 3}, Memory, KeyValue},
        {"large backlog", 8, 8, 0, draw_large_backlog, {2, 3}, Memory},
    };
    return kProfiles;
}

std::span<const SwarmProfile> aiming_profiles() {
    using enum StorageKind;
    static const SwarmProfile kProfiles[] = {
        {"ambush", 320, 140, 12, draw_ambush, {3, 3, 3, 5}, Memory},
        {"ambush in snapshots", 150, 150, 0, draw_ambush_in_snapshots, {3}, Memory},
        {"created again", 80, 80, 0, draw_created_again, {3}, LogFiles, SwarmTarget::Application},
        {"ambush in files", 30, 150, 0, draw_ambush, {3}, LogFiles},
        {"leaders of minorities", 390, 400, 0, draw_leaders_of_minorities, {3, 5, 5, 5}, Memory},
        {"leaders of minorities in files", 30, 80, 0, draw_leaders_of_minorities, {3}, LogFiles},
    };
    return kProfiles;
}

static const SwarmProfile& by_weight(std::span<const SwarmProfile> profiles, uint64_t place,
                                     SwarmTarget target) {
    const SwarmProfile* profile = profiles.data();
    const auto weight =
        target <= SwarmTarget::Library ? &SwarmProfile::library_weight : &SwarmProfile::weight;
    for (; place >= profile->*weight; ++profile) place -= profile->*weight;
    return profile->needs <= target ? *profile : profiles.front();
}

const SwarmProfile& draw_profile(Draws& draws, SwarmTarget target) {
    static const SwarmProfile kAbsence{"long absence",     0, 0, 0, draw_long_absence, {3, 3, 3, 5},
                                       StorageKind::Memory};
    if (target <= SwarmTarget::Library && draws.happens("long_absence", 10)) return kAbsence;
    if (draws.happens("aims", target == SwarmTarget::HiddenLog ? 40 : 15)) {
        return by_weight(aiming_profiles(), draws.between("aim", {0, 999}), target);
    }
    return by_weight(swarm_profiles(), draws.between("profile", {0, 999}), target);
}

}  // namespace wavetank
