// A libFuzzer target for the file of a backup. The input is read as a file. Random bytes never pass
// the checks of a part, so the input is also cut into parts, which get the right checks.
#include <fstream>

#include "core/backup/backup_file.h"
#include "core/base/check.h"
#include "core/process/temporary_folder.h"

namespace wavetank {
namespace {

void try_as_file(const std::string& path, std::string_view bytes) {
    std::ofstream(path, std::ios::binary) << bytes;
    const Result<Backup> backup = read_backup(path);
    if (backup.ok()) CHECK(is_backup_file(path));
}

// Each part begins with two bytes: the first chooses its name, and the second is its size.
void try_as_parts(const std::string& path, std::string_view bytes) {
    constexpr const char* kNames[] = {"/state", "/about", "chunk", ""};
    const Result<std::unique_ptr<BackupWriter>> writer = BackupWriter::open(path);
    CHECK(writer.ok());
    std::string_view state;
    while (bytes.size() >= 2) {
        const auto name = static_cast<uint8_t>(bytes[0]) % 4;
        const std::string_view content = bytes.substr(2, static_cast<uint8_t>(bytes[1]));
        CHECK(!writer.value()->add(kNames[name], content));
        if (name == 0) state = content;
        bytes.remove_prefix(2 + content.size());
    }
    const Result<Backup> backup = read_backup(path + ".part");
    if (backup.ok()) CHECK(backup.value().state.data == state);
}

}  // namespace
}  // namespace wavetank

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    static const auto folder = wavetank::TemporaryFolder::make("fuzz");
    CHECK(folder.ok());
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    wavetank::try_as_file(folder.value().path_of("file"), bytes);
    wavetank::try_as_parts(folder.value().path_of("parts"), bytes);
    return 0;
}
