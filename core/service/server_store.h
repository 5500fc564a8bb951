// Opens the data directory of one server, for every command that changes it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "core/config/deployment.h"
#include "core/storage/store.h"
#include "core/storage/store_start.h"
#include "core/tcp/operator_log.h"

namespace wavetank {

struct StoreRequest {
    using Start = StoreStart;
    std::string data;
    ServerId server;
    Start start = Start::Again;
    uint64_t payload_bytes_max = 0;  // see Store::limit_recovered_bytes
};

struct OpenedStore {
    std::unique_ptr<Store> store;  // holds the lock of the directory
    Recovered recovered;
};

// Verifies the data, and converts that of earlier releases.
Result<OpenedStore> open_store(const StoreRequest& request, const Deployment& deployment,
                               const OperatorLog& log);

}  // namespace wavetank
