// Processes the events in order, and computes the effect of each completion on the configurations.
#include "sim/check/linearizability/frontier.h"

#include <algorithm>
#include <bit>

namespace wavetank::linearizability {
namespace {

constexpr uint8_t kNoSlot = 255;

constexpr uint32_t kOtherBit = uint32_t{1} << kOtherSlot;

constexpr uint64_t bit_of(unsigned slot) {
    return uint64_t{1} << slot;
}

}  // namespace

// Most pairs differ in their open operations, so one branch tests all of these.
inline bool Frontier::dominates(const Configuration& better, const Configuration& worse) const {
    const uint64_t differ = better.done ^ worse.done;
    const uint64_t rigid = open_ & ~open_observers_ & ~open_absorbable_;
    const uint64_t unsatisfied = worse.done & ~better.done & open_observers_;
    const uint64_t less_free = open_absorbable_ & ~better.absorbable & (differ | worse.absorbable);
    if (((differ & rigid) | unsatisfied | less_free) != 0) return false;
    for (uint32_t rest = class_slots_; rest != 0; rest &= rest - 1) {
        const auto slot = static_cast<unsigned>(std::countr_zero(rest));
        if (better.used[slot] > worse.used[slot]) return false;
    }
    return true;
}

void Frontier::Antichain::clear() {
    for (const Configuration& each : items_) {
        // The configuration may have changed to a value that has no chain here.
        if (each.value < first_of_value_.size()) first_of_value_[each.value] = kNever;
    }
    items_.clear();
    next_.clear();
}

bool Frontier::Antichain::insert(const Configuration& configuration, const Frontier& frontier) {
    if (configuration.value >= first_of_value_.size()) {
        first_of_value_.resize(
            std::max<std::size_t>(configuration.value + 1, 2 * first_of_value_.size()), kNever);
    }
    uint32_t* link = &first_of_value_[configuration.value];
    uint64_t comparisons = 0;
    for (; *link != kNever; comparisons += 2) {
        Configuration& other = items_[*link];
        if (frontier.dominates(other, configuration)) {
            frontier.comparisons_ += comparisons + 1;
            return false;
        }
        if (frontier.dominates(configuration, other)) {
            other.dominated = true;
            *link = next_[*link];
        } else {
            link = &next_[*link];
        }
    }
    frontier.comparisons_ += comparisons;
    const uint32_t first = first_of_value_[configuration.value];
    first_of_value_[configuration.value] = static_cast<uint32_t>(items_.size());
    items_.push_back(configuration);
    next_.push_back(first);
    return true;
}

// After this call the configurations can be visited and changed in place. The set must be cleared
// before the next insert.
void Frontier::Antichain::drop_dominated() {
    std::erase_if(items_, [this](const Configuration& each) {
        first_of_value_[each.value] = kNever;
        return each.dominated;
    });
}

void Frontier::reset() {
    expansions_ = comparisons_ = 0;
    failed_at_ = kNever;
    for (Antichain* each : {&current_, &next_, &pending_}) each->clear();
    slot_of_.assign(problem_.operations().size(), kNoSlot);
    class_slot_.assign(problem_.classes().size(), kNoSlot);
    open_ = open_observers_ = open_writes_ = open_absorbable_ = 0;
    class_slots_ = 0;
    available_ = {};
    other_members_.clear();
    retire_next_ = kNever;
    Configuration start;
    start.value = problem_.initial();
    current_.insert(start, *this);
    current_.drop_dominated();
    cuts_.clear();
}

Progress Frontier::run(uint64_t expansions_max) {
    reset();
    const std::vector<Event>& events = problem_.events();
    for (uint32_t position = 0; position < events.size(); ++position) {
        if (position > retire_next_ && !retire_classes(position)) return Progress::Unable;
        const Event event = events[position];
        if (!event.is_completion) {
            if (!invoke(event.operation, position)) return Progress::Unable;
            continue;
        }
        const unsigned slot = slot_of_[event.operation];
        ++expansions_;
        if (expansions() > expansions_max) return Progress::OutOfBudget;
        if (!complete_alone(slot)) {
            next_.clear();
            pending_.clear();
            // A single completion may use up the budget, so check it after each configuration.
            complete(slot, expansions_max);
            if (expansions() > expansions_max) return Progress::OutOfBudget;
            for (std::size_t i = 0; i < pending_.items().size(); ++i) {
                if (expansions() > expansions_max) return Progress::OutOfBudget;
                if (pending_.items().size() + next_.items().size() > configurations_max_) {
                    return Progress::Unable;
                }
                const Configuration from = pending_.items()[i];
                if (!from.dominated) expand(from, slot);
            }
            next_.drop_dominated();
            if (next_.items().empty()) {
                failed_at_ = position;
                return Progress::Illegal;
            }
            std::swap(current_, next_);
        }
        close_slot(slot);
        if (cuts_max_ > 0 && open_ == 0 && current_.items().size() == 1) {
            remember_cut(position + 1);
        }
    }
    return Progress::Legal;
}

bool Frontier::invoke(uint32_t operation_index, uint32_t position) {
    const KeyOperation& operation = problem_.operations()[operation_index];
    if (operation.optional) return invoke_optional(operation.optional_class, position);
    if (open_ == ~uint64_t{0}) return false;
    const auto slot = static_cast<unsigned>(std::countr_one(open_));
    const uint64_t bit = bit_of(slot);
    slot_operation_[slot] = operation_index;
    slot_of_[operation_index] = static_cast<uint8_t>(slot);
    open_ |= bit;
    if (operation.kind == Kind::Write) open_writes_ |= bit;
    if (operation.kind == Kind::Write || operation.kind == Kind::Append) open_absorbable_ |= bit;
    if (is_observer(operation.kind)) open_observers_ |= bit;
    if (!is_observer(operation.kind) && operation.kind != Kind::Write) return true;
    for (Configuration& each : current_.items()) settle(each);
    return true;
}

bool Frontier::invoke_optional(uint32_t optional_class, uint32_t position) {
    const OptionalClass& the_class = problem_.classes()[optional_class];
    if (the_class.useful_until <= position) {
        if (problem_.difference_until() <= position) return true;
        class_slots_ |= kOtherBit;
        retire_next_ = std::min(retire_next_, problem_.difference_until());
        if (cuts_max_ > 0) other_members_.push_back(problem_.events()[position].operation);
        return ++available_[kOtherSlot] <= UINT16_MAX;
    }
    uint8_t& slot = class_slot_[optional_class];
    if (slot == kNoSlot) {
        if ((class_slots_ | kOtherBit) == ~uint32_t{0}) return false;
        slot = static_cast<uint8_t>(std::countr_one(class_slots_));
        class_slots_ |= uint32_t{1} << slot;
        class_in_slot_[slot] = optional_class;
        available_[slot] = 0;
        retire_next_ = std::min(retire_next_, the_class.useful_until);
    }
    return ++available_[slot] <= UINT16_MAX;
}

// When no later operation can observe what a class wrote, its members are equal to writes of
// kOther. Those matter as long as a later operation can observe a difference. Returns false if
// there are too many of them.
bool Frontier::retire_classes(uint32_t position) {
    retire_next_ = kNever;
    const bool difference = problem_.difference_until() >= position;
    for (uint32_t rest = class_slots_ & ~kOtherBit; rest != 0; rest &= rest - 1) {
        const auto slot = static_cast<unsigned>(std::countr_zero(rest));
        const OptionalClass& the_class = problem_.classes()[class_in_slot_[slot]];
        if (the_class.useful_until >= position) {
            retire_next_ = std::min(retire_next_, the_class.useful_until);
            continue;
        }
        class_slots_ &= ~(uint32_t{1} << slot);
        class_slot_[class_in_slot_[slot]] = kNoSlot;
        available_[kOtherSlot] += available_[slot];
        for (uint32_t i = 0; cuts_max_ > 0 && i < available_[slot]; ++i) {
            other_members_.push_back(problem_.members()[the_class.first_member + i]);
        }
        if (available_[kOtherSlot] > UINT16_MAX) return false;
        for (Configuration& each : current_.items()) {
            each.used[kOtherSlot] = static_cast<uint16_t>(each.used[kOtherSlot] + each.used[slot]);
            each.used[slot] = 0;
        }
    }
    class_slots_ &= ~kOtherBit;
    if (difference && available_[kOtherSlot] > 0) {
        class_slots_ |= kOtherBit;
        retire_next_ = std::min(retire_next_, problem_.difference_until());
    } else if (!difference) {
        available_[kOtherSlot] = 0;
        other_members_.clear();
        for (Configuration& each : current_.items()) each.used[kOtherSlot] = 0;
    }
    return true;
}

const KeyOperation& Frontier::operation_of_class_slot(unsigned slot) const {
    if (slot == kOtherSlot) return kOtherWrite;
    const OptionalClass& the_class = problem_.classes()[class_in_slot_[slot]];
    return problem_.operations()[problem_.members()[the_class.first_member]];
}

// The usual case: one configuration, and no other operation that could change the value. Returns
// false in all other cases.
bool Frontier::complete_alone(unsigned slot) {
    if (current_.items().size() != 1) return false;
    Configuration& only = current_.items().front();
    const uint64_t bit = bit_of(slot);
    const KeyOperation& operation = problem_.operations()[slot_operation_[slot]];
    if ((only.done & bit) != 0) return true;
    // Another operation might have taken effect first. Observers do not matter here, because they
    // do not change the value.
    if (class_slots_ != 0 || (open_ & ~open_observers_ & ~bit) != 0) return false;
    const ValueId value = problem_.apply(operation, only.value);
    if (value == kNoValue) return false;
    // The write was absorbed, or takes effect now. These are two possibilities unless the value is
    // the same.
    if ((only.absorbable & bit) != 0 && value != only.value) return false;
    only.value = value;
    settle(only);
    return true;
}

// Distributes the configurations. Those in which the operation has taken effect, or is absorbable,
// go to `next_`. Those in which it has not taken effect yet go to `pending_`; an absorbable one
// goes to both.
void Frontier::complete(unsigned slot, uint64_t expansions_max) {
    const uint64_t bit = bit_of(slot);
    for (const Configuration& each : current_.items()) {
        if (expansions() > expansions_max) return;
        if (((each.done | each.absorbable) & bit) != 0) offer(each, bit);
        if ((each.done & bit) != 0) continue;
        Configuration pending = each;
        pending.fresh = false;
        pending_.insert(pending, *this);
    }
}

// Adds the configuration to `next_`, without the completed operation.
void Frontier::offer(Configuration configuration, uint64_t bit) {
    configuration.done &= ~bit;
    configuration.absorbable &= ~bit;
    configuration.fresh = false;
    next_.insert(configuration, *this);
}

// Tries every operation that can take effect next in `from`. The operation in `slot` has not taken
// effect there.
void Frontier::expand(const Configuration& from, unsigned slot) {
    const uint64_t bit = bit_of(slot);
    const auto add = [&](const std::optional<Configuration>& child) {
        if (!child) return;
        ++expansions_;
        if ((child->done & bit) != 0) {
            offer(*child, bit);
        } else {
            pending_.insert(*child, *this);
        }
    };
    for (uint64_t rest = open_ & ~open_observers_ & ~from.done; rest != 0; rest &= rest - 1) {
        const auto other = static_cast<unsigned>(std::countr_zero(rest));
        const KeyOperation& operation = problem_.operations()[slot_operation_[other]];
        add(place(from, operation, bit_of(other)));
    }
    for (uint32_t rest = class_slots_; rest != 0; rest &= rest - 1) {
        const auto unknown = static_cast<unsigned>(std::countr_zero(rest));
        if (from.used[unknown] >= available_[unknown]) continue;
        auto child = place(from, operation_of_class_slot(unknown), 0);
        if (!child) continue;
        // An unused operation leaves more choices. So use it only if it changes the value or
        // absorbs something.
        if (child->value == from.value && child->absorbable == from.absorbable) continue;
        ++child->used[unknown];
        add(child);
    }
}

// Returns `from` after `operation` has taken effect. `bit` is its slot, or 0 if its outcome is
// unknown.
std::optional<Frontier::Configuration> Frontier::place(const Configuration& from,
                                                       const KeyOperation& operation,
                                                       uint64_t bit) const {
    const bool write = operation.kind == Kind::Write;
    // The previous write would be absorbable if this one had taken its place.
    if (write && from.fresh) return std::nullopt;
    const ValueId value = problem_.apply(operation, from.value);
    if (value == kNoValue) return std::nullopt;
    Configuration to = from;
    to.value = value;
    to.done |= bit;
    to.absorbable &= ~bit;
    if (write || operation.kind == Kind::Take) to.absorbable |= open_absorbable_ & ~to.done;
    const uint64_t satisfied = to.done & open_observers_;
    settle(to);
    to.fresh = write && (to.done & open_observers_) == satisfied;
    return to;
}

// Marks observers that agree with the value as done, and open writes of the same value as
// absorbable.
void Frontier::settle(Configuration& configuration) const {
    const uint64_t candidates = open_observers_ | open_writes_;
    const uint64_t settled = configuration.done | configuration.absorbable;
    for (uint64_t rest = candidates & ~settled; rest != 0; rest &= rest - 1) {
        const uint64_t bit = rest & -rest;
        const auto slot = static_cast<unsigned>(std::countr_zero(rest));
        const KeyOperation& operation = problem_.operations()[slot_operation_[slot]];
        if (problem_.apply(operation, configuration.value) != configuration.value) continue;
        uint64_t& where =
            (open_observers_ & bit) != 0 ? configuration.done : configuration.absorbable;
        where |= bit;
    }
}

void Frontier::close_slot(unsigned slot) {
    const uint64_t keep = ~bit_of(slot);
    for (Configuration& each : current_.items()) {
        each.done &= keep;
        each.absorbable &= keep;
    }
    open_ &= keep;
    open_observers_ &= keep;
    open_writes_ &= keep;
    open_absorbable_ &= keep;
}

void Frontier::remember_cut(uint32_t position) {
    const Configuration& only = current_.items().front();
    Cut cut{position, only.value, {}};
    for (uint32_t rest = class_slots_; rest != 0; rest &= rest - 1) {
        const auto slot = static_cast<unsigned>(std::countr_zero(rest));
        for (uint32_t i = only.used[slot]; i < available_[slot]; ++i) {
            if (slot == kOtherSlot) {
                cut.unused.push_back(other_members_[i]);
                continue;
            }
            const OptionalClass& the_class = problem_.classes()[class_in_slot_[slot]];
            cut.unused.push_back(problem_.members()[the_class.first_member + i]);
        }
    }
    if (cuts_.size() == cuts_max_) cuts_.erase(cuts_.begin());
    cuts_.push_back(std::move(cut));
}

std::vector<ValueId> Frontier::possible_values() const {
    std::vector<ValueId> values;
    for (const Configuration& each : current_.items()) values.push_back(each.value);
    std::sort(values.begin(), values.end());
    values.erase(std::unique(values.begin(), values.end()), values.end());
    return values;
}

}  // namespace wavetank::linearizability
