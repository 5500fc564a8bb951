// libFuzzer input is used in place of a server's database.
#include "core/storage/test/database_properties.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    static const wavetank::TestDirectory directory;
    wavetank::try_to_inspect(directory, {reinterpret_cast<const char*>(data), size});
    wavetank::try_as_database(directory, {reinterpret_cast<const char*>(data), size});
    return 0;
}
