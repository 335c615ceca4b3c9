package script

import (
	"strconv"
	"strings"
	"time"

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
	// Load is for the rule [rule.SnapshotRecovery]. [rule.CrashRecovery] uses its Writes.
	Load SnapshotLoad
}

// SnapshotLoad is the load that a follower misses, so that it needs a snapshot.
type SnapshotLoad struct {
	// Writes is [DefaultSnapshotWrites] if it is 0. ValueSize, if not 0, pads each value.
	Writes, ValueSize int
	// Idle is the time that passes after the writes.
	Idle time.Duration
	// Requested is set if the nodes are then asked for a snapshot.
	Requested bool
}

// loadKeys are the keys of a [SnapshotLoad].
var loadKeys = []string{"snapshot_writes", "snapshot_value_size", "snapshot_idle", "snapshot_requested"}

const (
	// DefaultSnapshotWrites is enough for a threshold that has been lowered for tests.
	DefaultSnapshotWrites = 100
	// maxSnapshotBytes bounds the values of a [SnapshotLoad], which the history keeps in memory.
	maxSnapshotBytes = 256 << 20
)

// Key implements [Want].
func (Audit) Key() string { return "audit" }

// Key implements [Want].
func (Rule) Key() string { return "rule" }

// ProvokingFaults returns the names of the faults that an [Audit] or a [Rule] may inject.
func ProvokingFaults() []string {
	return []string{"delay", "crash", "pause", "clock", "duplicate", "slow-disk"}
}

// SweepFaults is like [ProvokingFaults], for an [Interrupt] and the rules of membership.
func SweepFaults() []string { return append(ProvokingFaults(), "disk-error", "membership", "transfer") }

// provocation reads an audit, a rule or an interruption.
func (r *reader) provocation(f fields, want pair) (Want, bool) {
	var without []string
	listed := true
	if n := f.get("without"); n != nil {
		without, listed = r.names(n, "fault", "faults", SweepFaults())
	}
	if want.key == "interrupt" {
		in, ok := r.interrupt(f, want, without)
		return in, ok && listed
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
	load, fits := r.snapshotLoad(f, name, ok)
	return Rule{name, without, load}, ok && listed && fits
}

// snapshotLoad reads the load of a rule. valid is set if the rule exists.
func (r *reader) snapshotLoad(f fields, name string, valid bool) (load SnapshotLoad, ok bool) {
	before := len(r.errs) + r.more
	for _, p := range f.among(loadKeys) {
		takesKey := name == rule.SnapshotRecovery ||
			valid && rule.Named(name).Needs&rule.Compaction != 0 && p.key != "snapshot_value_size"
		switch {
		case valid && !takesKey && p.key != "snapshot_value_size":
			r.at(p.pos, "%s cannot be used with this rule, only with those that need a snapshot, such as %s",
				p.key, rule.SnapshotRecovery)
		case valid && !takesKey:
			r.at(p.pos, "%s cannot be used with this rule, only with %s", p.key, rule.SnapshotRecovery)
		case p.key == "snapshot_writes":
			load.Writes, _ = r.integer(p.value, 1, mostSnapshotWrites)
		case p.key == "snapshot_value_size":
			load.ValueSize = r.bytes(p.value)
		case p.key == "snapshot_requested":
			load.Requested = r.yes(p.value)
		default:
			load.Idle, _ = r.time(p.value, "s", time.Millisecond)
		}
	}
	if total := int64(load.Writes) * int64(load.ValueSize); total > maxSnapshotBytes {
		r.on(f.get("snapshot_value_size"), "the values would need %d MiB of memory, and the limit is %d; lower "+
			"snapshot_writes or snapshot_value_size", total>>20, maxSnapshotBytes>>20)
	}
	return load, len(r.errs)+r.more == before
}

func (w *writer) snapshotLoad(load SnapshotLoad) {
	if load.Writes > 0 {
		w.key(4, "snapshot_writes", strconv.Itoa(load.Writes))
	}
	if load.ValueSize > 0 {
		w.key(4, "snapshot_value_size", strconv.Itoa(load.ValueSize)+"B")
	}
	if load.Idle > 0 {
		w.key(4, "snapshot_idle", load.Idle.String())
	}
	if load.Requested {
		w.key(4, "snapshot_requested", "true")
	}
}

func (w *writer) provocation(key, value string, without []string) {
	w.key(2, "- "+key, value)
	if len(without) > 0 {
		w.key(4, "without", "["+strings.Join(without, ", ")+"]")
	}
}
