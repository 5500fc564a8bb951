// A thread watches for the signal.
#include "tools/wavetank/base/end_by_signal.h"

#include <chrono>
#include <cstdlib>
#include <filesystem>

#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

EndBySignal::EndBySignal(std::ostream& err, const std::string& folder, const std::string& advice)
    : watcher_([this, &err, folder, advice](const std::stop_token& done) {
          while (signals_.caught() == 0) {
              if (done.stop_requested()) return;
              std::this_thread::sleep_for(std::chrono::milliseconds(20));
          }
          err << "\ninterrupted; " << advice << "\n" << std::flush;
          // Child processes may add files meanwhile.
          std::error_code failure;
          for (int i = 0; i < 100 && std::filesystem::exists(folder, failure); ++i) {
              std::filesystem::remove_all(folder, failure);
          }
          std::_Exit(kExitSignal + signals_.caught());
      }) {}

}  // namespace wavetank
