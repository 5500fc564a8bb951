// A libFuzzer target for the forms in which a text file may be saved: gzip, UTF-16, UTF-32 and the
// line ends. The reader must refuse the bytes, or make plain text of them.
#include "core/base/check.h"
#include "core/text/characters.h"
#include "core/text/text_file.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    std::string text(reinterpret_cast<const char*>(data), size);
    const auto problem = wavetank::make_plain(text, {.name = "a text", .bytes_max = 1 << 20});
    if (problem) return 0;
    CHECK(!text.contains('\0'));
    CHECK(!text.contains('\r'));
    if (const auto found = wavetank::find_misleading(text)) {
        CHECK(found->offset + found->size <= text.size());
    }
    return 0;
}
