// A libFuzzer target for the text of a history. The reader must refuse the text, or the checker
// must be able to check it.
#include "sim/histories/judge_history.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    std::string text(reinterpret_cast<const char*>(data), size);
    wavetank::TextKind kind = wavetank::kHistoryFile;
    kind.bytes_max = 1 << 20;
    if (wavetank::make_plain(text, kind)) return 0;
    (void)wavetank::judge_history(text, {.budget = {10'000, 1 << 24}});
    return 0;
}
