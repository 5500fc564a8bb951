// Boost.Asio as used here: callbacks, and one io_context that belongs to one thread. Version 1.74
// uses std::exchange without including <utility>, so that must come first. Asio adds two seconds to
// the compilation of a file, so only files that use sockets should include this.
#pragma once

#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

namespace wavetank {

namespace asio = boost::asio;
using asio::ip::tcp;

}  // namespace wavetank
