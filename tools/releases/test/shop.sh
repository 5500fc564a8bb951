# Services that are written against the headers of b4c874ca (shop/shop.cc). common.sh tells how cases work.
# shellcheck shell=bash
# shellcheck disable=SC2010,SC2012,SC2035,SC2046,SC2086 # no path has a space, and variables hold several words

case_own_tests() {
    S=$SHOP_PROGRAM
    code_of $S test --seeds 1..10 --jobs 1
    code_of env SHOP=v2 $S test --seeds 1..5 --jobs 1
    code_of $S run $LIBRARY/guide/crash.textproto
    code_of $S check $LIBRARY/guide/crash.textproto
}

case_own_commands() {
    S=$SHOP_PROGRAM
    code_of $S backup --set a --set b --jobs=x --real --completion w
    cat stdout
    code_of $S backup --text --real
    cat stdout
}

case_lazy_expiry() {
    code_of env SHOP=lazy $SHOP_PROGRAM test --seeds 1..20 --jobs 1
    head -1 stdout | cut -d' ' -f1-6
    code_of env SHOP=lazy $SHOP_PROGRAM run $LIBRARY/guide/crash.textproto
}

case_real_service() {
    S=$SHOP_PROGRAM
    C="--cluster c/cluster.textproto"
    code_of $S cluster start --dir c --port $P1
    code_of $S client $C hold a
    cat stdout
    code_of $S client $C hold a
    code_of $S list $C
    cat stdout
    code_of $S client $C ask held
    cat stdout
    http -d 'hold b' http://127.0.0.1:$H1/v1/command
    http -d 'hold b' http://127.0.0.1:$H2/v1/command
    http http://127.0.0.1:$H3/v1/query/held
    for c in status "member list" "snapshot 1"; do code_of $WAVETANK client $C $c; done
    code_of $WAVETANK cluster status --dir c
    code_of $WAVETANK inspect c/1
    code_of $WAVETANK cluster kill --dir c 3
    code_of $S cluster start --dir c 3
    code_of $WAVETANK cluster stop --dir c
}

case_next_release_is_another_class() {
    S=$SHOP_PROGRAM
    C="--cluster c/cluster.textproto"
    code_of $S cluster start --dir c --port $P1
    code_of $S client $C hold a
    for i in 1 2 3; do
        $S cluster stop --dir c $i >/dev/null
        code_of env SHOP=v2 $S cluster start --dir c $i
    done
    code_of env SHOP=v2 $S client $C ask held
    cat stdout
    $S cluster kill --dir c 2>/dev/null
}

case_one_thread() {
    cc -shared -fPIC -o slow.so $CASES/slow_sync.c
    D=$(mktemp -d -p /dev/shm)
    echo "cluster: 1 servers { id: 1 host: '127.0.0.1' port: $P1 http_port: $H1 } servers { id: 2 host: '127.0.0.1' port: $P2 } servers { id: 3 host: '127.0.0.1' port: $P3 }" >c.textproto
    for i in 1 2 3; do
        SHOP=thread LD_PRELOAD=./slow.so $SHOP_PROGRAM serve --id $i --cluster c.textproto --data $D/$i --create 2>$i.log &
        servers+=($!)
    done
    curl -s --retry 20 --retry-all-errors --retry-delay 1 --fail -o /dev/null http://127.0.0.1:$H1/readyz
    for c in 1 2 3 4 5 6; do
        curl -s -d add $(yes http://127.0.0.1:$H1/v1/command | head -400) >$c.answers &
        clients+=($!)
    done
    wait "${clients[@]}"
    kill "${servers[@]}"
    wait
    rm -r $D
    # Each server stalls many times in 2000 commands. A few more may be lost to an election.
    echo "enough answers: $(($(cat *.answers | grep -c '^[0-9]') > 2000))"
    if grep -q 'another thread' *.log; then echo "two threads"; else echo "one thread"; fi
}

case_time_after_a_restart() {
    S=$SHOP_PROGRAM
    C="--cluster c/cluster.textproto"
    $S cluster start --dir c --port $P1 >/dev/null
    before=$($S client $C time) stopped=$SECONDS
    $S cluster stop --dir c
    sleep 5
    $S cluster start --dir c >/dev/null
    outside=$((SECONDS - stopped))
    inside=$(($($S client $C time) - before))
    echo "the outage is not counted: $((outside - inside >= 3))"
    $S cluster kill --dir c
}
