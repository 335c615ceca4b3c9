package script

import (
	"strings"

	"raftsim/internal/model/rule"
)

// Audit makes the nodes show their state after all other checks: it isolates them, cuts their power, lets them recover,
// and reads every key.
type Audit struct {
	// Without names the faults that it must not inject.
	Without []string
	// SnapshotWrites, if not 0, bounds the writes with which it first makes a leader send a snapshot.
	SnapshotWrites int
}

// mostSnapshotWrites bounds [Audit].SnapshotWrites.
const mostSnapshotWrites = 100_000

// Rule provokes the situations in which one of Raft's rules matters, after all other checks.
type Rule struct {
	// Name is one of [rule.Names].
	Name string
	// Without names the faults that it must not inject.
	Without []string
}

// Key implements [Want].
func (Audit) Key() string { return "audit" }

// Key implements [Want].
func (Rule) Key() string { return "rule" }

// ProvokingFaults returns the names of the faults that an [Audit] or a [Rule] may inject.
func ProvokingFaults() []string {
	return []string{"delay", "crash", "pause", "clock", "duplicate", "slow-disk"}
}

// provocation reads an audit or a rule.
func (r *reader) provocation(f fields, want pair) (Want, bool) {
	var without []string
	listed := true
	if n := f.get("without"); n != nil {
		without, listed = r.names(n, "fault", "faults", ProvokingFaults())
	}
	if want.key == "audit" {
		audit := Audit{Without: without}
		if n := f.get("snapshot_writes"); n != nil {
			writes, ok := r.integer(n, 1, mostSnapshotWrites)
			audit.SnapshotWrites, listed = int(writes), listed && ok
		}
		return audit, r.only(want.value, "all") && listed
	}
	name, ok := r.word(want.value, "rule", rule.Names())
	return Rule{name, without}, ok && listed
}

func (w *writer) provocation(key, value string, without []string) {
	w.key(2, "- "+key, value)
	if len(without) > 0 {
		w.key(4, "without", "["+strings.Join(without, ", ")+"]")
	}
}
