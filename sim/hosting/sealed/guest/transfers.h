// The calls that read or write bytes, in one form. The hints of the host answer many of them.
#pragma once

#include <sys/socket.h>
#include <sys/uio.h>

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {

struct ByteTransfer {
    // read, write, pread64, pwrite64, recvfrom, sendto, recvmsg, sendmsg or io_submit. Its first
    // argument is the descriptor, its second the program's only buffer if `parts` is null, and its
    // third the size of all parts. Those of io_submit go on with the context and the request.
    TrappedCall call;
    bool writes;
    const iovec* parts;
    msghdr* message;  // exactly for recvmsg and sendmsg

    // Between these bytes and the beginning of the parts.
    void gather(char* to) const;
    void scatter(const char* from, long count) const;
};

// sendmmsg, recvmmsg and io_submit are batches of transfers. Other calls have the size one.
long size_of_batch(const TrappedCall& call);
// The call for one item of a batch; otherwise the call itself.
TrappedCall item_of_batch(const TrappedCall& call, long item);
// False if the call is no batch.
bool store_result_in_batch(const TrappedCall& call, long item, long result);

// False if the call is none of these. Requires that it is no batch, but may be an item.
bool as_transfer(const TrappedCall& call, ByteTransfer& transfer);
// False if the host must carry it out.
bool answer_from_hint(const ByteTransfer& transfer, long& result);

// Null if it is too high to have one.
Hint* hint_for(int descriptor);

}  // namespace wavetank::sealed
