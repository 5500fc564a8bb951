// The parts of Asio that are no templates, so that other files need not compile them
// (BOOST_ASIO_SEPARATE_COMPILATION).
#include "core/tcp/sockets/asio.h"

#include <boost/asio/impl/src.hpp>
