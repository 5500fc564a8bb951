// The YAML texts of `stats`, `stats-tube`, `stats-job` and `list-tubes`, with the keys of
// beanstalkd 1.12 in its order. Each joins the cluster's answer to the query of the same name with
// the figures of this front end.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/applications/job_queue/beanstalk/front_end.h"

namespace wavetank::beanstalk {

// The number under this key in an answer of the cluster; zero if there is none.
uint64_t figure_in(std::string_view answer, std::string_view key);

// All tubes: first the default one, then the others by name.
std::vector<std::string> all_tubes(const FrontEnd& front, std::string_view answer);
std::string tube_list(const std::vector<std::string>& tubes);

std::string server_statistics(const FrontEnd& front, std::string_view answer, std::size_t tubes,
                              Instant now);
// `before` is a copy of the tube from before the cluster was asked; other clients may have acted
// since. Updates the counters of the tube in `front`.
std::string tube_statistics(FrontEnd& front, const std::string& tube, std::string_view answer,
                            const LocalTube& before, Instant now);
std::string job_statistics(const FrontEnd& front, std::string_view answer);

}  // namespace wavetank::beanstalk
