// The calls of a ServerHost as frames (host_channel.h). Both sides are the same program, so the
// format has no version.
//
//   request     u8 HostCall, then the arguments
//   reply       u8 1 and the result, or u8 0 and the error's message
//   heartbeat   an empty frame from the operator; it has no reply
//
// A number is a u64, a text is `bytes` (core/base/bytes.h), a list is its size and its elements,
// and a struct is its fields.
#pragma once

#include <type_traits>

#include "core/base/bytes.h"
#include "tools/cluster/server_host.h"

namespace wavetank {

// The line with which the agent begins. Frames follow it.
inline constexpr const char* kAgentLine = "wavetank: agent";
inline constexpr Duration kHostHeartbeat = seconds(1);
// After this time without a frame, the agent takes the connection for lost.
inline constexpr Duration kHostSilenceMax = seconds(10);

enum class HostCall : uint8_t {
    Begin,  // the first one, with AgentSetup; its result is AgentWelcome
    Look,
    Start,
    Signal,
    List,
    Read,
    Write,
    Remove,
    FreeBytes,
    CheckPort,
    TellRelay,
};

struct AgentSetup {
    std::string folder;      // of the cluster; may be relative to the home folder
    bool temporary = false;  // the folder is removed when the connection ends
};
struct AgentWelcome {
    HostPaths paths;
    std::string address;  // at which the host has accepted the connection; may be empty
};
WAVETANK_FIELDS(AgentSetup, folder, temporary);
WAVETANK_FIELDS(AgentWelcome, paths, address);
WAVETANK_FIELDS(KeptProcess, pid_file, log, mark);
WAVETANK_FIELDS(ProcessState, id, gone, paused, cpu, memory_peak_bytes);

template <class T>
void put_host_value(Encoder& out, const T& value) {
    if constexpr (std::is_integral_v<T>) {
        out.u64(static_cast<uint64_t>(value));
    } else if constexpr (std::is_same_v<T, std::string>) {
        out.bytes(value);
    } else if constexpr (std::is_same_v<T, Duration>) {
        put_host_value(out, value.nanos);
    } else if constexpr (std::is_same_v<T, Address>) {
        out.bytes(value.host).u64(value.port);
    } else if constexpr (std::is_same_v<T, Cuts>) {
        out.bytes(to_string(value));
    } else if constexpr (requires { value.size(); }) {
        out.u64(value.size());
        for (const auto& each : value) put_host_value(out, each);
    } else {
        list_fields([&](const char*, auto field) { put_host_value(out, value.*field); }, value);
    }
}

// The result means nothing unless `in` is ok afterwards.
template <class T>
T take_host_value(Decoder& in) {
    T value{};
    if constexpr (std::is_integral_v<T>) {
        value = static_cast<T>(in.u64());
    } else if constexpr (std::is_same_v<T, std::string>) {
        value = in.bytes();
    } else if constexpr (std::is_same_v<T, Duration>) {
        value.nanos = take_host_value<int64_t>(in);
    } else if constexpr (std::is_same_v<T, Address>) {
        value = {take_host_value<std::string>(in), take_host_value<uint16_t>(in)};
    } else if constexpr (std::is_same_v<T, Cuts>) {
        if (const Result<Cuts> cuts = parse_cuts(in.bytes()); cuts.ok()) value = cuts.value();
    } else if constexpr (requires { value.size(); }) {
        for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
            value.push_back(take_host_value<typename T::value_type>(in));
        }
    } else {
        list_fields(
            [&]<class Field>(const char*, Field T::*field) {
                value.*field = take_host_value<Field>(in);
            },
            value);
    }
    return value;
}

}  // namespace wavetank
