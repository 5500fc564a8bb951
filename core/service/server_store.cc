// Chooses the kind of storage, and what it may find in the directory.
#include "core/service/server_store.h"

#include <fmt/format.h>

#include <filesystem>

#include "core/process/durable_file.h"
#include "core/process/ownership.h"
#include "core/process/private_files.h"
#include "core/server/version_1_state.h"
#include "core/storage/log_file_storage.h"
#include "core/tcp/filling_directory.h"

namespace wavetank {
namespace {

template <class Storage>
Result<OpenedStore> recover(Result<std::unique_ptr<Storage>> storage, const StoreRequest& request) {
    if (!storage.ok()) return storage.error();
    storage.value()->limit_recovered_bytes(request.payload_bytes_max);
    Result<Recovered> recovered = storage.value()->recover();
    if (!recovered.ok()) return recovered.error();
    return OpenedStore{std::move(storage.value()), std::move(recovered.value())};
}

Result<OpenedStore> open_storage(const StoreRequest& request, const Deployment& deployment,
                                 const OperatorLog& log) {
    SqliteStorage::Setup setup{.directory = request.data,
                               .cluster = deployment.cluster,
                               .server = request.server,
                               .configuration = deployment.configuration(),
                               .vfs = "",
                               .page_bytes = deployment.page_bytes};
    setup.conversion = {.snapshot =
                            [&deployment](std::string_view data) {
                                return convert_snapshot_of_version_1(data, deployment.sessions);
                            },
                        .notice = log,
                        .options = encode_session_limits(limits_of_version_1(deployment.sessions))};
    setup = setup_for(request.start, std::move(setup));
    if (request.start == StoreStart::Create) {
        setup.advice = "leave out --create, which is for the very first start";
    } else if (request.start == StoreStart::Again) {
        setup.advice = fmt::format(
            "give --create if the cluster is new and this is the server's very first start; if its "
            "disk was lost, `wavetank client ... member remove {0}`, start it with --join, "
            "`wavetank client ... member add {0}`",
            request.server.value());
    }
    if (request.start != StoreRequest::Start::Again) {
        if (auto error = create_durable_folders(request.data)) return *std::move(error);
    }
    if (deployment.log_files) setup.log_bytes = LogFileStorage::kCheckpointBytes;
    const LogFileStorage::Setup storage{
        .database = setup, .directory = std::make_shared<FillingDirectory>(request.data)};
    Result<OpenedStore> opened = deployment.log_files
                                     ? recover(LogFileStorage::open(storage), request)
                                     : recover(LogFileStorage::open_database(storage), request);
    if (!opened.ok()) return opened;
    make_data_private(request.data);
    // Cleaning jobs remove empty files. SQLite takes a file of one byte for an empty one.
    std::error_code ignored;
    std::filesystem::resize_file(request.data + "/raft.lock", 1, ignored);
    const auto error = check_options_of_version_1({request.data + "/raft.db", ""},
                                                  opened.value().recovered, setup.conversion);
    if (error) return *error;
    return opened;
}

}  // namespace

// The storage takes every error of a file for one of the disk.
Result<OpenedStore> open_store(const StoreRequest& request, const Deployment& deployment,
                               const OperatorLog& log) {
    Result<OpenedStore> opened = open_storage(request, deployment, log);
    if (opened.ok()) return opened;
    return refuse_without_permission(request.data).value_or(opened.error());
}

}  // namespace wavetank
