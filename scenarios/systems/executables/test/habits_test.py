#!/usr/bin/env python3
"""Tests the verdicts of --exec with the correct server of habits.c, and with defects in it.

usage: habits_test.py WAVETANK PART [FIRST_SEED SEEDS]

  swarm       each habit passes the swarm; SEEDS are for each habit
  conditions  for each kind of client and each set of patterns, a true condition never fails, its
              opposite never passes, and a condition that the servers show is judged
  saved       for the same systems, a saved failure fails again with the same command
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent.parent
WORDS = "{id} {peers} {dir} {heartbeat_ms} {election_ms}"


def repeated(option, *values):
    return [word for value in values for word in (option, value)]


REQUESTS = ("read=GET /kv/{key}", "write=PUT /kv/{key} {value}",
            "cas=PUT /kv/{key}?if={expected} {value}", "value=200 {value}", "ok=200")
# By name: the habit that speaks it, and the options.
CLIENTS = {
    "line": ("", ["--client", "line:28000"]),
    "etcd": ("etcd", ["--client", "etcd:28000"]),
    "http": ("http", ["--client", "http:28000", *repeated(
        "--http", *REQUESTS, "absent=404", "mismatch=412", "refused=503 ask {leader}",
        "refused=307 ask {leader}", "unknown=504")]),
    "http_200": ("http,errors_are_200", ["--client", "http:28000", *repeated(
        "--http", *REQUESTS, "absent=200 Error: no rows", "mismatch=200 Error: no rows",
        "refused=200 Error: not *", "unknown=200 Error: *")]),
    "program": ("no_front", ["--client", "line:28000", "--client-exec",
                             "HABITS=only_front ./server {id}"]),
}
ROLES = "node {id} became {role} at term {term}"
LEADERS = "node {id} {role=leader}became leader at term {term}"
FOLLOWERS = "node {id} {role=follower}became follower at term {term}"
# By name: the habit that prints it, the patterns, and the facts that they show.
STATUS = {
    "nothing": ("", [], set()),
    "leaders": ("", [LEADERS], {"wins"}),
    "followers": ("", [LEADERS, FOLLOWERS], {"wins", "leads"}),
    "roles": ("", [ROLES], {"wins", "leads", "roles"}),
    "votes": ("", [ROLES, "voted for {vote} in term {term}"], {"wins", "leads", "roles"}),
    "report": ("report", [], {"wins", "leads", "roles", "commit"}),
}
# Each habit with its client and its patterns.
HABITS = [
    ("late_log", "line", "votes"), ("late_log", "etcd", "followers"),
    ("coloured_log", "line", "roles"), ("log_to_stdout", "http", "leaders"),
    ("only_changes_of_role", "line", "roles"), ("alarming_log", "line", "votes"),
    ("slow_start", "line", "roles"), ("slow_restart", "http", "report"),
    ("one_starts_late", "line", "nothing"), ("own_timeouts", "etcd", "leaders"),
    ("late_port", "line", "nothing"), ("only_loopback", "http", "followers"),
    ("redirects", "http", "nothing"), ("names_nobody", "line", "report"),
    ("forwards", "line", "nothing"), ("forwards", "etcd", "roles"),
    ("silent_followers", "line", "roles"), ("closes", "http", "nothing"),
    ("split_answers", "line", "leaders"), ("slow_answers", "line", "nothing"),
    ("unsure", "http", "roles"), ("hangs_up", "line", "nothing"), ("busy", "http", "votes"),
    ("gives_up", "line", "report"), ("says_continue", "http", "nothing"),
    ("chunked", "etcd", "nothing"), ("long_header", "http", "nothing"), ("crlf", "line", "nothing"),
    ("no_cas", "line", "roles"), ("", "http_200", "nothing"),
    ("", "program", "roles"),
]
SYSTEMS = [("line", "nothing"), ("http", "leaders"), ("etcd", "followers"), ("program", "roles"),
           ("http_200", "votes"), ("line", "report")]

# Server 1 is cut off for 2 s before it can be elected, and then follows the leader.
BEFORE = """clients { count: 1 think { constant: "100ms" } } duration: "0s"
step { partition { shape: ISOLATE target { servers: 1 } } }
step { at: "2s" wait {} }
"""
AFTER = BEFORE + 'step { heal_network {} } step { after: "3s" wait {} }\n'
# What is true then, and the fact that it needs.
CONDITIONS = [
    (BEFORE, "leader_exists: true", "leads"),
    (BEFORE, "one_leader: true", "leads"),
    (BEFORE, "server { target { servers: 1 } is: CANDIDATE }", "roles"),
    (BEFORE, "server { target { servers: 1 } is_not: FOLLOWER }", "roles"),
    (BEFORE, "server { target { servers: 1 } is_not: LEADER }", "leads"),
    (BEFORE, "metric: TERM min: 4", "roles"),
    (BEFORE, "server { target { servers: 1 } is_not: CAUGHT_UP }", "commit"),
    (AFTER, "server { target { followers: true } is: FOLLOWER }", "roles"),
    (AFTER, "one_leader: true", "leads"),
    (AFTER, "committed: 5", "commit"),
]


def build(name, change=None):
    source = (HERE / "server.c").read_text()
    if change:
        assert change[0] in source, change
        source = source.replace(*change)
    pathlib.Path(f"{name}.c").write_text(source)
    subprocess.run(["cc", "-O1", "-pthread", f'-DSERVER_SOURCE="{name}.c"', "-I.", "-o", name,
                    HERE / "habits.c"], check=True)


def command_of(habit, client, status, server="server"):
    habits = filter(None, [habit, CLIENTS[client][0], STATUS[status][0]])
    return ["--exec", f"HABITS={','.join(habits)} ./{server} {WORDS}"]


def options_of(habit, client, status, server="server"):
    return [*command_of(habit, client, status, server), *CLIENTS[client][1],
            *repeated("--status", *STATUS[status][1])]


def ends(code, *words):
    done = subprocess.run([WAVETANK, *words], capture_output=True, text=True, check=False)
    if done.returncode != code:
        print(f"exit code {done.returncode} instead of {code}: {words}\n{done.stdout}{done.stderr}")
        MISTAKES.append(words)
    return done.stdout


def swarm(first="1", seeds="1"):
    for number, system in enumerate(HABITS):
        start = int(first) + number * int(seeds)
        last = start + int(seeds) - 1
        ends(0, "run", "--swarm", "--seeds", f"{start}..{last}", *options_of(*system))
    # A round is judged on slow links, which must not keep these servers from electing a leader.
    ends(0, "run", "--swarm", "--seed", "601236", *options_of("slow_answers", "line", "nothing"))
    pathlib.Path("crowd.textproto").write_text("""story: "Hundreds of clients wait at once."
        clients { count: 200 keys: 200 request_timeout: "2s" } duration: "0s"
        step { when { operations_ok: 1 } mark {} }
        step { when { operations_ok: 400 since_mark: true } within: "1500ms" }""")
    ends(0, "run", "crowd.textproto", "--seed", first, *options_of("slow_answers", "http", "roles"))


def conditions():
    os.mkdir("files")
    for number, (steps, condition, _) in enumerate(CONDITIONS):
        for name, text in (("true", condition), ("false", f"not {{ {condition} }}")):
            pathlib.Path(f"files/{name}{number}.textproto").write_text(
                f'story: "It is {name}." {steps} step {{ expect {{ {text} }} }}')
    pathlib.Path("files/plain.textproto").write_text(f'story: "It asks nothing." {BEFORE}')
    for client, status in SYSTEMS:
        facts = STATUS[status][2]
        ends(int("leads" in facts), "run", "files", "--seed", "1", "--json", "runs.json",
             *options_of("", client, status))
        result = json.loads(pathlib.Path("runs.json").read_text())
        records = [run["record"] for run in result["runs"]]
        failed = {each["scenario"] for each in records if each["verdict"] == "fail"}
        left_out = {row["scenario"] for row in result["left_out"]}
        for number, (_, condition, need) in enumerate(CONDITIONS):
            both = {f"true{number}", f"false{number}"}
            right = ({f"false{number}"}, set()) if need in facts else (set(), both)
            if (failed & both, left_out & both) != right:
                print(f"{client}, {status}: {condition}: failed", failed & both,
                      "and left out", left_out & both)
                MISTAKES.append(condition)


def saved():
    build("forgetful", ("put_entry(first, second, rest + 1)", 'put_entry(first, second, "NOP -")'))
    pathlib.Path("restart.textproto").write_text("""story: "All restart." duration: "0s"
        step { when { operations_ok: 20 } stop_clients {} }
        step { after: "100ms" crash { target { all: true } restart_after: "10ms" } }
        step { after: "100ms" wait {} }""")
    for client, status in SYSTEMS:
        out = f"{client}_{status}"
        ends(1, "run", "restart.textproto", "--seed", "1", "--out", out,
             *options_of("", client, status, "forgetful"))
        ends(1, "run", out, *command_of("", client, status, "forgetful"))
        ends(0, "run", out, *command_of("", client, status))


WAVETANK = os.path.realpath(sys.argv[1])
MISTAKES = []
with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    build("server")
    {"swarm": swarm, "conditions": conditions, "saved": saved}[sys.argv[2]](*sys.argv[3:])
sys.exit(bool(MISTAKES))
