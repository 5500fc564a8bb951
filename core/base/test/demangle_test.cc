#include "core/base/demangle.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

TEST(Demangle, KnowsCppAndBothSchemesOfRust) {
    EXPECT_EQ(short_name("_ZN4Raft6appendERKSt6vectorIiSaIiEE"), "Raft::append");
    EXPECT_EQ(short_name("_ZN4raft3log6append17h0123456789abcdefE"), "raft::log::append");
    EXPECT_EQ(short_name("_RNvNtCs1a2B3_4raft3log6append"), "raft::log::append");
    EXPECT_EQ(short_name("wavetank_wake"), "wavetank_wake");
}

TEST(Demangle, ReadsASymbolThatIsCutOff) {
    EXPECT_EQ(short_name("_ZN4Raft6appendERKSt6vec"), "Raft::append");
    EXPECT_EQ(short_name("_ZN4Raft99999999999999999999999app"), "Raft::app");
    EXPECT_EQ(short_name("_RNvCs12"), "_RNvCs12");
}

TEST(Demangle, ChangesOnlyTheSymbolsOfAText) {
    EXPECT_EQ(demangled("in _ZN4Raft4tickEv (offset 0x4f)\n"), "in Raft::tick (offset 0x4f)\n");
}

}  // namespace
}  // namespace wavetank
