#!/bin/bash
# A file of `shrink` fails while its bug is there, also after unrelated changes, and passes without it.
#   usage: shrunk_tests.sh WAVETANK [BUG...]
# It prints a line for each bug: the seeds and assumptions of its file, the verdicts after three
# changes of timing, and the verdict with the fix. The bugs are model-written. Default: all.
set -euo pipefail
program=$(realpath "$1")
shift
here=$(dirname "$(realpath "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

declare -A bugs=(
    [votes_for_anyone]='s/ && up_to_date && / \&\& /'
    [refuses_too_late]='s/#ifdef STUDENT_REFUSES_TOO_LATE/#if 1/'
    [ignores_disk_errors]='s/WT_STOP_ON_ERROR/WT_GO_ON_AFTER_ERROR/'
    [votes_twice]='s/ && (s->disk->vote == 0 || s->disk->vote == from)//'
    [unsynced_vote]='/wt_store_vote(s->disk, term, vote)/{n;d}'
    [unsynced_entries]='/if (is_new) wt_journal_sync/d'
    [half_commits]='s/copies \* 2 <= s->host->servers/copies * 2 < s->host->servers/'
    [half_elects]='s/votes \* 2 > s->host->servers/votes * 2 >= s->host->servers/'
    [counts_old_votes]='s/m->term != s->disk->term || !m->success/!m->success/'
    [keeps_votes]='/memset(s->votes/d'
    [longer_log_wins]='s/m->log_term > last_term || (m->log_term == last_term && \(.*\));/\1;/'
    [no_log_term_check]='s/wt_store_term_at(s->disk, m->index) != m->log_term/0/'
    [commits_unchecked_entries]='s/m->commit < reply.index ? m->commit : reply.index/m->commit < s->disk->last ? m->commit : s->disk->last/'
    [follows_old_leader]='s/if (m->term == s->disk->term) {/if (s->role != WT_LEADER) {/'
    [always_truncates]='s/is_new = wt_store_term_at(s->disk, index) != term/is_new = 1/'
)
changes=(
    's/    s->host = host;/& host->random(host);/'
    's/wt_election_timeout(s->host)/& * 21 \/ 20/'
    's/TIMER, s->host->heartbeat_interval/& * 4 \/ 5/; s/BATCH_MAX = 64/BATCH_MAX = 48/'
)

# raft SED_SCRIPT...: builds raft.so. Each script must change the source.
raft() {
    cp "$here/raft.c" raft.c
    for script in "$@"; do
        sed -i.old "$script" raft.c
        ! cmp -s raft.c raft.c.old || { echo "this does not fit: $script" >&2 && exit 70; }
    done
    cc -O2 -shared -fPIC -I "$(dirname "$program")/library/include" raft.c -o raft.so
}
verdict() { { "$program" run kept.textproto --quiet --stop-on-failure || true; } | grep -oE -m1 '^(PASS|FAIL|UNKNOWN)'; }

wrong=0
chosen=("$@")
(($# > 0)) || mapfile -t chosen < <(printf '%s\n' "${!bugs[@]}" | sort)
for bug in "${chosen[@]}"; do
    raft "${bugs[$bug]}"
    seed=$({ "$program" run --swarm --system ./raft.so --seeds 1..20000 --stop-on-failure --details 2>/dev/null || true; } |
        sed -nE 's/^seed ([0-9]+) fail$/\1/p' | sed -n 1p)
    "$program" shrink --swarm --seed "${seed:?the swarm misses $bug}" --system ./raft.so --to kept.textproto \
        --duration 3m >/dev/null 2>&1
    verdicts=()
    for change in "${changes[@]}"; do
        raft "${bugs[$bug]}" "$change"
        verdicts+=("$(verdict)")
    done
    raft
    verdicts+=("$(verdict)")
    printf '%-26s %-44s %s assumed: %s\n' "$bug" "$(grep '^sample' kept.textproto)" "$(grep -c 'assume: true' kept.textproto)" "${verdicts[*]}"
    [[ ${verdicts[*]} == 'FAIL FAIL FAIL PASS' ]] || { cat kept.textproto && wrong=1; }
    # This bug needs an election after a commit, so its file has a situation.
    [[ $bug != votes_for_anyone ]] || grep -q 'assume: true' kept.textproto || wrong=1
done
exit $wrong
