// What an adapter declares about its Raft. It sets these variables in its function init.
package wavetank

// #include <wavetank_system.h>
import "C"

// The promises of wavetank_traits in wavetank_system.h. Wavetank checks those that are made.
var (
	// ReplacesUselessLeaders promises that clients are served while a majority works and is connected.
	ReplacesUselessLeaders bool
	// CompletesOrders promises that transfers and membership changes succeed in a healthy cluster.
	CompletesOrders bool
)

// The orders that the Raft never gets; see wavetank_unsupported_orders in wavetank_system.h.
var NoOldIDs, NoTransfers, NoLeaderRemoval, NoDemotion bool

// NoCompareAndSet declares that a Store has only reads and writes. It then gets no other operations.
var NoCompareAndSet bool

// StopsOnPurpose declares that a running server may call Host.Stop or os.Exit although its disk is sound. It is then
// started again at once.
var StopsOnPurpose bool

// Learners, if it is set, returns the members that get the log but are no voters. It is called after Look, and has
// the same rules. Only then does the Raft get the order AddLearner.
var Learners func(server Server) []int

func flagIf(isSet bool, flag C.int) C.int {
	if isSet {
		return flag
	}
	return 0
}

//export wavetank_traits
func wavetank_traits() C.int {
	return C.WT_SHARES_CLOCK | C.WT_PASSES_SYSTEM_CALLS |
		flagIf(ShowsOnlyApplied, C.WT_SHOWS_ONLY_APPLIED) |
		flagIf(ReplacesUselessLeaders, C.WT_REPLACES_USELESS_LEADERS) |
		flagIf(CompletesOrders, C.WT_COMPLETES_ORDERS) |
		flagIf(hasHoldUps(), C.WT_HOLDS_UP) |
		flagIf(StopsOnPurpose, C.WT_STOPS_ON_PURPOSE) |
		flagIf(NoCompareAndSet, C.WT_NO_CAS) |
		flagIf(ExactFolderSyncs, C.WT_EXACT_FOLDER_SYNCS) |
		flagIf(Learners == nil, C.WT_NO_LEARNERS)
}

//export wavetank_go_unsupported_orders
func wavetank_go_unsupported_orders() C.int {
	return flagIf(NoOldIDs, C.WT_NO_OLD_IDS) |
		flagIf(NoTransfers, C.WT_NO_TRANSFERS) |
		flagIf(NoDemotion, C.WT_NO_DEMOTION) |
		flagIf(NoLeaderRemoval, C.WT_NO_LEADER_REMOVAL)
}
