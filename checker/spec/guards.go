package spec

// The guards that actions rest on. They are generic so that the checker, whose terms are wide, goes by the very same
// ones that the search has tried.

// number is a term or an index.
type number interface {
	~uint8 | ~uint64
}

// Majority reports whether a count is more than half of the total.
func Majority(have, of int) bool { return 2*have > of }

// UpToDate reports whether one log is at least as up-to-date as another, given their last indexes and terms (Raft paper
// §5.4.1; logOk in raft.tla).
func UpToDate[T, I number](term T, index I, otherTerm T, otherIndex I) bool {
	return term > otherTerm || term == otherTerm && index >= otherIndex
}

// MayVote reports whether a request is for the voter's current term and the voter has not voted for another candidate.
func MayVote[T number, N comparable](asked, current T, vote, nobody, candidate N) bool {
	return asked == current && (vote == nobody || vote == candidate)
}

// CommitsByCounting reports whether a leader may commit an entry by counting replicas, which requires an entry of its
// own term (Raft paper §5.4.2).
func CommitsByCounting[T number](entry, current T) bool { return entry == current }

// KnowsCommitted reports whether a leader's commit index is current, which requires a committed entry of its own term
// (dissertation §6.4).
func KnowsCommitted[T number](committed, current T) bool { return committed == current && current != 0 }

// ConfirmsRead reports whether a heartbeat round started late enough to confirm a read (dissertation §6.4).
func ConfirmsRead[R number](answered, noted R) bool { return answered >= noted }

// MayServe reports whether the state machine has applied the read index (dissertation §6.4).
func MayServe[I number](applied, index I) bool { return applied >= index }

// MayElect reports whether no lease prevents a server from voting or campaigning (dissertation §6.4.1).
func MayElect[T number](promise T) bool { return promise == 0 }
