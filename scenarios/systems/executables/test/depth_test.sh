#!/usr/bin/env bash
# usage: depth_test.sh PART WAVETANK. Tests how deep the swarm searches in the example in C.
# shellcheck source=scenarios/systems/executables/test/project.sh
source "$(dirname "$0")/project.sh"
silent='s/^        report();//'
catches() { ends 1 run --swarm --seeds 1..100 -j 1 --stop-on-failure "$@"; }

part_rounds() {
    server good "$silent"
    ends 0 run --swarm --seeds 1..4 -j 1 --exec "./good $words"
    says 'reached: [0-9]+ answers, [0-9]+ bare majorities served, [0-9]+ restarts'
    server figure_8 "$silent"'; /Paper 5.4.2/d'
    # Its logs may also diverge, which ends in a long loop of messages. These seeds lose a write first.
    ends 1 run --swarm --seeds 23..122 -j 1 --stop-on-failure --exec "./figure_8 $words" --out found
    says linearizability
    grep -q majority_rounds found/*/*.textproto || fail "the rounds have not found it"
    ends 1 run found
    ends 0 run found --exec "./good $words"
    # All three servers work together, but two of them do not.
    server needy "$silent"'; s/copies \* 2 > servers/& \&\& (id == 1 || match_index[1] >= index)/'
    echo 'story: "Only rounds." clients { count: 0 } duration: "0s" nemesis { majority_rounds: 10 }
        liveness { stuck_after: "10s" }' >rounds.textproto
    ends 0 run rounds.textproto --seed 1 --exec "./good $words"
    ends 1 run rounds.textproto --seeds 1..5 -j 1 --stop-on-failure --exec "./needy $words"
    says 'service: servers 2 and 3 run'
    ends 0 run rounds.textproto --seeds 1..5 -j 1 --set socket_buffer_bytes=4096 --exec "./needy $words"
    says 'did not check the service in each round'
    # Two of five servers may be spare ones.
    ends 2 run rounds.textproto --seeds 1..3 -j 1 --set servers=5 --exec "./needy $words"
    says 'answer no write'
}

part_times() {
    local slow='{id} {peers} {dir} 1000 10000'
    server good "$silent"
    ends 0 run --swarm --seeds 1..6 -j 1 --exec "./good $slow"
    says 'bare majorities served'
    server careless "$silent"'; s/ && is_up_to_date;/;/'
    catches --exec "./careless $slow" --out found
    grep -q 'failover_time: "[0-9][0-9]s"' found/*/*.textproto || fail "the saved failure lacks the times"
    ends 1 run found
    server late "$silent"'; s/^    put_entry(0, 0, "");/& sleep(8);/'
    ends 0 run --swarm --seeds 1..4 -j 1 --exec "./late $words"
}

part_entries() {
    server good
    ends 0 run calm.textproto --details --exec "./good $words"
    is_silent_on 'print entry lines'
    # No client is needed to see that this leader lacks a committed entry.
    server careless 's/ && is_up_to_date;/;/'
    catches --exec "./careless $words"
    says 'leader completeness'
    server forgetful 's/^    recover(words\[3\]);/& printed_index = last_index;/'
    ends 2 run calm.textproto --exec "./forgetful $words"
    says 'report line with an empty log'
    server skipping 's/\[++printed_index\]/[printed_index = last_index]/'
    ends 64 run calm.textproto --exec "./skipping $words"
    says 'has shown no entry'
    server terse 's/ data=%.50s//'
    ends 0 run power_cuts.textproto --exec "./good $words" --upgrade "./terse $words"
    # Its last lines stay in a buffer.
    server buffering 's/^    put_entry(0, 0, "");/& if (lseek(log_file, 0, SEEK_END) > 0) setvbuf(stderr, malloc(1 << 20), _IOFBF, 1 << 20);/'
    echo 'story: "All restart." duration: "0s" step { at: "1s" crash { target { all: true } restart_after: "10ms" } }' >restart.textproto
    ends 2 run restart.textproto --exec "./buffering $words"
    says flush
}

part_steps() {
    server good
    server stale 's/^    append(last_index + 1, current_term, command);/if (*command == 71 \&\& entries[commit_index].term == current_term) { struct entry read = {.command = (char*)command, .link = link, .serial = links[link].serial}; apply(\&read); return; } &/
        s/^static struct pair\* pairs;/& static void apply(const struct entry*);/'
    echo 'story: "The last step reads at a deposed leader." clients { count: 0 } duration: "0s"
        step { at: "1s" invoke { key: "k" value: "1" } }
        step { after: "200ms" partition { shape: ISOLATE target { leader: true name: "old" } } }
        step { after: "2s" invoke { key: "k" value: "2" target { random: 1 except: "old" } } }
        step { after: "1s" invoke { key: "k" read: true once: true target { named: "old" } } }' >deposed.textproto
    ends 0 run deposed.textproto --exec "./good $words"
    ends 1 run deposed.textproto --exec "./stale $words"
    echo 'story: "The leader writes more slowly than clients wait." duration: "1s" servers: 1
        clients { count: 0 operation_timeout: "20ms" request_timeout: "20ms" }
        server_disk { server: 1 quality { write { constant: "30ms" } } }' >slow.textproto
    ends 0 run slow.textproto --exec "./good $words"
    echo 'story: "The links to server 1 fail." duration: "0s" step { when { operations_ok: 5 }
        set_quality { from { all: true } to { servers: 1 } quality { cut_connections: "100%" } } }
        step { after: "300ms" mark {} }
        step { after: "1s" expect { since_mark: true server { target { servers: 1 } commit { max: 0 } } } }' >cut.textproto
    ends 0 run cut.textproto --seed 1 --exec "./good $words"
    sed -i 's/cut_connections/duplicate/' cut.textproto
    ends 1 run cut.textproto --seed 1 --exec "./good $words"
}

"part_$part"
