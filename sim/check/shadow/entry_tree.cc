// Finds, adds and compares entries. The nodes of one index form a short list, newest first. The
// list has more than one node only where logs have diverged. So it usually takes one comparison to
// find an entry, or to test whether a log contains it.
#include "sim/check/shadow/entry_tree.h"

#include <fmt/format.h>

#include "core/base/failed_check.h"
#include "sim/observe/differences.h"

namespace wavetank {

EntryTree::EntryTree(const Configuration& initial, const std::optional<LogBase>& past) {
    nodes_.emplace_back();
    first_at_index_.emplace_back();
    configurations_.push_back(Placed{initial, {}, {}});
    if (!past) return;
    places_ = IndexPlaces(past->index);
    const uint64_t payload = Payload().digest();
    nodes_.push_back(Node{.term = past->term,
                          .index = past->index,
                          .content = content_of(past->term, EntryKind::Empty, past->clock, payload),
                          .chain = past->chain,
                          .bytes = 0,
                          .payload = payload,
                          .before = {},
                          .next_at_index = {},
                          .origin = {},
                          .event = 0,
                          .configuration = {},
                          .kind = EntryKind::Empty});
    first_at_index_.push_back(kPast);
}

EntryTree::Added EntryTree::find_or_add_rare(EntryId before, const Entry& entry, uint64_t content) {
    const Node& previous = nodes_[before.value()];
    const LogIndex index = previous.index.next();
    const uint64_t place = places_.of(index);
    if (place == first_at_index_.size()) first_at_index_.emplace_back();
    CHECK_CORE(place < first_at_index_.size());  // fails for entries before the initial snapshot
    EntryId& first = first_at_index_[place];
    for (EntryId id = first; id; id = nodes_[id.value()].next_at_index) {
        const Node& other = nodes_[id.value()];
        if (other.before == before && other.content == content) return {id, false};
    }
    CHECK(nodes_.size() < UINT32_MAX);
    const EntryId id(static_cast<uint32_t>(nodes_.size()));
    Node node{.term = entry.term,
              .index = index,
              .content = content,
              .chain = chain_entry(previous.chain, entry),
              .bytes = previous.bytes + entry.payload.size(),
              .payload = entry.payload.digest(),
              .before = before,
              .next_at_index = first,
              .origin = {},
              .event = 0,
              .configuration = previous.configuration,
              .kind = entry.kind};
    if (entry.kind == EntryKind::Configuration) {
        // A payload that cannot be decoded leaves the previous configuration in force. The
        // configuration oracle reports the server that appended it.
        if (auto configuration = decode_configuration(entry.payload.bytes())) {
            configurations_.push_back(
                Placed{std::move(*configuration), id, previous.configuration});
            node.configuration = ConfigurationId(static_cast<uint32_t>(configurations_.size() - 1));
        }
    }
    nodes_.push_back(node);
    first = id;
    return {id, true};
}

EntryId EntryTree::rival_of(EntryId id) const {
    const Node& node = nodes_[id.value()];
    for (EntryId other = first_at_index_[places_.of(node.index)]; other;
         other = nodes_[other.value()].next_at_index) {
        if (other != id && nodes_[other.value()].term == node.term) return other;
    }
    return EntryId();
}

bool EntryTree::contains(EntryId log, EntryId prefix) const {
    const LogIndex index = nodes_[prefix.value()].index;
    if (nodes_[log.value()].index < index) return false;
    // If only one entry was ever seen at this index, every log that reaches it contains it.
    const EntryId first = first_at_index_[places_.of(index)];
    if (first == prefix && !nodes_[first.value()].next_at_index) return true;
    while (nodes_[log.value()].index > index) log = nodes_[log.value()].before;
    return log == prefix;
}

EntryId EntryTree::before_term(EntryId log, Term term) const {
    while (log && nodes_[log.value()].term >= term) log = nodes_[log.value()].before;
    return log;
}

bool EntryTree::is_base(EntryId id, const LogBase& base) const {
    const Node& node = nodes_[id.value()];
    if (base.index != node.index || base.term != node.term || base.chain != node.chain) {
        return false;
    }
    return !id || content_of(base.term, node.kind, base.clock, node.payload) == node.content;
}

Described EntryTree::describe(EntryId id) const {
    if (!id) return {"nothing", {}};
    const Node& node = nodes_[id.value()];
    return described("entry {} of term {}", node.index, node.term);
}

Described EntryTree::describe_log(EntryId last) const {
    return last ? described("a log up to {}", describe(last)) : Described{"an empty log", {}};
}

// A node has its time only as a part of its digest.
std::string EntryTree::difference(const Entry& found, EntryId id) const {
    const Node& node = nodes_[id.value()];
    if (found.term != node.term || content_of(found) == node.content) return "";
    const std::string words =
        field_difference("kind", static_cast<int>(found.kind), static_cast<int>(node.kind)) +
        field_difference("the payload's digest", found.payload.digest(), node.payload);
    return words.empty() ? "; its time or clock error differs" : words;
}

std::string EntryTree::difference(const LogBase& found, EntryId id) const {
    const Node& node = nodes_[id.value()];
    if (found.term != node.term || is_base(id, found)) return "";
    return found.chain == node.chain ? "; its time or clock error differs"
                                     : fmt::format("; the right digest is {:016x}", node.chain);
}

}  // namespace wavetank
