// What a server remembers in its data directory about joining:
//
//   joined-servers     the addresses that other servers have reported: a line with the cluster's
//                      number, then lines "ID ADDRESS ADDRESS_IN_FILE", with "-" for none. From
//                      version 2 on, a line "version N" comes first; release 0.2.0 could not read
//                      it
//   cluster.textproto  of a server that was started with find:NAME: its copy of the cluster's file
//   joining            exists until such a server has become a voter; see JoinStage
//
// Each file is replaced as a whole, and is durable afterwards.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/base/result.h"
#include "core/config/deployment.h"
#include "core/tcp/roster/roster.h"

namespace wavetank {

enum class JoinStage : uint8_t {
    Admitted,  // it has not asked yet to become a voter
    Asked,
    Over,  // it never asks again, so a removal lasts
};

class RosterFiles {
 public:
    using Joined = std::map<ServerId, Roster::Joined>;
    explicit RosterFiles(std::string folder) : folder_(std::move(folder)) {}

    bool has_database() const;
    // Empty if there is no file, or if it is of another cluster.
    Result<Joined> joined(uint64_t cluster) const;
    std::optional<Error> save(uint64_t cluster, const Joined& joined) const;

    std::string copy_path() const { return folder_ + "/cluster.textproto"; }
    std::optional<Error> save_copy(const Deployment& deployment) const;

    JoinStage stage() const;
    std::optional<Error> save(JoinStage stage) const;

 private:
    std::string folder_;
};

}  // namespace wavetank
