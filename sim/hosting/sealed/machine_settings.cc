#include "sim/hosting/sealed/machine_settings.h"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <ctime>

namespace wavetank {
namespace {

constexpr std::string_view kMemorySetting = "WAVETANK_MEMORY_MIB=";
constexpr std::string_view kDiskSetting = "WAVETANK_DISK_MIB=";
constexpr std::string_view kDateSetting = "WAVETANK_DATE=";
constexpr uint64_t kSettingMibMax = 1 << 20;
constexpr const char* kDateFormat = "%Y-%m-%dT%H:%M:%SZ";
// The years 2000 to 2099. Clock faults and the longest run then stay within 63 bits of nanoseconds.
constexpr time_t kFirstDate = 946'684'800;
constexpr time_t kEndOfDates = 4'102'444'800;

Result<bool> read_mib(std::string_view word, uint64_t* mib) {
    const std::string_view text = word.substr(word.find('=') + 1);
    uint64_t value = 0;
    if (std::from_chars(text.begin(), text.end(), value).ptr != text.end() || value == 0 ||
        value > kSettingMibMax)
        return Error{fmt::format("'{}': give a number from 1 to {}", word, kSettingMibMax)};
    *mib = value;
    return true;
}

// The C library also accepts February 31, so the date is printed again.
std::optional<Duration> date_in(std::string word) {
    if (!word.ends_with('Z')) word += "T00:00:00Z";
    tm parts{};
    if (::strptime(word.c_str() + kDateSetting.size(), kDateFormat, &parts) == nullptr) return {};
    const time_t time = ::timegm(&parts);
    if (word_of_date(time) != word) return {};
    return seconds(time);
}

}  // namespace

Result<bool> MachineSettings::read(std::string_view word) {
    if (word.starts_with(kMemorySetting)) return read_mib(word, &memory_mib_max);
    if (word.starts_with(kDiskSetting)) return read_mib(word, &disk_mib_max);
    if (!word.starts_with(kDateSetting)) return false;
    date = date_in(std::string(word));
    if (date) return true;
    return Error{fmt::format(
        "'{}': give a date of the years 2000 to 2099, as in 2030-01-31 or 2030-01-31T12:00:00Z",
        word)};
}

std::string MachineSettings::words_of_memory_limit() const {
    return fmt::format(
        "uses more memory than its limit of {} MiB; if it needs more, begin its command with {}{}",
        memory_mib_max, kMemorySetting, memory_mib_max * 2);
}

std::string MachineSettings::words_of_disk_limit() const {
    return fmt::format(
        "has more on its disk than its limit of {} MiB; if it needs more, begin its command with "
        "{}{}",
        disk_mib_max, kDiskSetting, disk_mib_max * 2);
}

std::optional<std::string> word_of_date(int64_t date) {
    const time_t time = date;
    if (time < kFirstDate || time >= kEndOfDates) return std::nullopt;
    tm parts{};
    std::array<char, 32> text{};
    std::strftime(text.data(), text.size(), kDateFormat, ::gmtime_r(&time, &parts));
    return std::string(kDateSetting) + text.data();
}

}  // namespace wavetank
