// The special members of Setup.
#include "sim/setup/setup.h"

namespace wavetank {

Setup::Setup() = default;
Setup::Setup(const Setup& other) = default;
Setup::Setup(Setup&& other) noexcept = default;
Setup& Setup::operator=(const Setup& other) = default;
Setup& Setup::operator=(Setup&& other) noexcept = default;
Setup::~Setup() = default;

}  // namespace wavetank
