#!/bin/sh
# Gets Debian's source of libraft 0.15 into FOLDER/raft, and removes the causes that README.md and the manual name.
# The failures then disappear, so they are not the adapter's. The changes are experiments, not meant for production.
#     repair.sh FOLDER [CAUSE]
# CAUSE names one cause that stays, so that its bug can be seen alone.
set -eu
kept=${2:-}
mkdir -p "$1/apt/lists/partial"
cd "$1/apt"
if ! [ -f raft_0.15.0-1.dsc ]; then
    # shellcheck disable=SC2016 # apt expands these names.
    apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) main' 'Label: Debian' 'Component: main' |
        sort -u >sources.list
    set -- -qq -o Dir::Etc::sourcelist="$PWD/sources.list" -o Dir::Etc::sourceparts=- \
        -o Dir::State::lists="$PWD/lists" -o Dir::Cache="$PWD"
    apt-get "$@" update
    apt-get "$@" source --download-only raft=0.15.0-1
fi
rm -rf ../raft
dpkg-source -q --no-copy -x raft_0.15.0-1.dsc ../raft
cd ../raft/src

cause() { [ "$1" != "$kept" ]; }
within() { file=$1 scope=$2; } # The next edits are in the function or structure whose first line has this text.
edit() {                       # before|after|instead TEXT NEW, where TEXT is a part of exactly one line
    how=$1 text=$2 new=$3 scope=$scope awk '
        /^[a-z]/ && index($0, ENVIRON["scope"]) { inside = 1 }
        inside && (at = index($0, ENVIRON["text"])) {
            ++count
            if (ENVIRON["how"] == "before") $0 = ENVIRON["new"] "\n" $0
            else if (ENVIRON["how"] == "after") $0 = $0 "\n" ENVIRON["new"]
            else $0 = substr($0, 1, at - 1) ENVIRON["new"] substr($0, at + length(ENVIRON["text"]))
        }
        /^}/ { inside = 0 }
        { print }
        END { exit count != 1 }' "$file" >edited || { echo "$scope in $file has not exactly one $2" >&2; exit 1; }
    mv edited "$file"
}

# New fields and functions for the repairs. They change nothing by themselves.
within ../include/raft.h 'struct raft'
edit after 'unsigned max_catch_up_round_duration;' '    raft_index compared; /* With the leader of compared_term. */
    raft_term compared_term;
    raft_index seen_stored; /* The value of last_stored when the disk was last seen to work. */
    raft_time seen_at;
    struct raft_entry applied_members; /* The configuration at configuration_index. */'
cat >repairs.h <<'END'
#pragma once
#include "configuration.h"
#include "convert.h"
#include "entry.h"
#include "log.h"

/* The last index up to which the log is known to equal that of the present leader. */
static inline raft_index compared(struct raft *r) {
    return r->compared_term == r->current_term ? r->compared : 0;
}
static inline bool isVoter(const struct raft_configuration *members, raft_id id) {
    return configurationIndexOfVoter(members, id) < members->n;
}
static inline void keepMembers(struct raft *r, const struct raft_entry *entry) {
    raft_free(r->applied_members.buf.base);
    entryCopy(entry, &r->applied_members);
}
/* The index of the last configuration before `index`. */
static inline raft_index changeBefore(struct raft *r, raft_index index) {
    while (--index > r->last_applied) {
        const struct raft_entry *entry = logGet(&r->log, index);
        if (entry != NULL && entry->type == RAFT_CHANGE) return index;
    }
    return r->configuration_index;
}
/* Whether a change that is not known to be committed has taken the vote from this server. */
static inline bool isLeaving(struct raft *r) {
    if (r->configuration_uncommitted_index <= 1 || isVoter(&r->configuration, r->id)) return false;
    const raft_index index = changeBefore(r, r->configuration_uncommitted_index);
    const struct raft_entry *entry = index > r->last_applied ? logGet(&r->log, index) : &r->applied_members;
    struct raft_configuration members = {0};
    configurationDecode(&entry->buf, &members);
    const bool was_voter = isVoter(&members, r->id);
    configurationClose(&members);
    return was_voter;
}
/* Whether the log, a write or a send still refers to this entry. */
static inline bool isHeld(struct raft_log *log, raft_index index, raft_term term) {
    const struct raft_entry_ref *ref = log->refs == NULL ? NULL : &log->refs[(index - 1) % log->refs_size];
    while (ref != NULL && !(ref->count > 0 && ref->index == index && ref->term == term)) ref = ref->next;
    return ref != NULL;
}
END
sed -i '/^#include "tracing.h"/a #include "repairs.h"' client.c convert.c election.c membership.c recv_*.c \
    replication.c snapshot.c start.c tick.c
within raft.c 'raft_init('
edit after 'r->last_stored = 0;' '    r->compared = r->compared_term = r->seen_stored = r->seen_at = 0;
    r->applied_members.buf.base = NULL;'
within raft.c 'ioCloseCb('
edit after 'raft_free(r->address);' '    raft_free(r->applied_members.buf.base);'
within replication.c 'applyChange('
edit after 'r->configuration_index = index;' '    keepMembers(r, logGet(&r->log, index));'
within snapshot.c 'snapshotRestore('
edit before 'r->commit_index =' '    raft_free(r->applied_members.buf.base);
    configurationEncode(&r->configuration, &r->applied_members.buf);'
within start.c 'raft_start('
edit after 'r->last_applied = 1;' '        keepMembers(r, &entries[0]);'

# --- Replication ---
if cause never_compared; then # Paper figure 2: a follower confirms and commits only what it has compared.
    within replication.c 'replicationAppend('
    edit after '*rejected = 0;' '    r->compared = max(compared(r), args->prev_log_index + args->n_entries);
    r->compared_term = r->current_term;'
    for function in 'replicationAppend(' 'appendFollowerCb('; do
        within replication.c "$function"
        edit before 'r->commit_index = min(' '        const raft_index committed = r->commit_index;'
        edit after 'r->commit_index = min(' \
            '        r->commit_index = max(committed, min(r->commit_index, compared(r)));'
    done
    edit after 'result.last_log_index =' '    result.last_log_index = min(result.last_log_index, compared(r));'
    within recv_append_entries.c 'recvAppendEntries('
    edit after 'result->last_log_index = r->last_stored;' \
        '    if (result->rejected == 0 && result->last_log_index > compared(r)) result->last_log_index = compared(r);'
fi
if cause earlier_terms; then # Paper 5.4.2.
    within replication.c 'replicationQuorum('
    edit before 'for (i = 0;' '    if (logTermOf(&r->log, index) < r->current_term) return;'
fi
# Paper 8: a new leader appends an empty entry, so that it can commit the entries of earlier terms.
within convert.c 'convertToLeader('
edit before 'size_t n_voters =' '    const struct raft_buffer empty = {raft_calloc(1, 8), 8};
    rv = logAppend(&r->log, r->current_term, RAFT_BARRIER, &empty, NULL);
    if (rv == 0) rv = replicationTrigger(r, logLastIndex(&r->log));
    if (rv != 0) return rv;'
if cause hung_leader; then # Thesis 10.2.1: a majority commits an entry, whatever the leader has stored.
    for function in 'replicationUpdate(' 'appendLeaderCb('; do
        within replication.c "$function"
        edit after 'replicationQuorum(' '    for (unsigned k = 0; k < r->configuration.n; k++)
        replicationQuorum(r, progressMatchIndex(r, k));'
    done
fi
if cause hung_follower; then # A follower whose disk hangs stops answering, so check-quorum does not count it.
    within recv_append_entries.c 'recvAppendEntries('
    edit before '/* Echo back' '    if (r->last_stored >= logLastIndex(&r->log) || r->last_stored != r->seen_stored) {
        r->seen_stored = r->last_stored;
        r->seen_at = r->io->time(r->io);
    } else if (r->io->time(r->io) - r->seen_at > 10 * r->election_timeout) {
        entryBatchesDestroy(args->entries, args->n_entries);
        return 0;
    }'
fi
if cause lost_follower; then # Entries in the snapshot are committed, so they match.
    within replication.c 'checkLogMatchingProperty('
    edit before 'if (local_prev_term == 0) {' \
        '    if (local_prev_term == 0 && args->prev_log_index <= r->log.offset) return 0;'
    within replication.c 'deleteConflictingEntries('
    edit before 'if (local_term > 0 &&' '        if (local_term == 0 && entry_index <= r->log.offset) continue;'
fi
if cause other_snapshot; then # Paper figure 13: only an entry of the same term makes a snapshot needless.
    within replication.c 'replicationInstallSnapshot('
    edit after 'local_term = logTermOf(' '    if (local_term > args->last_term) local_term = 0;'
fi
if cause returning_entry; then # A removed entry cannot be appended again while a write or a send refers to it.
    within replication.c 'replicationAppend('
    edit after '*async = true;' '    for (j = i; j < args->n_entries; j++) {
        if (!isHeld(&r->log, args->prev_log_index + 1 + j, args->entries[j].term)) continue;
        entryBatchesDestroy(args->entries, args->n_entries);
        return 0;
    }'
fi
if cause unknown_leader; then
    within replication.c 'sendAppendEntriesResult('
    edit before 'message.type =' \
        '    if (r->state != RAFT_FOLLOWER || r->follower_state.current_leader.id == 0) return;'
fi

# --- Elections and transfers ---
if cause two_leaders; then # The only voter also starts a new term.
    within convert.c 'convertToCandidate('
    edit before 'return convertToLeader(r);' '        r->candidate_state.in_pre_vote = false;
        if ((rv = electionStart(r)) != 0) return rv;'
fi
if cause second_vote; then # The target of a transfer gets no second vote in a term.
    within election.c 'electionVote('
    edit before 'if (!args->pre_vote && r->voted_for' '    is_transferee = false;'
fi
if cause pre_vote_term; then # A rejected pre-vote tells the candidate the higher term.
    within recv_request_vote.c 'recvRequestVote('
    edit before 'message.type =' \
        '    if (args->pre_vote && args->term < r->current_term) result->term = r->current_term;'
fi
if cause lasting_disruption; then # A transfer allows only one election against a leader.
    within tick.c 'tickCandidate('
    edit before 'return electionStart(r);' '        r->candidate_state.disrupt_leader = false;'
fi
if cause rising_term; then # Each election begins with a pre-vote, also a repeated one.
    within tick.c 'tickCandidate('
    edit before 'return electionStart(r);' '        r->candidate_state.in_pre_vote = r->pre_vote;'
fi
if cause early_campaign; then # A server does not campaign before it has stored its entries or its snapshot.
    within convert.c 'convertToCandidate('
    edit before 'convertClear(r);' \
        '    if (r->last_stored < logLastIndex(&r->log)) { convertClearFollower(r); return 0; }'
fi
if cause early_transfer; then # Thesis 3.10: the target must have the whole log.
    within client.c 'raft_transfer('
    edit before 'if (progressIsUpToDate(r, i)) {' '    if (progressMatchIndex(r, i) == logLastIndex(&r->log))'
    within replication.c 'replicationUpdate('
    edit before 'if (progressIsUpToDate(r, i) &&' '            if (progressMatchIndex(r, i) == logLastIndex(&r->log))'
fi

# --- Membership ---
if cause no_vote; then # Thesis 4.1: a server votes without consulting its configuration.
    within election.c 'electionVote('
    edit after 'local_server = configurationGet(' '    local_server = &(const struct raft_server){.role = RAFT_VOTER};'
    within tick.c 'tickFollower('
    edit after 'server = configurationGet(' '    if (!isVoter(&r->configuration, r->id) && electionTimerExpired(r))
        r->follower_state.current_leader.id = 0;'
fi
if cause no_leader; then # Thesis 4.2.2: a server campaigns until its removal is committed, but has no vote itself.
    within tick.c 'tickFollower('
    edit after 'server = configurationGet(' \
        '    if (electionTimerExpired(r) && isLeaving(r)) return convertToCandidate(r, false);'
    within convert.c 'convertToCandidate('
    edit before 'assert(server != NULL);' '    if (isLeaving(r)) return electionStart(r);'
    within convert.c 'convertToLeader('
    edit before 'if (n_voters == 1 &&' '    if (isLeaving(r)) return 0;'
    within election.c 'electionStart('
    edit before 'assert(voting_index < r->configuration.n);' '    if (!isLeaving(r))'
    edit before 'assert(voting_index < n_voters);' '    if (!isLeaving(r))'
fi
if cause own_contact; then # A leader that is no voter does not count itself for check-quorum.
    within tick.c 'checkContactQuorum('
    edit after 'bool recent_recv =' '        if (server->id == r->id && server->role != RAFT_VOTER) continue;'
fi
if cause early_change; then # A leader changes the members only after it has committed an entry of its term.
    within membership.c 'membershipCanChangeConfiguration('
    edit before 'if (r->leader_state.promotee_id != 0) {' \
        '    if (logTermOf(&r->log, r->commit_index) != r->current_term) { rv = RAFT_CANTCHANGE; goto err; }'
fi
if cause compacted_members; then
    within membership.c 'membershipRollback('
    edit after 'entry = logGet(' '    if (entry == NULL) entry = &r->applied_members;'
fi
if cause members_at_start; then # The last configuration in the log may be uncommitted.
    within start.c 'restoreMostRecentConfiguration('
    edit before 'r->configuration_index = index;' '    if (index > r->commit_index) {
        r->configuration_uncommitted_index = index;
        index = r->configuration_index > 0 ? r->configuration_index : 1;
    }'
    # So a log can have several configurations that are not known to be committed.
    within replication.c 'deleteConflictingEntries('
    edit before 'rv = membershipRollback(r);' '                const raft_index earlier = changeBefore(r, entry_index);
                if (earlier > r->last_applied)
                    rv = membershipUncommittedChange(r, earlier, logGet(&r->log, earlier));
                else'
    within replication.c 'applyChange('
    edit before 'if (r->state == RAFT_LEADER) {' '    if (r->configuration_uncommitted_index > index) return;'
fi
if cause members_in_snapshot; then # A snapshot has the configuration of its last entry, and replaces any other.
    within replication.c 'takeSnapshot('
    edit before 'snapshot->configuration_index =' '    if (r->configuration_uncommitted_index != 0) {
        configurationClose(&snapshot->configuration);
        configurationInit(&snapshot->configuration);
        configurationDecode(&r->applied_members.buf, &snapshot->configuration);
    }'
    within snapshot.c 'snapshotRestore('
    edit before 'r->commit_index =' '    r->configuration_uncommitted_index = 0;'
fi

# --- Disk errors ---
if cause removed_twice; then # A leader stops after a failed write, because its followers may have the entries.
    within replication.c 'appendLeaderCb('
    edit after 'struct raft_apply *apply;' '        if (r->state != RAFT_UNAVAILABLE) convertToUnavailable(r);'
    edit before 'logTruncate(' '        if (logGet(&r->log, request->index) != NULL)'
fi
if cause use_after_free; then # The old configuration is gone when the append fails, so the server stops.
    within client.c 'clientChangeConfiguration('
    edit after 'logTruncate(' '    convertToUnavailable(r);'
    for function in 'raft_add(' 'raft_remove('; do
        within client.c "$function"
        edit before 'raft_configuration_close(' '    if (configuration.servers != r->configuration.servers)'
    done
fi
if cause failed_campaign; then # The states of a follower and of a candidate share their memory.
    within convert.c 'convertToCandidate('
    edit after 'raft_free(' \
        '        r->follower_state.current_leader.id = 0; r->follower_state.current_leader.address = NULL;'
fi

# --- The backend raft_uv ---
if cause overtaking_barrier; then # A barrier that waits at the first segment comes before a new one.
    within uv_append.c 'UvBarrier('
    edit after 'barrier->cb = cb;' \
        '    if (uv->barrier == NULL && !QUEUE_IS_EMPTY(&uv->append_segments)) uv->barrier = uvGetCurrentAliveSegment(uv)->barrier;'
fi
if cause lost_barrier; then # A barrier that comes during another one runs after it, also if its segments are closed by then.
    within uv.h 'struct uv'
    edit after 'struct UvBarrier *barrier;' '    struct UvBarrier *next_barrier;'
    within uv.c 'raft_uv_init('
    edit after 'uv->barrier = NULL;' '    uv->next_barrier = NULL;'
    within uv_append.c 'UvBarrier('
    edit after 'barrier->cb = cb;' '    if (uv->barrier != NULL) uv->next_barrier = barrier;'
    within uv_append.c 'uvAppendMaybeStart('
    edit after 'assert(segment != NULL);' \
        '    if (uv->next_barrier != NULL && uv->next_barrier->blocking && segment->barrier == NULL) return 0;'
    within uv_append.c 'UvUnblock('
    edit after 'uv->barrier = NULL;' '    struct UvBarrier *next = uv->next_barrier;
    queue *head;
    uv->next_barrier = NULL;
    QUEUE_FOREACH(head, &uv->append_segments) {
        if ((QUEUE_DATA(head, struct uvAliveSegment, queue))->barrier == next) next = NULL;
    }
    if (next != NULL) {
        uv->barrier = next;
        if (QUEUE_IS_EMPTY(&uv->finalize_reqs) && uv->finalize_work.data == NULL) next->cb(next);
        return;
    }'
fi
if cause write_after_error; then # A server stops after a disk error, because later writes would leave a gap.
    sed -i 's/uv->errored = true;/__builtin_abort();/' uv*.c
fi
if cause unsynced_segment_names; then # Each new name of a segment is durable before the next one is given.
    within uv_fs.c 'UvFsTruncateAndRenameFile('
    edit instead 'return 0;' 'return UvFsSyncDir(dir, errmsg);'
fi
if cause unsynced_start; then # What an earlier process has left may be only in the page cache, even after a sync.
    within uv.c 'uvLoad('
    edit after 'uv = io->impl;' '    if ((rv = UvFsSyncDir(uv->dir, io->errmsg)) != 0) return rv;'
    within uv_fs.c 'UvFsTruncateAndRenameFile('
    edit before 'rv = UvOsFsync(fd);' '    char page[4096];
    for (off_t at = 0, got; at < (off_t)size; at += got) {
        got = pread(fd, page, sizeof page, at);
        if (got <= 0 || pwrite(fd, page, (size_t)got, at) != got) __builtin_abort();
    }'
fi
if cause short_segment; then # A batch that a crash has cut off is torn, like one with a wrong checksum.
    within uv_segment.c 'uvLoadEntriesBatch('
    edit after '"read data");' '        rv = RAFT_CORRUPT;
        goto err_after_header_decode;'
fi
