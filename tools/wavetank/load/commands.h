// The commands of this folder: a real cluster under load, measured or judged.
#pragma once
#include "tools/wavetank/base/command_table.h"

namespace wavetank {

extern const CommandTable kRunOrRealCommand;  // kRunCommand, and with --real on real servers
extern const CommandTable kTortureCommand;    // load and faults, with a check at the end
extern const CommandTable kBenchCommand;      // measures throughput over real TCP and real disks
extern const CommandTable
    kCalibrateCommand;  // measures the times of this machine for the simulator

// Of each load of a calibration.
inline constexpr Duration kCalibrationTime = seconds(1);

}  // namespace wavetank
