// A libFuzzer target for the file of a real cluster. An error must name the file, and be safe to
// print on a terminal. A server that joins stores a printed copy, which must read the same.
#include "core/base/check.h"
#include "core/base/text.h"
#include "core/config/deployment.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    const auto read =
        wavetank::parse_deployment({reinterpret_cast<const char*>(data), size}, "fuzz");
    if (read.ok()) {
        const std::string copy = wavetank::print_deployment(read.value());
        const auto again = wavetank::parse_deployment(copy, "copy");
        CHECK(again.ok());
        CHECK(wavetank::print_deployment(again.value()) == copy);
        return 0;
    }
    CHECK(read.error().message.starts_with("fuzz:"));
    CHECK(wavetank::printable(read.error().message) == read.error().message);
    return 0;
}
