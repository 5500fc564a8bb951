// Runs its arguments as a sealed process, for python_suite.py. It prints the process's lines, and
// then a line about its end, which begins with "unknown" if Wavetank would give that verdict.
#include <iostream>

#include "sim/hosting/sealed/test/node_for_tests.h"

int main(int count, char** words) {  // NOLINT(bugprone-exception-escape): it fails the test
    using namespace wavetank;
    NodeForTests node;
    const SealedProcess& process = node.start({.words = {words + 1, words + count},
                                               .environment = {"LANG=C.UTF-8"},
                                               .ends_with_first = true});
    node.run_for(seconds(3600));
    std::cout << node.errors << node.output;
    const SealedEnd end = process.end().value_or(SealedEnd{.deed = "still runs"});
    const bool is_own = end.kind == SealedEnd::Kind::Exit || end.kind == SealedEnd::Kind::Signal;
    std::cout << (is_own && end.refused.empty() ? "known: " : "unknown: ") << end.deed
              << (end.refused.empty() ? "" : ", after it asked for ") << end.refused << '\n';
}
