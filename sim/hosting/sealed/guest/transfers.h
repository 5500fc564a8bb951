// The calls that read or write bytes, in one form. The hints of the host answer many of them.
#pragma once

#include <sys/uio.h>

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {

struct ByteTransfer {
    // read, write, pread64, pwrite64, recvfrom or sendto. Its second argument is the program's only
    // buffer if `parts` is null, and its third is the size of all parts.
    TrappedCall call;
    bool writes;
    const iovec* parts;
    unsigned* sent_bytes;  // where sendmmsg reports them

    // Between these bytes and the beginning of the parts.
    void gather(char* to) const;
    void scatter(const char* from, long count) const;
};

// False if the call is none of these.
bool as_transfer(const TrappedCall& call, ByteTransfer& transfer);
// False if the host must carry it out.
bool answer_from_hint(const ByteTransfer& transfer, long& result);

// Null if it is too high to have one.
Hint* hint_for(int descriptor);

}  // namespace wavetank::sealed
