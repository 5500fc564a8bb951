// The parts of Asio that are no templates, so that other files need not compile them
// (BOOST_ASIO_SEPARATE_COMPILATION).
#include "core/tcp/sockets/asio.h"

#include <sys/timerfd.h>

// For a timer that is already due, Asio asks the kernel for the absolute time of 1 ns. libfaketime
// shifts that time even on the monotonic clock, and then no timer of the event loop fires again.
// Without this flag Asio asks for 1 ns from now, which has the same effect and is not shifted.
#pragma push_macro("TFD_TIMER_ABSTIME")
#undef TFD_TIMER_ABSTIME
#define TFD_TIMER_ABSTIME 0
#include <boost/asio/impl/src.hpp>
#pragma pop_macro("TFD_TIMER_ABSTIME")
