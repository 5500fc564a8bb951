// Takes the place of this layer where the guest cannot run. It is written for x86-64.
#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank {

std::optional<Error> missing_for_sealed_processes() {
    return Error{"executables need a processor of the kind x86-64"};
}

Result<std::unique_ptr<SealedProcess>> SealedProcess::start(ProcessHost&, RealFiles&,
                                                            const ProcessSetup&) {
    return *missing_for_sealed_processes();
}

uint64_t digest_of_processor() {
    return 0;
}

}  // namespace wavetank
