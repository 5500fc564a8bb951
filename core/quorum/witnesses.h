// Release 82b04be had witnesses: voters without the bytes of commands. It encoded them as a fourth
// list of a configuration. Its entries keep their bytes, because the digests of logs cover them. So
// decode_configuration accepts that list, and takes a witness as an ordinary member.
#pragma once

#include <string_view>
#include <vector>

#include "core/base/ids.h"

namespace wavetank {

// The fourth list; empty if there is none, or if the bytes are not a configuration.
std::vector<ServerId> decode_witnesses(std::string_view configuration);

}  // namespace wavetank
