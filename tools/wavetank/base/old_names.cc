// An entry is never removed: users' scripts rely on it.
#include "tools/wavetank/base/old_names.h"

#include "tools/wavetank/base/option_names.h"

namespace wavetank {
namespace {

constexpr OldName kOldNames[] = {
    {"backup", "as", &option::kAsClient},
    {"bench", "data", &option::kDir},
    {"bench", "out", &option::kResults},
    {"bench", kOldWarmup.name, &option::kWarmupDuration},
    {"calibrate", "data", &option::kDir},
    {"calibrate", "out", &option::kTo},
    {"client", "as", &option::kRole},
    {"cluster", "data", &option::kHostDir},
    {"diff", "to", &option::kHtml},
    {"explain", "as", &option::kFormat},
    {"hunt", "dir", &option::kOut},
    {"hunt", "for", &option::kDuration},
    {"measure", "bytes", &option::kPayload},        // of the job queue
    {"measure", "clients", &option::kConcurrency},  // of the job queue and the chat
    {"recover", "data", &option::kDir},
    {"replay", "page", &option::kHtml},
    {"replay", "record", &option::kCompare},
    {"restore", "data", &option::kDir},
    {"run", "for", &option::kDuration},
    {"serve", "data", &option::kDir},
    {"shrink", "for", &option::kDuration},
    {"talk", "wait", &option::kTimeout},
    {"test", "for", &option::kDuration},
    {"torture", "lanes", &option::kConcurrency},
    {"torture", "minutes", &option::kDuration, "m"},
    {"torture", "seconds", &option::kDuration},
};

}  // namespace

std::span<const OldName> old_names() {
    return kOldNames;
}

}  // namespace wavetank
