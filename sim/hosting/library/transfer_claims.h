// A library says when it has transferred its leadership. Such a claim is true if the target has led
// the term of the order, or wins the next election after it. The claim may come before that.
// If the library shows no terms, each server that becomes leader begins one. If it has never shown
// a leader, its word must do.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "core/base/ids.h"

namespace wavetank {

class TransferClaims {
 public:
    struct Claim {
        ServerId target;
        Term ordered_in;
    };
    // The term for a server that shows `shown` now; zero means that it shows none.
    Term term_of(Term shown) const {
        return shown || winners_.empty() ? shown : winners_.rbegin()->first;
    }
    void on_claim(const Claim& claim) { open_.push_back(claim); }
    void on_win(ServerId server, Term shown) {
        shows_terms_ |= shown != Term();
        if (!shown && shows_terms_) return;
        winners_.try_emplace(shown ? shown : term_of(shown).next(), server);
    }

    // The number of claims that have become true since the last call.
    std::size_t take_true_ones() {
        std::size_t count = 0;
        std::erase_if(open_, [&](const Claim& claim) {
            const auto then = winners_.find(claim.ordered_in);
            const auto next = winners_.upper_bound(claim.ordered_in);
            const bool is_true = (!claim.ordered_in && winners_.empty()) ||
                                 (then != winners_.end() && then->second == claim.target) ||
                                 (next != winners_.end() && next->second == claim.target);
            count += is_true ? 1 : 0;
            return is_true || next != winners_.end();
        });
        return count;
    }

 private:
    std::map<Term, ServerId> winners_;
    std::vector<Claim> open_;
    bool shows_terms_ = false;
};

}  // namespace wavetank
