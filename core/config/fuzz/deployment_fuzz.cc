// A libFuzzer target for the file of a real cluster. An error must name the file, and be safe to
// print on a terminal.
#include "core/base/check.h"
#include "core/base/text.h"
#include "core/config/deployment.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    const auto read =
        wavetank::parse_deployment({reinterpret_cast<const char*>(data), size}, "fuzz");
    if (read.ok()) return 0;
    CHECK(read.error().message.starts_with("fuzz:"));
    CHECK(wavetank::printable(read.error().message) == read.error().message);
    return 0;
}
