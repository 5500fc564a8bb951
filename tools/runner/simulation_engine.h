// The real engine: scenarios/ parses scenarios, and sim/ runs them.
#pragma once

#include <map>

#include "core/applications/key_value/kv.h"
#include "tools/runner/engine.h"

namespace wavetank {

class SimulationEngine : public Engine {
 public:
    // The servers run this application. `system`: see Setup.
    explicit SimulationEngine(MakeMachine machine = make_machine<KvMachine>,
                              SystemSetup system = {}, bool conformance = true)
        : machine_(machine),
          system_(std::move(system)),
          conformance_(conformance),
          examples_(machine()->examples()) {}
    SystemSetup system() const override { return system_; }
    bool conformance() const override { return conformance_; }
    // Chooses the servers of the scenario in this file, or of all others if `file` is empty.
    void use_system(const SystemSetup& system, const std::string& file) {
        (file.empty() ? system_ : systems_of_files_[file]) = system;
    }
    Result<std::vector<std::string>> find(const std::vector<std::string>& paths) const override;
    Result<Setup> parse(std::string_view text, const std::string& file) const override;
    std::string need_of(const Setup& setup) const override;
    std::string explain(const Setup& setup) const override;
    std::string print(const Setup& setup) const override;
    Setup draw(uint64_t seed) const override;
    std::vector<MatrixRow> matrix(const Setup& scenario) const override;
    std::string table(const std::vector<MatrixRow>& rows) const override;
    StoppedRun run(const Setup& setup, uint64_t seed, const RunOptions& options,
                   const StopAt& stop) const override;
    std::vector<Fact> story(const Setup& setup, uint64_t seed,
                            const Finding& finding) const override;

 private:
    Setup with_application(Setup setup, const SystemSetup& system) const;

    const MakeMachine machine_;
    SystemSetup system_;
    std::map<std::string, SystemSetup> systems_of_files_;
    const bool conformance_;
    const std::vector<std::string> examples_;  // what clients send, unless a scenario says it
};

}  // namespace wavetank
