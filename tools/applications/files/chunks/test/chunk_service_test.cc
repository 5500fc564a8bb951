// Strangers at the port of the chunks.
#include "tools/applications/files/chunks/chunk_service.h"

#include <gtest/gtest.h>

#include <deque>
#include <filesystem>

#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/chunks/remote_chunks.h"

namespace wavetank {
namespace {

TEST(ChunkService, SilentConnectionsDoNotLockOutClients) {
    const std::string folder = testing::TempDir() + "/chunk_service_test";
    std::filesystem::remove_all(folder);
    const auto log = [](const std::string&) {};
    const Listener listener = Listener::open({"127.0.0.1", 0}).value();
    const std::string address = "127.0.0.1:" + std::to_string(listener.port());
    // Nobody answers for the catalogue. It is not needed to store a chunk.
    const auto service =
        start_chunk_service({.server = ServerId(1),
                             .folder = folder,
                             .listener = listener,
                             .address = address,
                             .cluster = {.servers = {{ServerId(1), {"127.0.0.1", 1}}}, .log = log},
                             .log = log});

    asio::io_context io;
    std::deque<tcp::socket> silent;
    for (int i = 0; i < 100; ++i) {
        silent.emplace_back(io).connect({asio::ip::address_v4::loopback(), listener.port()});
    }
    const auto loop = ClientLoop::make({.log = log});
    loop->add([&](ClientLoop::Lane& lane) {
        const auto remote = RemoteChunks::connect(*loop, lane, address, nullptr);
        ASSERT_TRUE(remote.ok()) << remote.error().message;
        const Result<bool> stored = remote.value()->put(name_of_chunk("abc"), "abc");
        EXPECT_TRUE(stored.ok()) << stored.error().message;
    });
    loop->run();
    std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace wavetank
