# Real servers, their clients, and HTTP. common.sh tells how cases work.
# shellcheck shell=bash
# shellcheck disable=SC2010,SC2012,SC2035,SC2046,SC2086 # no path has a space, and variables hold several words

case_local_cluster() {
    C="--cluster three/cluster.textproto"
    code_of $WAVETANK cluster start --dir three --port $P1
    sed -E 's/[0-9]+/N/g' stdout
    ls three | sed 's/^/has /'
    for c in "put colour green" "get colour" "append colour ish" "cas colour greenish red" \
        "cas colour no x" "get none" "delete colour" "delete colour" "put -- -x -y" "get -- -x" \
        "member list" "snapshot 1" "--request-id a append k v" "--request-id a append k v" \
        "--request-id a append k other" "get k" "put dash -" "get dash"; do
        code_of $WAVETANK client $C $c
        case $c in member* | snap*) head -1 stdout | tr -s ' ' | sed 's/, leads//' ;; *) cat stdout ;; esac
    done
    code_of $WAVETANK client $C status
    head -1 stdout | tr -s ' '
    code_of $WAVETANK cluster status --dir three
    head -1 stdout | tr -s ' '
    grep -o 'http://[^ ]*' stdout
    code_of $WAVETANK cluster kill --dir three 2
    code_of $WAVETANK client $C get k
    code_of $WAVETANK client $C status
    grep -o -m1 'no answer' stdout
    code_of $WAVETANK cluster start --dir three 2
    code_of $WAVETANK cluster pause --dir three 3
    code_of $WAVETANK cluster resume --dir three 3
    code_of $WAVETANK cluster reload --dir three
    make_leader three 2
    code_of $WAVETANK inspect three/1
    tail -1 stdout
    code_of $WAVETANK cluster stop --dir three
    code_of $WAVETANK inspect three/1 --entries 1..3
    head -1 stdout | tr -s ' '
    grep -oE '^[a-z]+ ' stdout | sed 's/^/has /'
    code_of $WAVETANK client $C --timeout 300ms get k
    code_of $WAVETANK client $C --timeout 300ms status
    code_of $WAVETANK cluster status --dir three
}

case_http_readme() {
    $WAVETANK cluster start --dir three --port $P1 >/dev/null
    U=http://127.0.0.1:$H1
    http -X PUT --data-binary green $U/v1/kv/colour
    http $U/v1/kv/colour
    http $U/v1/kv/colour?raw
    http -X PUT --data-binary blue "$U/v1/kv/colour?expected=red"
    http -X PUT --data-binary blue "$U/v1/kv/colour?expected=green"
    http -d ish $U/v1/kv/colour
    http -X DELETE $U/v1/kv/colour
    http $U/v1/kv/colour
    head -c 2000000 /dev/zero | http --data-binary @- -X PUT $U/v1/kv/colour
    http -X PUT -H 'Idempotency-Key: 1' -d a $U/v1/kv/i
    http -X PUT -H 'Idempotency-Key: 1' -d b $U/v1/kv/i
    http -X PUT -d a $U/v1/kv/a+b/c%20d
    http $U/v1/kv/a+b/c%20d
    http -H 'Host: other.example' $U/v1/kv/i
    http -H 'Origin: http://other.example' -d x $U/v1/kv/i
    echo chunks | http -T - $U/v1/kv/chunked
    http $U/v1/kv/chunked
    http -X PUT $U/v1/kv/no_body
    http $U/v1/kv/no_body
    http -X POST $U/v1/kv/no_body
    http -0 -X PUT -d v $U/v1/kv/old
    http -0 -X PUT $U/v1/kv/old
    http -X PUT -H 'Content-Encoding: identity' -d v $U/v1/kv/identity
    http $U/v1/kv/i?foo=1
    curl -s $U/v1/members >m.json
    shape m.json
    curl -s --retry 10 --fail $U/healthz >z.json
    shape z.json
    curl -s $U/livez >z.json
    shape z.json
    curl -s $U/metrics | grep -E '^# (TYPE|UNIT|EOF)' | sed 's/^/has /'
    for accepted in '*/*' 'text/plain' 'text/plain;version=0.0.4;q=0.5,*/*;q=0.1' \
        'application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5'; do
        type=$(curl -s -o metrics -w '%{content_type}' -H "Accept: $accepted" $U/metrics)
        echo "$accepted: $type, last line $(tail -1 metrics | cut -c1-5)"
    done
    make_leader three 1
    # A leader answers 503 while an earlier change, or its first entry, is not committed.
    for change in '{"remove": 3}' '{"add": 3, "as": "voter"}'; do
        http --fail --retry 20 --retry-delay 1 --json "$change" $U/v1/members | tail -1
    done
    http --fail --retry 20 --retry-delay 1 --json '{}' $U/v1/transfer -o /dev/null
    $WAVETANK cluster stop --dir three
}

case_http_plus() {
    $WAVETANK cluster start --dir one --port $P1 --servers 1 >/dev/null
    U=http://127.0.0.1:$H1
    http -X PUT --data-binary 'a b' $U/v1/kv/k
    http -X PUT -d new "$U/v1/kv/k?expected=a+b"
    http $U/v1/kv/k
    http -X PUT --data-binary 'a+b' $U/v1/kv/p
    http -X PUT -d new "$U/v1/kv/p?expected=a+b"
    http $U/v1/kv/p
    $WAVETANK cluster stop --dir one
}

case_http_encoded_value() {
    $WAVETANK cluster start --dir one --port $P1 --servers 1 >/dev/null
    U=http://127.0.0.1:$H1
    echo hello | gzip -n >v.gz
    http -X PUT -H 'Content-Encoding: gzip' --data-binary @v.gz $U/v1/kv/page
    curl -s $U/v1/kv/page?raw | cmp -s - v.gz
    echo "read back whole: $?"
    http -X PUT -H 'Content-Encoding: utf-8' -d text $U/v1/kv/text
    http -X PUT -H 'Content-Range: bytes 0-3/4' -d text $U/v1/kv/whole
    http -X PUT -H 'Content-Range: bytes 2-3/4' -d xt $U/v1/kv/part
    $WAVETANK cluster stop --dir one
}

case_cuttable() {
    D="--dir five"
    code_of $WAVETANK cluster start $D --servers 5 --cuttable --port $P1
    code_of $WAVETANK cluster partition $D 1
    cat stdout
    code_of $WAVETANK cluster heal $D
    cat stdout
    code_of $WAVETANK cluster partition $D 1,2 4,5
    cat stdout
    code_of $WAVETANK cluster partition $D --one-way --how stall 1 2
    code_of $WAVETANK cluster heal $D
    code_of $WAVETANK cluster stop $D
}

case_tls() {
    $TEST_CA --dir ca --cluster 4711 --server 1 --server 2 --server 3 --client client=read+write+admin --client reader=read >/dev/null 2>&1
    C="--cluster sealed/cluster.textproto"
    code_of $WAVETANK cluster start --dir sealed --tls ca --port $P1
    code_of $WAVETANK client $C put colour green
    code_of $WAVETANK client $C --as-client reader put colour red
    code_of $WAVETANK client $C --as-client reader get colour
    cat stdout
    code_of $WAVETANK cluster stop --dir sealed
}

case_serve() {
    echo "cluster: 4711 servers { id: 1 host: '127.0.0.1' port: $P1 } servers { id: 2 host: '127.0.0.1' port: $P2 role: SPARE }" >c.textproto
    C="--cluster c.textproto"
    code_of $WAVETANK serve --id 1 $C --data d1
    $WAVETANK serve --id 1 $C --data d1 --create 2>log1 &
    one=$!
    $WAVETANK serve --id 2 $C --data d2 --join 2>log2 &
    two=$!
    code_of $WAVETANK client $C put k v
    code_of $WAVETANK client $C member add 2
    code_of $WAVETANK client $C member remove 2
    code_of $WAVETANK client $C member add 2 --as learner
    code_of $WAVETANK serve --id 1 $C --data d1
    kill -HUP $one
    code_of $WAVETANK client $C get k
    kill $one $two
    wait $one
    echo $?
    wait $two
    echo $?
    grep -o -m1 'leads term' log1
    code_of $WAVETANK serve --id 1 $C --data d1 --create
    ls d1
}

case_host_with_port() {
    echo "cluster: 4711 servers { id: 1 host: '127.0.0.1' port: $P1 } servers { id: 2 host: '127.0.0.1:$P2' port: $P2 role: SPARE }" >c.textproto
    timeout 2 $WAVETANK serve --id 2 --cluster c.textproto --data d2 --join 2>log
    echo "the server with that host: exit $?"
}

case_torture() {
    code_of $WAVETANK torture --dir t --seconds 2 --seed 3
    grep ' operations.* of unknown outcome' stdout | sed -E 's/[0-9][0-9.,]*/N/g'
    ls t | sed 's/^/has /'
}

case_bench() {
    code_of $WAVETANK bench cluster --servers 1 --payload 4,200 --concurrency 2 --repeats 1 --duration 200ms --warmup 50ms --out b.sqlite --format csv
    head -1 stdout | tr , '\n' | cat -n | sed 's/^/has /'
    cut -d, -f1-4 stdout
    code_of $WAVETANK bench show b.sqlite --format markdown
    grep -m1 '^|' stdout | tr -s ' '
    code_of $WAVETANK bench show b.sqlite --format json
    [ -s stdout ] && shape stdout | grep -vF '.warnings[]' # they depend on the machine's load
    python3 - <<END
import sqlite3
results = sqlite3.connect("b.sqlite")
for table, in results.execute("select name from sqlite_master").fetchall():
    for column in results.execute(f"pragma table_info({table})"):
        print("has", table, column[1])
END
    code_of $WAVETANK bench cluster --servers 1 --payload 200 --rate 500 --repeats 1 --duration 200ms --warmup 50ms --out r.sqlite
    code_of $WAVETANK bench show b.sqlite r.sqlite --format csv
    wc -l <stdout
}
