#!/bin/bash
# measure_test.sh PART WAVETANK LIBRARY BUGGY: `measure`, --set and --vary, limits, files that are left out,
# or `calibrate` and `bench cluster --predict`, as a user calls them. LIBRARY is another Raft, and BUGGY a wrong one.
set -euo pipefail
part=$1 program=$2 library=$3 buggy=$4
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

fail() {
    echo "FAILED: $*"
    cat out err
    exit 1
}
# ends CODE ARGUMENTS...: runs the program, which must end with this code.
ends() {
    local code=0
    "$program" "${@:2}" >out 2>err || code=$?
    [[ $code == "$1" ]] || fail "exit code $code of: ${*:2}"
}
says() {
    cat out err | grep -E -- "$1" >/dev/null || fail "nothing matches: $1"
}

# other_build LINE: writes the program `other`, which runs this line and then the real program.
# The comment in it is the text by which a build is recognized.
other_build() {
    printf '#!/bin/sh\n# %s\n%s\nexec "%s" "$@"\n' "$("$program" --help | sed -n 1p)" "$1" "$program" >other
    chmod +x other
}

baselines() {
    local runs=(measure failover --seeds 1..30 --figure failover --jobs 1) format
    local slower=(--set options.election_timeout_min=450ms --set options.election_timeout_max=900ms)
    for format in text markdown csv json; do
        ends 0 "${runs[@]}" --format $format --json before.json
        grep -qF "$("$program" --version | head -1 | cut -d, -f1)" out || fail "the $format names no build"
    done
    ends 0 "${runs[@]}" --baseline before.json --loss-max 0
    ends 1 "${runs[@]}" "${slower[@]}" --baseline before.json --loss-max 10 --junit loss.xml
    says '^ +failover.mean: [23]\.[0-9]+ times the baseline'
    grep -q '<failure.*times the baseline' loss.xml || fail "JUnit lacks the loss"
    # The JSON of 0.7.0 lacks these two fields.
    sed -E '/^ *"(build|complete)":/d' before.json >release.json
    ends 0 "${runs[@]}" --baseline release.json --loss-max 0
    # Another build gets the same options. This one is slower.
    other_build "[ \"\$1\" = measure ] && set -- \"\$@\" ${slower[*]}"
    ends 0 "${runs[@]}" --vary servers=3,5 --baseline other --loss-max 0
    says '^ +5 +failover.mean +0\.[34]'
    cp "$library" before.so
    ends 0 "${runs[@]}" --system "$library" --baseline before.so --loss-max 0
    says '1 of 1 cells lost at most'
    ends 64 "${runs[@]}" --loss-max 10
    ends 64 "${runs[@]}" --baseline loss.xml

    ends 0 bench cluster --dry-run --vary servers=3,5 --vary options.entries_per_message_max=1,256 --set options.election_timeout_min=1s
    says 'servers +3, 5'
    says '^  entries_per_message_max=256$'
    ends 64 bench cluster --dry-run --set network.latency=1ms
    ends 64 bench cluster --dry-run --set options.heartbeat=1ms
    ends 64 bench cluster --dry-run --vary servers=3,5 --servers 3
}

# No command that is refused changes a stored table.
stored_tables() {
    local runs=(measure failover --seeds 1..5 --figure failover --jobs 1) more
    local cell=(bench cluster --payload 4 --concurrency 1 --repeats 1 --messages 5 --warmup-messages 1)
    ends 0 "${runs[@]}" --json table.json --junit report.xml
    ends 0 "${cell[@]}" --results real.sqlite --json real.json
    cksum table.json real.json real.sqlite >sums
    for more in "--json table.json" "--junit table.json"; do
        read -ra words <<<"$more"
        ends 64 "${runs[@]}" --baseline table.json "${words[@]}"
        says 'is an input'
        ends 64 "${runs[@]}" --baseline table.json "${words[@]}" --typo
    done
    ends 64 "${runs[@]}" --json table.json --junit report.xml --typo
    grep -q 'exit code 64' report.xml || fail "the earlier PASS is still in the report"
    ends 64 "${runs[@]}" --json table.json --baseline missing.json
    ends 64 "${cell[@]}" --json real.json --typo
    ends 64 "${cell[@]}" --baseline other.sqlite,real.json --json real.json
    says 'is an input'
    ends 64 "${cell[@]}" --baseline real.json
    says 'give the .sqlite file'
    cksum table.json real.json real.sqlite | cmp - sums || fail "a table has changed"
    # Once the work has begun, the earlier verdict is gone. The other build looks at the file.
    other_build "[ \"\$1\" = --version ] || cat '$PWD/table.json' '$PWD/real.json' >'$PWD/seen'"
    ends 0 "${runs[@]}" --json table.json --baseline other
    [[ $(grep -c no_result seen) == 1 ]] || fail "measure has left the earlier table while it ran"
    ends 0 "${cell[@]}" --results again.sqlite --json real.json --baseline other
    [[ $(grep -c no_result seen) == 1 ]] || fail "bench has left the earlier table while it ran"
}

# A comparison never passes without the system or the row that the baseline is about.
forgotten_rows() {
    local runs=(measure failover --seeds 1..5 --figure failover --jobs 1)
    ends 0 "${runs[@]}" --system "$library" --json both.json
    ends 0 "${runs[@]}" --system "$library" --baseline both.json --loss-max 2.5
    says 'at most 2.5 %'
    ends 2 "${runs[@]}" --baseline both.json --loss-max 5
    says 'system=student was not measured'
    ends 0 "${runs[@]}" --system "$library" --no-core --json library.json
    ends 2 "${runs[@]}" --baseline library.json --loss-max 100
    says 'system=student was not measured'
    ends 0 "${runs[@]}" --vary servers=3,5 --json sizes.json
    ends 2 "${runs[@]}" --vary servers=3 --baseline sizes.json --loss-max 5 --json now.json
    says 'servers=5 .*was not measured'
    ends 64 "${runs[@]}" --baseline "$library" --loss-max 5
    says 'needs --system'
    for limit in nan 101 -1 2,5 %; do ends 64 "${runs[@]}" --baseline both.json --loss-max=$limit; done
    for command in run measure; do
        ends 64 $command failover --seed 1 --system ""
        says 'system is empty'
    done
    runs=(measure throughput --set duration=100ms --figure write_latency --jobs 1)
    ends 0 "${runs[@]}" --seeds 1..5 --json latency.json
    ends 2 "${runs[@]}" --seeds 6..10 --baseline latency.json --loss-max 5
    says 'never has an interval'
}

# Only a build of Wavetank runs on the real machine.
other_servers() {
    echo 'story: "Calm." servers: 1 clients { count: 1 think { constant: "20ms" } } duration: "1s"' >calm.textproto
    local runs=(measure calm.textproto --seeds 1..5 --figure throughput --jobs 1)
    local flags='{id} {peers} {dir} {heartbeat_ms} {election_ms}'
    printf '#!/bin/sh\n: >"%s/started"\n' "$PWD" >foreign
    chmod +x foreign
    cp "$(dirname "$library")/example_server" new
    cp new old
    ends 64 "${runs[@]}" --baseline foreign
    says 'no build of Wavetank'
    ends 64 bench cluster --dry-run --baseline foreign
    ends 64 "${runs[@]}" --exec "./new $flags" --baseline ./foreign
    [[ ! -e started ]] || fail "the baseline has run on the real machine"
    ends 0 "${runs[@]}" --exec "./new $flags" --baseline "./old $flags" --loss-max 5
    says '1 of 1 cells lost at most'
    ends 0 "${runs[@]}" --baseline "$program" --loss-max 0
}

by_servers() {
    ends 0 measure --by-servers --seeds 1..2
    says '^Message count$'
    says '^Payload size$'
    says '^ +messages +in flight +3 servers +5 servers +7 servers +13 servers$'
    says '^ +2,048 +64( +[0-9]{2},[0-9]{3}){4}$'
    says '^ +1,000 +640 +1( +[0-9]{3}){4}$'

    local few=(message_count --by-servers --vary "servers=3,5" --seeds 1..2)
    ends 0 bench cluster --by-servers --servers 3 --messages 100 --payload 4 --repeats 1 --concurrency 1,64 \
        --results real.sqlite
    ends 0 measure "${few[@]}" --beside real.sqlite --plot both.svg
    says '^ +100 +1 +simulated( +[0-9,.]+){2}$'
    says '^ +100 +1 +real +[0-9,.]+$'
    says '^ +100 +64 +real +[0-9,.]+$'
    says '^Real: real.sqlite, measured '
    grep -q 'real, 4 B, 100 messages, 1 in flight' both.svg || fail 'the plot lacks the real figures'
    ! grep -q 'the loads may differ' out || fail 'the loads are the same'
    ends 0 measure "${few[@]}" --beside real.sqlite --set clients.think=1ms --variant '100 messages, 1 in flight'
    says 'the loads may differ'
    ends 0 measure payload_size --by-servers --set servers=3 --seed 1 --vary clients.value_bytes=64,4096 \
        --set clients.operations_max=3
    [[ $(grep -Ec '^ +(3|192) +(64|4,096) +(1|64) +[0-9,]+$' out) == 4 ]] || fail 'each load must be there once'
    ends 0 measure "${few[@]}" --system "$library" --variant '100 messages, 1 in flight' --format markdown
    says '^\| student \| [0-9]'
    local slower=(message_count --by-servers --set servers=3 --variant '100 messages, 1 in flight')
    ends 0 measure "${slower[@]}" --json twelve.json
    ends 0 measure "${slower[@]}" --json five.json --seeds 1..5
    ends 1 measure "${slower[@]}" --set disk.write=3ms --baseline twelve.json --loss-max 5
    ends 2 measure "${slower[@]}" --set disk.write=3ms --baseline five.json --loss-max 5 --seeds 1..5
    says 'so few can do that by chance'
    ends 0 measure message_count --seed 1 --set clients.think=1ms --variant '100 messages, 1 in flight' \
        --limit 'measured_time.min > 250ms'
    ends 64 measure payload_size --by-servers --beside real.sqlite
    says 'bench cluster --servers 3 --payload 4 --concurrency 1 --messages 1000$'
    ends 64 measure "${few[@]}" --beside real.sqlite --format csv
    ends 64 measure "${few[@]}" --beside missing.sqlite
}

simulated() {
    local grid=(failover --vary "servers=3,5" --vary "options.election_timeout_max=200ms,1s" --seeds 1..20)
    ends 0 measure "${grid[@]}" --jobs 1 --format json
    mv out alone
    ends 0 measure "${grid[@]}" --jobs 3 --format json --plot plots/grid.html
    cmp alone out || fail "the results depend on the number of workers"
    grep -q '<svg.*5 servers' plots/grid.html || fail "the page has no plot"
    ends 0 measure "${grid[@]}" --format csv
    says '^5,1s,failover,ms,median,[0-9.]+,[0-9.]+,[0-9.]+,20,20,0,0,"wavetank [0-9]'
    ends 1 measure "${grid[@]}" --limit 'failover.median < 200ms'
    says '^ +5 +200ms .* pass$'
    says '^ +3 +1s .* fail$'
    ends 0 measure failover --seeds 1..5 --set 'measure.limit=failover.max < 2s' --format markdown
    says 'limits: 1 passed'
    ends 2 measure failover --seeds 1..5 --limit 'read_p99.max < 1s'
    ends 2 measure throughput --seed 1 --set measure.warmup=1h
    says 'nothing was measured'

    # A cell with failed runs names the first seed, and the command that it prints repeats the failure.
    ends 1 measure failover --seeds 3..6 --vary 'step[4].within=1ms,5s'
    says '4 failed; seed 3: timeline'
    says "run .*failover.* --set 'step\[4\].within=1ms' --seed 3$"
    ends 1 run failover --vary 'step[4].within=1ms,5s' --seed 3 --out failures
    ends 1 replay failures/*
    ends 1 replay 3 failover --set 'step[4].within=1ms'

    ends 0 measure figure_16 --seeds 1..5 --variant '12-24 ms' --system "$library" --plot systems.pdf
    says '12-24 ms +wavetank +[0-9]'
    says '12-24 ms +student +[0-9]'
    # With this seed, the first draws of server 2 are all below the round trip.
    ends 0 measure figure_16 --variant '12-24 ms' --seed 284 --limit 'failover.max < 500ms'
    # A run that breaks a rule still has figures.
    ends 1 measure figure_8_churn --seeds 1..4 --no-core --system "$buggy" --figure elections
    says 'student_with_bug +[0-9]'
    says 'that broke a rule'
    ends 0 measure throughput --seed 1 --vary clients.rate=1000,100000 --figure throughput,write_p99
    says 'clients.rate 100000: too slow for this rate'
    # Neither a backlog nor a long warm-up hides an outage.
    local dies='step { after: "600ms" crash { target { all: true } } } duration: "4s"'
    echo "story: 'x' clients { count: 4 mix { put: 1 } rate: 500 } $dies" >rate.textproto
    ends 1 measure rate.textproto --seed 1 --set measure.warmup=400ms --limit 'write_p50.max < 1s'
    says 'write_p50.max < 1s .* fail$'
    echo "story: 'x' clients { count: 1 mix { put: 1 } think { constant: '500ms' } } $dies" \
        'step { after: "2s" restart { target { all: true } } }' >slow.textproto
    ends 1 measure slow.textproto --seed 1 --set measure.warmup=100ms --limit 'outage.max < 1s'
    says 'outage.max < 1s .* fail$'
    echo "story: 'x' clients { count: 4 } ${dies/4s/0s} step { after: '30ms' mark {} }" >open.textproto
    ends 1 measure open.textproto --seed 1 --set measure.warmup=400ms --limit 'outage.max < 100ms'
    says 'outage.max < 100ms .* fail$'
    ends 0 measure figure_16 --seed 1 --variant '150-300 ms' --set options.election_timeout_max=1s
    says 'election_timeout_max replaces those that the variants'
    ln -s /dev/full full.png
    ends 74 measure failover --seeds 1..2 --plot full.png
    # 16 clients, each with a write in 101 ms.
    ends 0 measure throughput --seed 1 --set network.latency=50ms --set clients.mix.get=0 --figure throughput
    says 'throughput \(1/s\) +15[4-9] '

    printf '# slow\r\nnetwork.latency=80ms\r\n' >slow.settings
    ends 0 check failover --set @slow.settings
    says 'warning: no server can stay leader'
    ends 0 check three_regions figure_16
    says 'In asia: server 3; no client'
    ends 64 check figure_16 --set 'measure.variant[1].set=servers=0'
    ends 64 measure failover --vary sevrers=3,5
    says 'did you mean "servers"'
    ends 64 measure failover --figure failovr
    ends 64 run --swarm --set servers=3
}

has() {
    grep -qE -- "$2" "$1" || fail "nothing in $1 matches: $2"
}
reports=(--junit r.xml --html r.html)

# judged CODE COMMAND TEXT LIMIT [OPTION...]
judged() {
    echo "story: 'judged' $3 measure { limit: '$4' }" >judged.textproto
    ends "$1" "$2" judged.textproto --seed 1 "${@:5}"
}

limits_of_one_run() {
    echo "story: 'rolling' servers: 5 measure { limit: 'outage.max < 500ms' } step { when { operations_ok: 20 } }" >rolling.textproto
    for server in 1 2 3 4 5; do
        echo "step { when { caught_up: true } crash { target { servers: $server } restart_after: '1s' } }"
    done >>rolling.textproto
    ends 1 run rolling.textproto --seeds 1..2 --out failures "${reports[@]}"
    says 'how it came about'
    says '^NOTE rolling.textproto, line 3: caught_up ignores'
    has r.xml '<failure message="limit: outage.max &lt; 500ms does not hold: it is 1[0-9]{3}'
    has r.xml 'line 3: caught_up ignores'
    has r.html 'line 3: caught_up ignores'
    has r.html 'href="failures/rolling-seed-1/failure.html"'
    ends 1 replay failures/rolling-seed-1
    sed -i 's/when { caught_up: true }/& may_be_idle: true/' rolling.textproto
    ends 0 run rolling.textproto --known-failure 'limit: outage.max' --strict-known
    ends 0 check rolling.textproto
    says 'warning: line 3: caught_up ignores'
    sed -i 's/caught_up: true/server { target { all: true } is: CAUGHT_UP }/' rolling.textproto
    ends 0 run rolling.textproto

    local dark='crash { target { all: true } restart_after: "5s" }' command time
    for command in run measure; do
        for time in 'when { leader_exists: true }' 'at: "10ms"' ''; do
            echo "story: 'dark' measure { limit: 'outage.max < 1s' } step { $time $dark }" >dark.textproto
            ends 1 "$command" dark.textproto --seeds 1..3
            ends 2 "$command" dark.textproto --seed 1 --set measure.warmup=8s
            says 'warm-up'
        done
        ends 1 "$command" dark.textproto --seed 1 --set 'step[1].at=9.9s'
        ends 2 "$command" dark.textproto --seed 1 --set 'step[1].at=9.9s' --set 'step[1].crash.restart_after=1h'
        ends 2 "$command" dark.textproto --seed 1 --set clients.count=0
        ends 2 "$command" dark.textproto --seed 1 --set measure.warmup=5s
        ends 2 "$command" dark.textproto --seed 1 --set clients.operation_timeout=1s --set 'measure.limit=write_latency.max < 2s'
        says 'operation_timeout'
        ends 1 "$command" dark.textproto --seed 1 --set measure.warmup=4s --set clients.operation_timeout=9s \
            --set 'measure.limit=write_latency.max < 500ms'
        judged 2 "$command" "duration: '2100ms' step { at: '2s' crash { target { leader: true } } }" 'elections.max <= 0'
        judged 2 "$command" "duration: '8s' nemesis { crash: 1 } step { at: '4s' stop_nemesis {} }" 'outage.max < 100ms' --set measure.warmup=5s
        local early="duration: '3s' step { when { operations_ok: 5 } crash { target" settled=('throughput.min > 1' --set measure.warmup=2s)
        judged 0 "$command" "$early { random_followers: 1 } } }" "${settled[@]}"
        judged 2 "$command" "$early { leader: true } } }" "${settled[@]}"
        judged 2 "$command" "$early { random_followers: 1 } restart_after: '1s' } }" "${settled[@]}"
        judged 2 "$command" "$early { random_followers: 1 } } } step { after: '1s' restart { target { all: true } } }" "${settled[@]}"
        judged 2 "$command" "step { when { metric: TERM min: 50 } within: '1s' }" 'throughput.min > 1000000' --known-failure 'timeline: at least 50'
        judged 0 "$command" "clients { operation_timeout: '1s' } step { at: '1s' $dark } step { stop_clients {} }" 'outage.max < 2s'
        judged 2 "$command" "step { measure { name: 'led' holds { leader_exists: true } } }" 'led < 0.00001%' --set measure.seeds=1
    done
}

limits() {
    limits_of_one_run
    local good=(failover --set 'measure.limit=failover.p90 < 1s') bad=(failover --set 'measure.limit=failover.p90 < 100ms')
    ends 0 run "${good[@]}" --seeds 1..10
    ends 2 run "${good[@]}" --seeds 1..9 --set measure.seeds=9 --details "${reports[@]}"
    says '^verdict unknown'
    has r.xml '<error message=.*needs 10 values'
    ends 1 run "${bad[@]}" --seeds 1..10 --out worst --json r.json "${reports[@]}"
    says 'how it came about'
    has r.xml '<failure message="limit: failover.p90'
    has r.html 'href="worst/.*/failure.html"'
    eval "ends 1 $(sed -n 's/.*"reproduce": "[^ ]* \(run .*\)"/\1/p' r.json | sed 's/\\u003c/</g')"
    ends 1 run worst/*
    for shard in 1 2; do ends 0 run "${bad[@]}" --seeds 1..10 --shard $shard/2 --json parts/$shard.json; done
    ends 1 run "${bad[@]}" --seeds 1..10 --merge parts
    ends 1 hunt failover --set 'measure.limit=failover.mean < 100ms' --set seed=1 --set measure.seeds=1 --duration 100ms "${reports[@]}" --json r.json
    has r.json '"name": ".*failover.mean'
    has r.xml '<failure message="limit: failover.mean'
    says '^FAIL .*1 limit is broken'
    ends 1 measure "${bad[@]}" --seeds 1..10 --junit r.xml
    has r.xml '<failure message="limit: failover.p90'
    for command in run measure; do
        ends 0 "$command" "${bad[@]}" --seeds 1..10 --known-failure 'limit: failover.p90' --strict-known --junit r.xml
        has r.xml '<skipped message="known failure'
        ends 1 "$command" "${good[@]}" --seeds 1..10 --known-failure 'limit: failover.p90' --strict-known
    done

    # Timeouts that hardly differ split the votes.
    ends 1 measure split_vote_rate --seeds 1..50 --vary options.election_timeout_max=160ms,2s --limit 'split < 20%'
    says '^ +160ms .* fail$'
    says '^ +2s .* pass$'
    ends 0 measure split_vote_rate --seeds 1..5 --format csv --limit 'terms.min >= 1'
    says '^split,%,mean,'
    says '^terms,,min,1,'
    for kind in curve cumulative; do
        ends 0 measure failover --seeds 1..3 --kind $kind --plot labels.svg \
            --set 'measure.variant[+]={ name: "5% dropped" }' --set "measure.variant[+]={ name: \"'tis 1% loss\" }"
        has labels.svg '>5% dropped<'
        has labels.svg ">'tis 1% loss<"
    done
}

# The limits of a file are for its variants and its seeds.
limits_of_files() {
    local failover='story: "failover" clients { count: 0 } duration: "0s" step { when { leader_exists: true } }
        step { after: "100ms" crash { target { leader: true } } } step { mark {} }
        step { when { leader_exists: true } measure { name: "failover" } }'
    local short=(options.election_timeout_min=25ms options.election_timeout_max=50ms options.heartbeat_interval=5ms)
    local variant limit
    variant="variant { name: 'short' $(printf 'set: "%s" ' "${short[@]}") }"
    for limit in 'failover.median < 100ms' 'failover.max < 110ms'; do
        echo "$failover measure { seeds: 10 limit: '$limit' $variant }" >variants.textproto
        ends 0 measure variants.textproto
        ends 0 run variants.textproto --seeds 1..10
        [[ $limit == *max* ]] || says "^PASSED .*variant=short.*$limit"
        ends 0 hunt variants.textproto --duration 100ms
        ends 1 run variants.textproto --seeds 1..10 --set measure.variant=
        ends 1 run variants.textproto --seeds 1..10 --set 'measure.variant[+]={ name: "as it is" }'
        ends 1 run variants.textproto --seeds 1..10 --set "measure.limit=$limit"
        ends 0 run variants.textproto --seeds 1..10 --set 'measure.limit[+]=failover.mean < 9s'
        says '^PASSED .*failover.mean'
        echo "$failover servers: 3 measure { limit: '$limit' $variant variant { name: 'same' set: 'servers=3' } }" >same.textproto
        ends 1 run same.textproto --seeds 1..10
    done
    # The variants are run for their limits.
    echo "$failover measure { limit: 'failover.max < 5s' limit: 'failover.mean < 5s' $variant }" >holds.textproto
    local strict=(holds.textproto --seeds 1..4)
    ends 0 run "${strict[@]}"
    says '^PASSED .*failover.mean < 5s holds over 4 values'
    ends 0 run "${strict[@]}" --set 'measure.limit[+]=failover.mean < 9s'
    says "^PASSED .*variant=short"
    # But the variants must meet them, too, also if the scenario is one of them.
    local slow='variant { name: "slow" set: "options.election_timeout_min=1500ms" set: "options.election_timeout_max=2s" }'
    local other
    for other in "$variant" 'variant { name: "as it is" }'; do
        for limit in 'failover.max < 1s' 'failover.mean < 1s'; do
            echo "$failover measure { limit: '$limit' $other $slow }" >slow.textproto
            ends 1 run slow.textproto --seeds 1..4
            says "^FAILED .*variant=slow"
        done
    done
    ends 1 hunt slow.textproto --duration 100ms --set measure.seeds=4
    says "^FAILED .*variant=slow"
    limit='failover.max < 110ms'
    ends 0 hunt holds.textproto --duration 100ms
    mkdir halves
    for half in 1 2; do ends 0 run holds.textproto --seeds 1..4 --shard $half/2 --json halves/$half.json; done
    ends 0 run "${strict[@]}" --merge halves
    ends 0 run slow.textproto --seeds 1..4 --set measure.seeds=4 --known-failure 'limit: failover.mean' --strict-known
    sed -i 's/failover.max/outage.max/' holds.textproto # but it has no clients
    ends 2 run "${strict[@]}"

    ends 1 run variants.textproto --seed 1 --set 'measure.limit=failover.max < 90ms' --out given
    ends 1 run given/*
    ends 0 run variants.textproto --seed 1 "${short[@]/#/--set=}" --details
    says 'checked .*the limit failover.max'

    echo "$failover measure { seeds: 101 limit: 'failover.p99 < 2s' }" >seeds.textproto
    ends 0 run seeds.textproto --seeds 1..20
    says '^PASSED .*holds over 101 values'
    ends 0 run seeds.textproto --seed 1 --set measure.seeds=
    ends 0 run seeds.textproto --seed 1 --set measure.seeds=100
    ends 2 run seeds.textproto --seeds 1..20 --set measure.seeds=20
    says '^UNKNOWN .*it needs 100 values'

    # Two slow seeds break a limit that holds over the seeds of the file. Another limit does not hold there either.
    local median seeds seed
    ends 0 measure seeds.textproto --figure failover.median --format csv
    median=$(awk -F, '$1 == "failover" && $3 == "median" { print int($4) + 1 }' out)
    sed -i "s/p99 < 2s/median < ${median}ms/" seeds.textproto
    for seed in $(seq 100); do
        seeds=$seed..$((seed + 1))
        "$program" run seeds.textproto --seeds "$seeds" --set measure.seeds=2 >out 2>err || break
    done
    says '^FAILED .*failover.median'
    ends 0 run seeds.textproto --seeds "$seeds"
    says "^PASSED .*holds over 101 values"
    sed -i "s/median < ${median}ms/median < 50ms/" seeds.textproto
    ends 1 run seeds.textproto --seeds 1..5
    says '^FAILED .*failover.median'
    says 'how it came about'
    ends 1 run seeds.textproto --seeds 1..2 --set 'step[4].within=250ms'
    says '^FAILED .*seed [0-9]+, which was run as a further one'
}

left_out() {
    mkdir files
    echo "story: 'runs' duration: '1s' seed: 1" >files/plain.textproto
    echo "story: 'needs a log' initial { server: 1 term: 2 }" >files/figure.textproto
    for command in "run --json r.json" "hunt --duration 100ms"; do
        # shellcheck disable=SC2206
        local call=($command files --system "$library" "${reports[@]}")
        ends 2 "${call[@]}" --strict-skipped
        has r.xml '<error message="left out: it needs a log'
        ends 0 "${call[@]}"
        has r.xml '<skipped message="left out: it needs a log'
        has r.html 'figure.textproto: left out: it needs a log'
    done
    has r.json '"verdict": "skipped"'
    ends 2 run files --real --strict-skipped "${reports[@]}"
    has r.xml '<error message="left out: it needs a log'
    ends 0 run files --strict-skipped
}

# Only lower bounds are demanded of real times, because the machine may be busy.
real() {
    ends 0 calibrate --duration 300ms --to here.settings
    ends 0 check throughput --set @here.settings
    says 'turn_bytes_max'
    printf 'disk.write=1ms\nnetwork.latency=0s\nclient_network.latency=0s\nprocessor={ turn { constant: "0s" } input: "0s" }\n' >known.settings
    local cell=(bench cluster --payload 4 --concurrency 1 --repeats 1 --messages 5 --warmup-messages 1)
    ends 0 "${cell[@]}" --predict --calibration known.settings --results near.sqlite
    says 'simulated +(1,000|99[0-9]) +1 ms'
    ends 0 "${cell[@]}" --delay 20ms --predict --calibration known.settings --results writes.sqlite
    ends 0 bench show writes.sqlite
    says 'Measured, and predicted'
    ends 0 bench show writes.sqlite --format csv
    awk -F, 'NR > 1 && $13 >= 40e6 { ++found } END { exit found != 2 }' out || fail "no delay"
    # The other build shows the cluster file that its servers get.
    other_build "[ \"\$1\" = serve ] && cat \"\$5\" >>'$PWD/seen'"
    ends 2 "${cell[@]}" --vary options.entries_per_message_max=7,8 --baseline other --loss-max 100 --results turns.sqlite
    [[ $(grep -c 'entries_per_message_max: 7' seen) == 3 ]] || fail "the baseline has not run with the setting"
    ends 2 bench show turns.sqlite --loss-max 100
    says '^UNKNOWN  2 of 2 cells'
    ends 0 "${cell[@]}" --reads 100 --results reads.sqlite --format csv
    awk -F, '$2 == "wavetank" && $18 < $8 { found = 1 } END { exit !found }' out || fail "reads were written"
}

"$part"
