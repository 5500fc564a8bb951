#!/usr/bin/env bash
# usage: executable_test.sh PART WAVETANK. Tests --exec with the example in C.
# shellcheck source=scenarios/systems/executables/test/project.sh
source "$(dirname "$0")/project.sh"

part_example() {
    server good
    ends 0 run --swarm --seeds 1..8 -j 1 --exec "./good $words"
    ends 0 run power_cuts.textproto --check-determinism --details --exec "./good $words"
    says 'votes'
    server unrepeatable 's/^    put_entry(0, 0, "");/& unsigned word; __asm__ volatile("rdrand %0" : "=r"(word) : : "cc"); usleep(word % 100000);/'
    ends 2 run calm.textproto --check-determinism --exec "./unrepeatable $words"
    says 'two runs of seed 1 differ'
    echo "story: 'The example.' executable { command: './good $words' }" >system.textproto
    ends 0 run --swarm --seed 1 --system system.textproto
    says 'write an adapter'
    is_silent_on 'wavetank_(look|entry|order)|wt_apply|library'
    ends 0 run power_cuts.textproto --exec "./good $words" --upgrade "NEW=1 ./good $words"
    ends 0 measure calm.textproto --seeds 1..2 -j 1 --exec "./good $words"
    says 'executable'
    # It prints its new term long before that is durable, which a log may do.
    server early 's/^        report();//; s/^        make_durable();/if (unwritten.size) { fprintf(stderr, "%s in %ld\\n", role == LEADER ? "leader" : "follower", current_term); usleep(20000); } &/'
    ends 0 run --swarm --seeds 1..8 -j 1 --exec "./early $words" --status '{role} in {term}'
}

part_bugs() {
    ends_in_a_loop
    server forgetful '/fdatasync(log_file)/d'
    ends 1 run power_cuts.textproto --seeds 1..10 -j 1 --stop-on-failure --exec "./forgetful $words"
    says "loses writes to 'log'"
    server nameless '/fsync of the folder/d'
    ends 1 run power_cuts.textproto --seeds 1..16 -j 1 --stop-on-failure --exec "./nameless $words"
    ends 0 run power_cuts.textproto --seeds 1..4 -j 1 --exec "WAVETANK_FILE_SYSTEM=ext4 ./nameless $words"
    server crashing 's/^    put_entry(0, 0, "");/& if (lseek(log_file, 0, SEEK_END) > 0) check(0, "old log");/'
    ends 1 run power_cuts.textproto --exec "./crashing $words"
    says 'old log'
    says 'server . exits with status 1'
    server throwing 's/^    replicate_to_all();/& if (last_index > 20) { fputs("TypeError: lost\\n    at f\\nRuntime v1\\n", stderr); exit(1); }/'
    ends 1 run calm.textproto --exec "./throwing $words"
    says 'crash.*: TypeError: lost'
    # It also crashes in the trial run, but has served before.
    server tired 's/^    replicate_to_all();/& if (last_index > 20) abort();/'
    ends 1 run calm.textproto --exec "./tired $words"
    says 'SIGABRT'
    # In this scenario, none of its answers means anything. That is no proof of a bug.
    server mumbling 's/^    struct text\* out = &links\[entry->link\].unsent;/& if (servers == 1) { add(out, "HM\\n"); return; }/'
    ends 2 run calm.textproto --set servers=1 --exec "./mumbling $words"
    says 'no answer was understood'
    # Here only its values mean nothing.
    server garbling 's/"VALUE %s/servers == 1 ? "GARBLED %s\\n" : &/'
    ends 2 run calm.textproto --set servers=1 --exec "./garbling $words"
    says "'GARBLED"
    server only_writes 's/^    if (role != LEADER) {/if (*command == 67) { add(\&links[link].unsent, "WHAT\\n"); return; } &/'
    ends 0 run calm.textproto --exec "./only_writes $words"
    says 'does not answer compare-and-set.*WHAT'
    # It never knows what has become of a write, which the story must tell.
    server doubting 's/^    if (role != LEADER) {/if (servers == 1 \&\& *command == 80) { add(\&links[link].unsent, "UNKNOWN\\n"); return; } &/'
    ends 1 run calm.textproto --set servers=1 --exec "./doubting $words"
    says 'outcome of a write is unknown'
}

# No client of the scenario reads what is lost.
part_losses() {
    server good
    server blank 's/put_entry(first, second, rest + 1)/put_entry(first, second, "NOP -")/; s/printed_index < last_index/0/'
    echo 'story: "Nobody writes." clients { count: 0 } duration: "1s"' >idle.textproto
    ends 0 run idle.textproto --exec "./good $words" --upgrade "NEW=1 ./good $words"
    ends 1 run idle.textproto --exec "./good $words" --upgrade "./blank $words"
    says 'linearizability'
    echo 'story: "A key has the name that the recovery likes." clients { count: 0 } duration: "2s"
        step { when { leader_exists: true } invoke { key: "probe" value: "1" } }
        step { after: "500ms" crash { target { all: true } restart_after: "100ms" } }' >probe.textproto
    ends 0 run probe.textproto --exec "./good $words"
    ends 1 run probe.textproto --exec "./blank $words"
    says 'linearizability'
    # Without a recovery, the scenario itself must read after a restart.
    echo 'story: "There is no recovery." liveness { owed: false } duration: "3s"
        step { when { operations_ok: 40 } stop_clients {} }
        step { after: "500ms" crash { target { all: true } restart_after: "100ms" } }' >unread.textproto
    ends 2 run unread.textproto --exec "./blank $words"
    says 'since the last restart'
    echo 'step { after: "1s" start_clients {} }' >>unread.textproto
    ends 0 run unread.textproto --exec "./good $words"
    ends 1 run unread.textproto --exec "./blank $words"
}

# refused MESSAGE OPTIONS...: the trial run ends the command.
refused() {
    ends 64 run calm.textproto "${@:2}"
    says "$1"
}

part_values() {
    local answer='s/"VALUE %s\\n", pair->value/'
    server emptying "$answer"'"VALUE %s\\n", random() % 10 ? pair->value : ""/'
    ends 1 run calm.textproto --exec "./emptying $words"
    says 'linearizability'
    server adding "$answer"'"VALUE %s%s\\n", pair->value, random() % 10 ? "" : " \\xff junk"/'
    ends 1 run calm.textproto --exec "./adding $words"
    says 'junk'
    server quoting "$answer"'"VALUE <%s>\\n", pair->value/'
    refused "no read returns a value as the server got it.*'<" --exec "./quoting $words"
    server inventing 's/writes ? "OK" : "NONE"/writes ? "OK" : verb == 71 ? "VALUE null" : "NONE"/'
    refused "no read says that a key is missing.*'null'" --exec "./inventing $words"
}

part_starts() {
    server good
    printf '#!/bin/sh\nexec ./good "$@"\n' >relative.sh
    printf '#!/bin/sh\r\nexec /app/good "$@"\r\n' >windows.sh
    chmod +x ./*.sh
    refused 'only in the words of the command.*write /app' --exec "./relative.sh $words"
    refused 'windows.sh has Windows line endings' --exec "./windows.sh $words"
    is_silent_on 'NAME'
    server dying 's/^    put_entry(0, 0, "");/*(volatile int*)0 = 0;/'
    refused 'SIGSEGV' --exec "./dying $words"
    is_silent_on 'NAME'
    # The folders above a real file in the simulated /tmp need no working disk, and no crash loses them.
    mkdir -p "$folder/deep/bin"
    server "$folder/deep/bin/resolving" 's|^    id = (int)strtol|if (access("'"$folder"'/deep", F_OK) != 0) abort(); &|'
    echo 'story: "A server starts while its disk fails." step { at: "500ms" crash { target { servers: 1 } cause: POWER_CUT } }
        step { fail_disk { target { servers: 1 } write: true mend_after: "100ms" } may_be_idle: true }
        step { restart { target { servers: 1 } } } duration: "1s"' >failing.textproto
    ends 0 replay failing.textproto --seed 1 --narrate all --exec "$folder/deep/bin/resolving $words"
    is_silent_on "creation of '$folder|SIGABRT"
}

# Runtimes such as Node ask for io_uring at each start, and do without it.
part_features() {
    local at_start='s/^    id = (int)strtol/' io_uring_setup='syscall(425, 1, (char[120]){0})'
    server needing "$at_start check($io_uring_setup >= 0, \"ring\"); &/"
    refused 'io_uring, which is not simulated' --exec "./needing $words"
    server forgetful "$at_start $io_uring_setup; &/"'
        s/^    put_entry(0, 0, "");/& if (lseek(log_file, 0, SEEK_END) > 0) check(0, "old log");/'
    ends 1 run power_cuts.textproto --exec "./forgetful $words"
    says 'old log'
    server probing "$at_start $io_uring_setup; &/"
    echo 'story: "The disk fails at the first start." servers: 1 clients { count: 0 } duration: "1s"
        step { fail_disk { target { servers: 1 } write: true mend_after: "100ms" } }' >failing.textproto
    ends 0 replay failing.textproto --seed 1 --narrate all --exec "./probing $words"
    says 'after an error of its disk'
}

# One follower refuses an entry, and gets it again at once. TCP joins ever more of these messages.
ends_in_a_loop() {
    server refusing 's/request.term < current_term || !matches/& || (id == leader % 3 + 1 \&\& batch \&\& strstr(batch, "odd"))/'
    echo 'story: "x" clients { count: 1 } duration: "0s" liveness { stuck_after: "3s" }
        step { when { operations_ok: 5 } invoke { key: "odd" value: "odd" } may_be_idle: true }' >odd.textproto
    ends 1 run odd.textproto --seed 1 --exec "./refusing $words"
    tr -s '\n ' ' ' <out >line && mv line out
    says '\(event [0-9]{1,5}\): .*without progress'
}

part_patterns() {
    server logging 's/^        report();/fprintf(stderr, "%s in %ld\\n", role == LEADER ? "leader" : "follower", current_term);/'
    local server=(-j 1 --exec "./logging $words" --status '{role} in {term}')
    ends 2 run calm.textproto --seeds 1..2 "${server[@]}" --status 'votd for {vote} in {term}'
    says 'votd for'
    ends 2 run --swarm --seeds 1..2 "${server[@]}" --status 'votd for {vote} in {term}'
    says 'votd for'
    server far 's/^        report();/fprintf(stderr, "%s in %ld\\nfor %d in %ld\\n", role == LEADER ? "leader" : "follower", current_term, voted_for + 100, current_term);/'
    ends 2 run calm.textproto -j 1 --exec "./far $words" --status '{role} in {term}' --status 'for {vote} in {term}'
    says 'as its vote'
    server reporting 's/^        report();/& fprintf(stderr, "%s in %ld\\n", role == LEADER ? "leader" : "follower", current_term);/'
    ends 0 run calm.textproto --exec "./reporting $words" --upgrade "./logging $words" --status '{role} in {term}'
    ends 0 run calm.textproto "${server[@]}" --status '{role=follower}deposed in {term}'
    says 'deposed'
    is_silent_on 'index 0'
    server silent 's/^        report();//'
    echo 'story: "It names the leader." step { when { leader_exists: true } }' >leader.textproto
    ends 64 run leader.textproto --exec "./silent $words"
    says '--status'
}

part_saved() {
    server mine '/fdatasync(log_file)/d'
    ends 1 run power_cuts.textproto --seeds 1..10 -j 1 --stop-on-failure --exec "./mine $words" --out failures
    says "--exec '\./mine \{id\}"
    local failure=(failures/power_cuts-seed-*)
    ends 1 run "${failure[0]}"
    is_silent_on 'warning'
    (cd .. && ends 64 run "project/${failure[0]}" && says 'first do cd .*/project')
    server mine
    ends 0 run "${failure[0]}"
    says 'the real files that the servers read are not those'

    ends 0 run calm.textproto --exec "./mine $words" --print-scenario
    mv out printed.textproto
    ends 0 run printed.textproto
    says "--exec '\./mine"
    sed -i 's/{peers}/{peer}/' printed.textproto
    ends 64 check printed.textproto
    says 'is no placeholder'

    # A file gets no folder outside the current one, not even through a link.
    mkdir ../private
    ln -s ../private link
    for outside in ../private link; do
        echo "story: 'Reads.' duration: '1s' executable { command: './mine $words' read: '$outside' }" >stranger.textproto
        ends 64 run stranger.textproto
        says "allow that with --read $outside"
        ends 0 run stranger.textproto --read ../private
        says "--exec '\./mine"
        echo 'story: "It names the other file." duration: "1s" origin { system: "./stranger.textproto" }' >indirect.textproto
        for route in indirect.textproto 'calm.textproto --system stranger.textproto'; do
            read -ra route <<<"$route"
            ends 64 run "${route[@]}"
            says "allow that with --read $outside"
            ends 0 run "${route[@]}" --read ../private
        done
    done
}

part_mistakes() {
    server good
    refused 'server 1 does not start' --exec ./missing
    refused 'usage: server ID' --exec ./good
    refused '\{peer\} is no placeholder' --exec './good {peer}'
    refused 'no shell runs it' --exec "./good $words > log"
    refused 'no server listens on its port.*port 1 .*opened .*27000' --exec "./good $words" --client line:1
    refused 'is no protocol' --exec "./good $words" --client grpc:1
    refused 'needs --exec' --client line:1
    refused 'cannot be used together|exclude|not both' --exec ./good --system lib.so
    server chatty 's/"OK"/"stored"/'
    refused "no answer to a write is understood; the server has said 'stored'" --exec "./chatty $words"
    server unsure 's/^    if (role != LEADER) {/if (*command == 71) { add(\&links[link].unsent, "UNKNOWN\\n"); return; } &/'
    refused 'store values, but serve no read' --exec "./unsure $words"
    server silent 's/^        report();//'
    refused 'no pattern shows the leader' --exec "./silent $words" --status 'became {role} at term {term}'
}

# All that the user has named must take part.
part_requirements() {
    server good
    local fixed='./good {id} {peers} {dir} 30 150'
    ends 2 run calm.textproto --exec "$fixed" --set options.election_timeout_min=200ms
    says 'no \{election_ms\}'
    ends 2 measure calm.textproto --seeds 1..2 -j 1 --exec "$fixed" --vary options.heartbeat_interval=10ms,25ms
    says 'no \{heartbeat_ms\}'
    ends 0 run calm.textproto --exec "./good $words" --set options.heartbeat_interval=10ms
    ends 2 run calm.textproto --exec "./good $words" --set options.heartbeat_interval=40ms
    ends 2 run calm.textproto --exec "./good $words" --set options.snapshot_entries=5
    refused 'no client uses this program' --exec "./good $words" --client-exec 'sleep 1000'
    server only_writes 's/^    if (role != LEADER) {/if (*command == 67) { add(\&links[link].unsent, "WHAT\\n"); return; } &/'
    refused 'does not serve compare-and-set' --exec "./good $words" --upgrade "./only_writes $words"
    ends 2 run calm.textproto --exec "./only_writes $words" --upgrade "./good $words"
    ends 0 run calm.textproto --exec "./only_writes $words" --upgrade "./good $words" --set 'clients.mix={get:1 put:1}'
    server silent 's/^        report();//'
    echo 'story: "The leader crashes." duration: "2s" step { at: "1s" crash { target { leader: true } } }' >leader.textproto
    ends 0 run leader.textproto --exec "./good $words"
    ends 2 run leader.textproto --exec "./silent $words"
    says 'do not show which of them leads'

    server half 's/^    if (entry->link == 0 ||/if (expected \&\& !writes) return; &/'
    refused 'finds another value gets no result' --exec "./half $words"
    server fragile 's/^    const bool writes =/if (expected \&\& !pair->value) abort(); &/'
    ends 2 run leader.textproto --exec "./fragile $words" --set 'clients.mix={get:1 put:1}' -j 1
    says 'crashed in the trial run'

    # A saved failure needs the lines that have revealed it.
    local usurps='s/if (__builtin_popcountl(votes) \* 2 <= servers) return;//'
    server usurping "$usurps"
    server hiding "$usurps"'; s/^        report();//'
    echo 'story: "Nobody hears another." clients { count: 0 } duration: "1s" liveness { owed: false }
        step { partition { shape: ISOLATE target { servers: 1 } } }' >cut.textproto
    ends 1 run cut.textproto --exec "./usurping $words" --out found
    says 'election safety'
    ends 2 run found --exec "./hiding $words"
    says 'it failed in a system with leaders'
    ends 2 replay found/cut-seed-1 --exec "./hiding $words"
    ends 2 measure found/cut-seed-1 --seeds 1..2 -j 1 --exec "./hiding $words"
    ends 0 run found --exec "./good $words"
    ends 2 run calm.textproto --exec "./silent $words" --known-failure 'election safety' --strict-known
    says 'UNCHECKED'
    ends 1 run calm.textproto --exec "./good $words" --known-failure 'election safety' --strict-known
    says 'GONE'
}

part_silence() {
    local logs='s/^        report();/{ static long term; if (term != current_term * 3 + role) fprintf(stderr, "%s in %ld\\n", role == LEADER ? "leader" : role ? "candidate" : "follower", current_term); term = current_term * 3 + role; }/'
    local after_restart='s/^    put_entry(0, 0, "");/& if (lseek(log_file, 0, SEEK_END) > 0)'
    server logging "$logs"
    server hanging "$logs; $after_restart pause();/"
    echo 'story: "A restart." duration: "1s" step { at: "800ms" crash { target { servers: 2 } restart_after: "100ms" } }' >restart.textproto
    ends 0 run restart.textproto --exec "./logging $words"
    ends 1 run restart.textproto --exec "./hanging $words"
    says 'server 2 has sent nothing'
    echo 'step { after: "200ms" when { server { target { servers: 2 } is: FOLLOWER } } within: "2s" }' >>restart.textproto
    ends 0 run restart.textproto --exec "./logging $words" --status '{role} in {term}'
    ends 2 run restart.textproto --exec "./hanging $words" --status '{role} in {term}' --set liveness.owed=false
    says 'has shown no role'
    server deaf "$after_restart setenv(\"DEAF\", \"\", 1);/"'; s/^    if (role != LEADER) {/& if (getenv("DEAF")) return;/'
    ends 1 run restart.textproto --exec "./deaf $words" --set 'step[2]='
    says 'server 2, unlike others|first sent to server 2'
    # The servers may also reach each other through ports of the loopback.
    local loopback='s/htons(PORT)/htons(PORT + server)/' peers="{id} {each:127.0.0.1} {dir} {heartbeat_ms} {election_ms}"
    server near "$loopback"
    server near_hanging "$loopback; $after_restart pause();/"
    ends 0 run restart.textproto --exec "./near $peers" --client 'line:2700{id}' --set 'step[2]='
    ends 1 run restart.textproto --exec "./near_hanging $peers" --client 'line:2700{id}' --set 'step[2]='
    server alone 's/^    recover(words\[3\]);/if (id > 1) pause(); servers = 1; &/'
    refused 'server 2 sends nothing' --exec "./alone $words"
    server absent 's/^    recover(words\[3\]);/if (id == 3) pause(); &/'
    refused 'server 3 sends nothing' --exec "./absent $words"

    # A pattern with a typing error must not make a former leader fail.
    echo 'story: "The leader steps down." duration: "0s"
        step { when { operations_ok: 5 } partition { shape: ISOLATE target { leader: true name: "old" } } }
        step { after: "1s" heal_network {} }
        step { when { server { target { named: "old" } is_not: LEADER } } within: "300ms" }' >deposed.textproto
    local leaders=(--exec "./logging $words" --status '{role=leader}leader in {term}')
    ends 64 run deposed.textproto "${leaders[@]}"
    says 'when they become followers'
    ends 0 run deposed.textproto "${leaders[@]}" --status '{role=follower}follower in {term}'
    ends 2 run deposed.textproto "${leaders[@]}" --status '{role=follower}folower in {term}'
}

# The clients cause no outage.
part_waits() {
    server good
    echo 'story: "The new leader serves." duration: "0s" clients { mix { put: 1 } }
        step { when { operations_ok: 20 } partition { shape: ISOLATE target { leader: true } } }
        step { after: "10ms" mark {} }
        step { when { operations_ok: 20 since_mark: true } within: "2500ms" }' >served.textproto
    ends 0 run served.textproto --seeds 1..3 -j 1 --exec "./good $words"
    # Each write takes longer than the clients' request_timeout.
    echo 'story: "Slow disks." duration: "0s" clients { count: 1 mix { put: 1 } request_timeout: "20ms" }
        disk { write { constant: "30ms" } } step { when { operations_ok: 20 } within: "5s" }' >slow.textproto
    ends 0 run slow.textproto --exec "./good $words"
}

part_known() {
    local ignores='s/(expected && pair->value && strcmp(pair->value, expected) == 0)/expected/'
    local forgets='s/put_entry(first, second, rest + 1)/put_entry(first, second, "NOP -")/'
    server ignoring "$ignores"
    server both "$ignores; $forgets"
    echo 'story: "All restart." duration: "0s" clients { count: 1 }
        step { when { operations_ok: 60 } stop_clients {} }
        step { after: "100ms" crash { target { all: true } restart_after: "5ms" } } step { after: "1s" wait {} }' >restart.textproto
    ends 0 run restart.textproto --known-failure 'linearizability: stored, but' --exec "./ignoring $words"
    says KNOWN
    ends 1 run restart.textproto --known-failure 'linearizability: stored, but' --exec "./both $words"
}

part_project() {
    ends 0 new system --language executable mine
    make -C mine test >out 2>err || fail "make test"
    says PASS
}

"part_$part"
