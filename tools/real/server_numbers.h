// A run numbers its servers from 1, and the file of a real cluster may give them any ids. This
// translates between the two, in the order of the ids.
#pragma once

#include <vector>

#include "core/env/administration.h"
#include "core/env/client_messages.h"

namespace wavetank {

class ServerNumbers {
 public:
    explicit ServerNumbers(std::vector<ServerId> ids);

    bool are_the_ids() const { return ids_.back().value() == ids_.size(); }
    const std::vector<ServerId>& ids() const { return ids_; }
    // Both return zero for a server that the cluster does not have.
    ServerId id_of(ServerId number) const;
    ServerId number_of(ServerId id) const;

    // Members that the cluster's file does not have are left out.
    ServerStatus with_numbers(ServerStatus status) const;
    ClientRequest with_ids(ClientRequest request) const;

 private:
    std::vector<ServerId> ids_;
};

}  // namespace wavetank
