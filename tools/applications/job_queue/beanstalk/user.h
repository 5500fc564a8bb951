// Gives up the rights of root.
#pragma once

#include <optional>
#include <string>

#include "core/base/result.h"

namespace wavetank::beanstalk {

// The process continues as this user, with the user's groups. After an error it must end.
[[nodiscard]] std::optional<Error> become_user(const std::string& name);

}  // namespace wavetank::beanstalk
