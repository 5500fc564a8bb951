// The node of one library. build.sh defines these, so the adapter is the same for all nodes.
#pragma once

extern "C" {
#pragma GCC visibility push(hidden)
extern const char* const maelstrom_node;        // its command, for a shell
extern const char* const maelstrom_node_time;   // the path of the library of node_time.c
extern const char* const maelstrom_first_node;  // "n0" or "n1"; empty: a trial decides
#pragma GCC visibility pop
}
