// `files serve`: the usual server, with a chunk service beside it. So `files cluster start` starts
// all that is needed.
#include <fmt/format.h>

#include "tools/applications/files/chunks/chunk_guard.h"
#include "tools/applications/files/chunks/chunk_service.h"
#include "tools/applications/files/chunks/chunk_store.h"
#include "tools/applications/files/commands.h"

namespace wavetank {
namespace {

// The certificate with which the service reads and changes the catalogue.
constexpr const char* kCertificate = "files";

// The address to listen at; its port may be zero.
Result<Address> listen_address(const Arguments& given, const std::string& host) {
    if (option::kChunksListen.in(given))
        return parse_listen_address(option::kChunksListen.text(given), 0);
    if (!option::kListen.in(given)) return Address{host, 0};
    Result<Address> address = parse_listen_address(option::kListen.text(given), 0);
    if (address.ok()) address.value().port = 0;
    return address;
}

Result<Beside> start(const Arguments& given, const Deployment& cluster, const OperatorLog& log) {
    const auto id = read_number("--id", option::kId.text(given));
    if (!id.ok()) return id.error();
    const ServerId server(static_cast<uint32_t>(id.value()));
    const auto as_client = load_client_credentials(cluster, kCertificate);
    if (!as_client.ok()) return as_client.error();
    auto credentials = load_server_credentials(cluster, server);
    if (!credentials.ok()) return credentials.error();
    const std::string& host = cluster.find(server)->host;
    const Result<Address> address = listen_address(given, host);
    if (!address.ok()) return address.error();
    if (!credentials.value() && !option::kInsecure.in(given) &&
        !is_loopback(address.value().host)) {
        return Error{
            fmt::format("chunks would be offered at {} without encryption; give --tls "
                        "DIR, or --insecure if that is what you want",
                        address.value().host)};
    }
    const std::string folder = option::kDir.text(given) + "/chunks";
    if (auto error = check_version_of_chunks(folder)) return *std::move(error);
    if (auto error = sync_chunks(folder)) return *std::move(error);
    const Result<Listener> listener = Listener::open(address.value());
    if (!listener.ok()) return listener.error();
    const std::string reached_at = to_string(Address{host, listener.value().port()});
    log("chunks are offered at " + reached_at);
    const auto guard = std::make_shared<ChunkGuard>();
    const std::shared_ptr<void> service = start_chunk_service(
        {.server = server,
         .folder = folder,
         .listener = listener.value(),
         .address = reached_at,
         .cluster = client_setup({cluster, as_client.value()}, [](const std::string&) {}),
         .credentials = std::move(credentials.value()),
         .log = log,
         .guard = guard});
    return Beside{.running = service,
                  .guard = [guard](const MembersChange& change) { return guard->decide(change); },
                  .users = listener.value().users()};
}

Result<int> run_serve(const Program& program, const Arguments& given) {
    Arguments usual = given;
    usual.options.erase(option::kChunksListen.name);
    return serve_with_guard(program, usual, [&](const Deployment& cluster, const OperatorLog& log) {
        return start(given, cluster, log);
    });
}

}  // namespace

constexpr CommandRow kServeFilesRows[] = {
    row::like(kServeCommand), row::text(R"(
Chunks:
  Each server also stores chunks of files, in the folder `chunks` of --dir.
)"),
    row::option(option::kChunksListen, "ADDRESS[:PORT]",
                "where it offers them. The default is the host of the server and any free port; "
                "the catalogue tells clients the port"),
    row::text(R"(  With TLS, DIR needs the certificate files.pem and files.key of a client with
  the rights read and write.
)")};
constexpr CommandTable kServeFilesCommand{
    .name = "serve", .summary = nullptr, .rows = kServeFilesRows, .run = run_serve};

}  // namespace wavetank
