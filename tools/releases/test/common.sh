# A case is a script of a user, as a function case_NAME. It runs in a folder of its own, and prints
# what such a script would rely on. A release has pinned these lines, and a later build must print
# the same. Only of lines that begin with "has " it may print more.
#
# promises/behaviour.py sets these variables:
#   WAVETANK, SHOP_PROGRAM, TEST_CA   programs
#   LIBRARY                           the scenario library of b4c874ca, which stands for a user's files
#   CASES                             this folder
#   P1, P2, P3, H1, H2, H3            free ports for servers, and those for HTTP
# shellcheck shell=bash

# Prints the exit code of a command. Its output goes to the files stdout and stderr.
code_of() {
    "$@" >stdout 2>stderr
    echo "exit $? ${*:2}"
}

# from_json FILE EXPRESSION: prints a Python expression, in which `j` is the content of the file.
from_json() { python3 -c 'import json,sys; j=json.load(open(sys.argv[1])); print(eval(sys.argv[2]))' "$@"; }

shape() { python3 "$CASES/shape.py" "$@"; }

http() { curl -s -m 60 -w ' %{http_code} %{content_type}\n' "$@"; }

# make_leader DIR ID: a leader refuses a transfer to itself, and any for a moment after its election.
make_leader() {
    local port=H$2
    for _ in {1..300}; do
        "$WAVETANK" client --cluster "$1/cluster.textproto" transfer "$2" >/dev/null 2>&1
        curl -s "http://127.0.0.1:${!port}/healthz" | grep -q "\"leader\":$2\b" && echo "$2 leads" && return
        sleep 0.1
    done
}

kill_clusters() {
    for file in */cluster.textproto; do "$WAVETANK" cluster kill --dir "${file%/*}"; done >/dev/null 2>&1
}
trap kill_clusters EXIT

sed 's/within: "2s"/within: "450ms"/' "$LIBRARY/guide/crash_and_recover.textproto" >impatient.textproto
echo 'story: "Calm." servers: 3 clients { count: 1 } duration: "700ms"' >calm.textproto
cat >never.textproto <<END
story: "Never."
servers: 3
step { when { one_leader: true } within: "10s" }
step { expect { metric: TERM min: 1000 } }
duration: "0s"
END
