# The commands of the simulator. common.sh tells how cases work.
# shellcheck shell=bash
# shellcheck disable=SC2010,SC2012,SC2035,SC2046,SC2086 # no path has a space, and variables hold several words

case_readme_first_run() {
    code_of $WAVETANK run leader_partitioned --seed 7
    head -1 stdout | cut -d: -f1
    code_of $WAVETANK replay 7 leader_partitioned --narrate 1..40
    grep -qE '^ +[0-9]+ +[0-9.]+ ' stdout && echo "numbered events with their times"
    code_of $WAVETANK run leader_partitioned --seed 7 --details
    tail -2 stdout | sed -E 's/[0-9a-f]{16}/D/'
    code_of $WAVETANK replay 7 leader_partitioned --details
    tail -2 stdout | sed -E 's/[0-9a-f]{16}/D/'
    code_of $WAVETANK replay 7 leader_partitioned
    head -1 stdout | cut -d: -f1
    code_of $WAVETANK replay 7 leader_partitioned --until 100 --server 2
}

case_readme_many_seeds() {
    code_of $WAVETANK run $LIBRARY/elections --seeds 1..3 --junit out/junit.xml --out out/failures --json s.json --digests d.txt --jobs 1
    head -1 stdout | cut -d' ' -f1-9
    shape s.json
    shape out/junit.xml
    ls out
    grep -o '<testcase [^>]*' out/junit.xml | sed 's/ time="[^"]*"//'
    grep -o '<testsuites\? [^>]*' out/junit.xml | sed -E 's/ (time|timestamp|hostname)="[^"]*"//g'
    from_json s.json '[(r["file"],r["record"]["seed"],r["record"]["verdict"]) for r in j["runs"]][:4]'
    sed -E 's/[0-9a-f]{16}/D/' d.txt | head -4
}

case_swarm_ci() {
    code_of $WAVETANK run --swarm --seeds 1..30 --junit s.xml --junit-flavor gitlab --out out/failures --json s.json --jobs 1
    shape s.xml
    shape s.json
    grep -o '<testcase [^>]*' s.xml | sed 's/ time="[^"]*"//'
}

case_junit_of_failures() {
    for f in strict gitlab; do
        code_of $WAVETANK run never.textproto calm.textproto --seeds 1..12 --junit $f.xml --junit-flavor $f --out o$f --jobs 1
        shape $f.xml
        grep -o '<testcase [^>]*' $f.xml | sed 's/ time="[^"]*"//'
        grep -o '<failure [^>]*' $f.xml | grep -o 'type="[^"]*"' | uniq -c
        grep -o '<testsuites\? [^>]*' $f.xml | sed -E 's/ (time|timestamp|hostname)="[^"]*"//g'
    done
}

case_attachments_of_failures() {
    code_of $WAVETANK run never.textproto --seeds 1..12 --junit s.xml --junit-flavor gitlab --out out --jobs 1
    grep -c ATTACHMENT s.xml
}

case_folder_for_each_failure() {
    code_of $WAVETANK run never.textproto --seeds 1..20 --out out/failures --jobs 1
    echo "folders: $(ls out/failures | wc -l)"
    n=0
    for s in $(seq 20); do
        $WAVETANK run out/failures/never-seed-$s >/dev/null 2>&1
        [ $? = 1 ] && n=$((n + 1))
    done
    echo "repeatable from their folder: $n"
}

case_folders_of_two_commands() {
    code_of $WAVETANK run never.textproto --seeds 1..2 --out out --jobs 1
    code_of $WAVETANK run never.textproto --seeds 3..4 --out out --jobs 1
    ls out
    code_of $WAVETANK run out/never-seed-1
}

case_failure_folder() {
    code_of $WAVETANK run never.textproto --seed 7 --out out
    ls out/never-seed-7
    shape out/never-seed-7/record.json
    from_json out/never-seed-7/record.json '[(f["oracle"],f["verdict"],f["message"]) for f in j["findings"]]'
    code_of $WAVETANK run out/never-seed-7
    code_of $WAVETANK replay out/never-seed-7
    code_of $WAVETANK shrink out/never-seed-7 --for 2s --to s.textproto
    code_of $WAVETANK run s.textproto
    code_of $WAVETANK explain out/never-seed-7 --to e.html
}

case_many_runs_in_json() {
    code_of $WAVETANK run calm.textproto --seeds 1..300 --json s.json --junit s.xml --jobs 1
    from_json s.json 'len(j["runs"])'
    shape s.json
    grep -c '<testcase ' s.xml
    grep -o '<testsuites\? [^>]*' s.xml | grep -o ' tests="[0-9]*"'
}

case_regression_seed_with_range() {
    (
        echo '# Fails with seed 777, and with 39 of the seeds 1..100: x'
        cat calm.textproto
    ) >r.textproto
    for o in "" "--seed 3" "--seeds 1..4" "--seeds 3" "--seeds 1..4 --shard 1/2" "--seeds 1..4 --shard 2/2"; do
        code_of $WAVETANK run r.textproto $o --json s.json --jobs 1
        from_json s.json '[r["record"]["seed"] for r in j["runs"]]'
    done
}

case_shrunk_message_fault() {
    printf '# Fails with seed 1, and with 59 of the seeds 1..100: command 11 of session 2 is\nstory: "Each command of a client session is executed once."\nservers: 1\nmessage_fault { from_client: 1 to: 1 number: 20 fate: DUPLICATED }\n' >r.textproto
    code_of $WAVETANK run r.textproto
    code_of $WAVETANK run r.textproto --seeds 1..20 --jobs 1
    printf 'story: "A message between two servers is lost."\nservers: 3\nmessage_fault { from: 2 to: 3 number: 20 fate: LOST }\nduration: "2s"\n' >m.textproto
    code_of $WAVETANK run m.textproto --seeds 1..20 --jobs 1
    head -1 stdout | cut -c1-8
}

case_shard_and_merge() {
    for p in 1 2; do
        code_of $WAVETANK run --swarm --seeds 1..6 --shard $p/2 --json parts/$p.json --jobs 1
        from_json parts/$p.json '[r["record"]["seed"] for r in j["runs"]]'
    done
    code_of $WAVETANK run --swarm --seeds 1..6 --merge parts --out out
    code_of $WAVETANK run --swarm --seeds 1..8 --merge parts
}

case_matrix() {
    code_of $WAVETANK run --matrix calm.textproto --seeds 1 --json s.json --junit s.xml --jobs 1
    from_json s.json 'len(j["runs"])'
    grep -o '<testcase [^>]*' s.xml | sed 's/ time="[^"]*"//' | sed 's/^/has /'
    code_of $WAVETANK run --matrix $LIBRARY/guide/crash.textproto --seeds 1..1 --details --jobs 1
    grep -A12 'option matrix' stdout | tail -n +2 | tr -s ' ' | head -4
}

case_print_scenario() {
    code_of $WAVETANK run --swarm --seed 17 --print-scenario
    cp stdout s.textproto
    code_of $WAVETANK run s.textproto --seed 17
    code_of $WAVETANK check s.textproto
}

case_guide() {
    for f in crash crash_and_recover crash_under_load; do
        code_of $WAVETANK run $LIBRARY/guide/$f.textproto --seeds 1..3 --jobs 1
        code_of $WAVETANK check $LIBRARY/guide/$f.textproto
    done
    code_of $WAVETANK check $LIBRARY/elections
    code_of $WAVETANK run impatient.textproto --seeds 1..20 --jobs 1
    code_of $WAVETANK run impatient.textproto --seeds 1..20 --stop-on-failure --jobs 1
    code_of $WAVETANK run calm.textproto --seeds fresh --for 200ms --jobs 1
    code_of $WAVETANK run calm.textproto --coverage
    code_of $WAVETANK run calm.textproto --check-determinism
}

case_quiet() {
    code_of $WAVETANK run calm.textproto --quiet
    wc -l <stdout
    code_of $WAVETANK run never.textproto --quiet
    wc -l <stdout
}

case_folder_with_other_files() {
    mkdir s
    cp calm.textproto s/
    echo 'story: "A draft." servers: 3 step { nonsense }' >s/draft.txtpb
    echo 'node { name: "x" }' >s/graph.pbtxt
    code_of $WAVETANK run s
    rm s/draft.txtpb
    code_of $WAVETANK run s
    mkdir old
    cp never.textproto old/
    ln -s ../old s/link
    code_of $WAVETANK run s
}

case_check_folder_with_cluster_file() {
    mkdir s
    cp calm.textproto s/
    echo 'cluster: 1 servers { id: 1 host: "127.0.0.1" port: 7001 }' >s/cluster.textproto
    code_of $WAVETANK check s
    code_of $WAVETANK run s
}

case_explain_formats() {
    code_of $WAVETANK explain 7 never.textproto
    ls *.html
    for f in perfetto shiviz jepsen mermaid; do code_of $WAVETANK explain 7 impatient.textproto --as $f --to $f.out; done
    shape perfetto.out
    head -1 shiviz.out
    head -1 mermaid.out | cut -d: -f1
    grep -o ':[a-z]* ' jepsen.out | sort -u | sed 's/^/has /'
    code_of $WAVETANK check-history jepsen.out
}

case_trace() {
    code_of $WAVETANK run $LIBRARY/guide/crash.textproto --seed 1 --trace t.jsonl
    shape t.jsonl
    python3 -c 'import json; print(*sorted({"has kind "+json.loads(l).get("kind","") for l in open("t.jsonl")}),sep="\n")'
}

case_replay_comparisons() {
    code_of $WAVETANK run calm.textproto --seed 1 --details
    d=$(tail -1 stdout | awk '{print $2}')
    $WAVETANK replay 1 calm.textproto --digest $d >/dev/null
    echo $?
    code_of $WAVETANK replay 1 calm.textproto --digest 1
    $WAVETANK replay 1 calm.textproto --digest $d --until 5 >/dev/null 2>&1
    echo "with --until: $?"
}

case_hunt() {
    code_of $WAVETANK hunt never.textproto --for 1s --jobs 1 --dir one
    ls one
    code_of $WAVETANK hunt calm.textproto --for 300ms --jobs 1 --dir two
    code_of $WAVETANK hunt --dir all --merge one --merge two
    ls all
    code_of $WAVETANK hunt --for 300ms --jobs 1 --guided --dir g
}

case_diff() {
    code_of $WAVETANK diff $WAVETANK 2 --swarm
    code_of $WAVETANK diff $WAVETANK 2 calm.textproto --to diff.html
}

case_histories() {
    e() { printf '{:process %s, :type %s, :f %s, :value %s}\n' "$@"; }
    e 0 :invoke :write 1 0 :ok :write 1 1 :invoke :read nil 1 :ok :read 0 >lost.edn
    code_of $WAVETANK check-history lost.edn
    code_of $WAVETANK check-history lost.edn --initial 0
    e 0 :invoke :write 1 0 :ok :write 1 1 :invoke :read nil 1 :ok :read 1 >ok.edn
    code_of $WAVETANK check-history ok.edn
    e 0 :invoke :write 1 0 :ok :write 1 1 :invoke :read nil 1 :ok :read nil >nil_after_write.edn
    code_of $WAVETANK check-history nil_after_write.edn
    e 0 :invoke :write 1 0 :ok :write 1 >only_writes.edn
    code_of $WAVETANK check-history only_writes.edn
    e 0 :invoke :write 1 0 :ok :write 1 1 :invoke :cas '[1 2]' 1 :fail :cas '[1 2]' 1 :invoke :read nil 1 :ok :read 1 >failed_cas.edn
    code_of $WAVETANK check-history failed_cas.edn
    e 0 :invoke :write 1 0 :ok :write 1 1 :invoke :read nil 1 :ok :read '"1"' >quoted.edn
    code_of $WAVETANK check-history quoted.edn
    e 0 :invoke :write 1 0 :info :write :timed-out 1 :invoke :read nil 1 :ok :read 1 >info.edn
    code_of $WAVETANK check-history info.edn
    e 0 :invoke :write 1 0 :ok :write nil 1 :invoke :read nil 1 :ok :read 1 >ok_without_value.edn
    code_of $WAVETANK check-history ok_without_value.edn
    e 0 :invoke :cas '[nil 2]' 0 :ok :cas true 1 :invoke :read nil 1 :ok :read 2 >cas_true.edn
    code_of $WAVETANK check-history cas_true.edn
}

case_option_as_value() {
    code_of $WAVETANK run never.textproto --out --details
    ls -d -- --* 2>/dev/null
    code_of $WAVETANK run calm.textproto --seeds=1..2 --jobs=1
    code_of $WAVETANK run calm.textproto --se 1
    code_of $WAVETANK run calm.textproto --for 1 --seeds 1..2 --jobs 1
}

case_large_scenarios() {
    echo 'story: "Many clients." servers: 3 clients { count: 1000 lanes: 40 } duration: "20ms"' >c.textproto
    code_of $WAVETANK check c.textproto
    echo 'story: "Long." servers: 3 step { repeat { times: 40000 step { mark {} } step { mark {} } } }' >r.textproto
    code_of $WAVETANK check r.textproto
    python3 -c 'print("story: \"" + "word " * 300 + "\" servers: 3 duration: \"1s\"")' >s.textproto
    code_of $WAVETANK run s.textproto --json s.json
}

case_timeout() {
    echo 'story: "Slow." servers: 5 clients { count: 50 } duration: "100h"' >s.textproto
    code_of $WAVETANK run s.textproto --timeout 300ms --jobs 1
}

case_version() {
    $WAVETANK --version | head -1 | cut -d' ' -f1
}

case_new_system() {
    for l in c cpp rust go; do
        code_of $WAVETANK new system --language $l $l
        (
            cd $l || exit
            find . -type f | sort | sed "s/^/has $l /"
        )
    done
}
