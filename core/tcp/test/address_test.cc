// Addresses in the forms that people write.
#include "core/tcp/sockets/address.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

TEST(Address, ReadsWhatItPrints) {
    for (const char* text :
         {"127.0.0.1:7001", "[::1]:65535", "db3.example.org:1", "[fe80::1%eth0]:7"}) {
        const Result<Address> address = parse_address(text);
        ASSERT_TRUE(address.ok()) << text;
        EXPECT_EQ(to_string(address.value()), text);
    }
}

TEST(Address, RefusesWhatIsNone) {
    for (const char* text : {"", "host", ":7", "host:", "host:65536", "host:-1", "host:7x", "::1:7",
                             "[::1:7", "[]:7", "[a:1]:7", "http://a:7", " a:7"}) {
        const Result<Address> address = parse_address(text);
        ASSERT_FALSE(address.ok()) << text;
        EXPECT_NE(address.error().message.find("write host:port"), std::string::npos);
    }
}

TEST(Address, WhereToListenMayLackThePort) {
    const auto read = [](const char* text) {
        const Result<Address> address = parse_listen_address(text, 7001);
        return address.ok() ? to_string(address.value()) : "refused";
    };
    EXPECT_EQ(read("0.0.0.0"), "0.0.0.0:7001");
    EXPECT_EQ(read("10.0.0.5:9"), "10.0.0.5:9");
    EXPECT_EQ(read("::"), "[::]:7001");
    EXPECT_EQ(read("[::1]"), "[::1]:7001");
    EXPECT_EQ(read("[::1]:9"), "[::1]:9");
    EXPECT_EQ(read("db3.example.org"), "db3.example.org:7001");
    for (const char* wrong : {"", ":9", "host:", "[::1", "[]", "host:9x", "a:1:2", "::1]"}) {
        EXPECT_EQ(read(wrong), "refused") << wrong;
    }
}

TEST(Address, AllAddressesAreReachedAtTheLoopback) {
    EXPECT_EQ(to_string(address_from_here({"0.0.0.0", 1})), "127.0.0.1:1");
    EXPECT_EQ(to_string(address_from_here({"::", 1})), "[::1]:1");
    EXPECT_EQ(to_string(address_from_here({"10.0.0.5", 1})), "10.0.0.5:1");
    EXPECT_EQ(to_string(address_from_here({"db3", 1})), "db3:1");
}

TEST(Address, AMappedAddressIsPrintedAsIpv4) {
    EXPECT_EQ(to_string(Address{"::ffff:10.0.0.5", 1}), "10.0.0.5:1");
}

TEST(Address, KnowsTheLoopback) {
    EXPECT_TRUE(is_loopback("::ffff:127.0.0.1"));
    EXPECT_TRUE(is_loopback("127.0.0.1"));
    EXPECT_TRUE(is_loopback("127.9.9.9"));
    EXPECT_TRUE(is_loopback("::1"));
    EXPECT_TRUE(is_loopback("localhost"));
    EXPECT_FALSE(is_loopback("0.0.0.0"));
    EXPECT_FALSE(is_loopback("192.0.2.1"));
    EXPECT_FALSE(is_loopback("example.org"));
}

TEST(Address, AHostHasNoControlCharacters) {
    for (const char c : {'\0', '\t', '\n', '\x1b', '\x7f'}) {
        EXPECT_FALSE(parse_address(std::string("a") + c + "b:7").ok());
        EXPECT_FALSE(parse_listen_address(std::string("::1%") + c, 7).ok());
    }
}

}  // namespace
}  // namespace wavetank
