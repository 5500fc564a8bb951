// `wavetank_server`: only the commands of `wavetank` for real clusters. It contains nothing of the
// simulator.
#include "core/applications/key_value/kv.h"
#include "tools/wavetank/cluster/server_program.h"

int main(int count, char** words) {
    return wavetank::server_main<wavetank::KvMachine>(count, words);
}
