package activity

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
)

func define(code string, about failure.Topic, detail, rule string) *failure.Kind {
	return failure.Define(failure.Kind{Check: script.Progress, Code: code, About: about, Detail: detail, Rule: rule})
}

const (
	unfinished  = "is unfinished after {duration} without a fault{other_text}"
	ruleCatchUp = "in Raft, a leader retries until a follower has its entries, and backs up or sends a snapshot if the " +
		"follower rejects them (§5.3, §7)"
)

// The findings.
var (
	CatchUpSlow = define("catch-up-slow", failure.Stall,
		"the {name} of {node}, which has {last} of the {other_last} entries of leader {peer}, "+unfinished, ruleCatchUp)
	CatchUpFails = define("catch-up-keeps-failing", failure.Stall,
		"the {name} of {node} by leader {peer} keeps failing, and "+unfinished, ruleCatchUp)
	ElectionSlow = define("election-slow", failure.Stall, "the election among {group:and} "+unfinished,
		"in Raft, a connected majority elects a leader within a few timeouts (§5.2)")
	ChangeSlow = define("membership-change-slow", failure.Votes,
		"leader {node} is asked again and again to {text}, and the change "+unfinished,
		"a leader with a connected cluster commits a membership change like any other entry (dissertation §4.1)")
	TransferFails = define("transfer-fails", failure.Votes,
		"the leadership transfer from {node} to {peer} at {from} fails without a fault: {text}; {count} of {limit} "+
			"transfers failed so",
		"a leader brings its successor up to date and sends it TimeoutNow, and the successor wins the next term "+
			"(dissertation §3.10)")
)

// Defines reports whether a kind is one of this package's findings.
func Defines(k *failure.Kind) bool {
	return slices.Contains([]*failure.Kind{CatchUpSlow, CatchUpFails, ElectionSlow, ChangeSlow, TransferFails}, k)
}
