// A program claims a store for its application before it uses the data.
#pragma once

#include <optional>

#include "core/application/machine.h"
#include "core/backup/origin.h"
#include "core/base/result.h"
#include "core/storage/store.h"

namespace wavetank {

// An error if the store holds the data of another application. If the store has a name or an
// origin, that decides. Otherwise the data is foreign if it has only commands that `machine` does
// not know. Changes nothing. `machine` is in its first state.
std::optional<Error> refuse_foreign_data(Store& store, const Recovered& data, Machine& machine);

// Gives the store the chosen name and the origin, unless it has them. Requires that the
// snapshot, if there is one, could be loaded.
std::optional<Error> claim(Store& store, const Machine& machine);
// Adds to Origin::starts of a claimed store, and returns its origin.
Result<Origin> note_start(Store& store, uint64_t drawn);

}  // namespace wavetank
