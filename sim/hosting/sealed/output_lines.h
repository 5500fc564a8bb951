// Cuts the standard output and error of a process into lines.
#pragma once

#include <string>
#include <string_view>

#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank::sealed {

class OutputLines {
 public:
    explicit OutputLines(ProcessHost& host) : host_(host) {}

    void add(std::string_view bytes, bool is_error, Instant at) {
        std::string& begun = begun_[is_error ? 1 : 0];
        for (std::size_t end = 0; (end = bytes.find('\n')) != bytes.npos;
             bytes.remove_prefix(end + 1)) {
            host_.on_line(begun.append(bytes.substr(0, end)), is_error, at);
            begun.clear();
        }
        begun.append(bytes);
    }
    // Reports what lacks its newline.
    void finish() {
        for (const bool is_error : {false, true}) {
            if (!begun_[is_error ? 1 : 0].empty()) add("\n", is_error, host_.now());
        }
    }

 private:
    ProcessHost& host_;
    std::string begun_[2];
};

}  // namespace wavetank::sealed
