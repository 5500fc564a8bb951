// Gives stopped servers on this machine the data of a new cluster, as an operator
// would. The cluster gets the next number. Servers without data must then be started as
// joining ones.
#pragma once

#include <optional>
#include <vector>

#include "core/application/machine.h"
#include "core/backup/saved_state.h"
#include "tools/cluster/local_cluster.h"

namespace wavetank {

// For all servers but the spares.
std::optional<Error> restore_all(LocalCluster& cluster, MakeMachine machine,
                                 const SavedState& backup);

// Only the survivor keeps its data. Returns the state that this had before the recovery.
Result<SavedState> recover_one(LocalCluster& cluster, MakeMachine machine, ServerId survivor);

// The first state of each server that has data.
Result<std::vector<SavedState>> first_states(const LocalCluster& cluster, MakeMachine machine);

}  // namespace wavetank
