package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/util/printable"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// survivedFileError returns an injected error that a node has carried on from, or nil. It is a read in the boot of the
// event at, which shows a loss, or another operation in the boot of the guarantee at the event shown, and before it.
func survivedFileError(q query, id raftdef.NodeID, shown, at int) *sim.FileError {
	for _, e := range slices.Backward(q.FileErrors) {
		precedes := func(acted int) bool {
			boot := max(q.lastBoot(id, -1, acted), 0)
			return e.Node == id && q.Events[boot].ID <= uint64(e.Event) && uint64(e.Event) <= q.Events[acted].ID
		}
		saves := !e.Op.Kind.Loads() || e.Op.Kind == fileop.Open // a file is opened for either purpose
		if e.Op.Kind.Loads() && precedes(at) || saves && precedes(shown) {
			return &e
		}
	}
	return nil
}

// describeFileError returns the text and the rule of the diagnosis for a result of survivedFileError.
func describeFileError(e *sim.FileError) (text, rule string) {
	path := printable.Text(e.Op.Path)
	const unreadable = "in Raft, a node that cannot read its state must not take part. Only a missing file means an " +
		"empty state"
	switch {
	case e.Op.Kind == fileop.Read:
		return fmt.Sprintf("it had started although a read of %s had failed", path), unreadable
	case e.Op.Writable:
		return fmt.Sprintf("it had carried on although it could not open %s", path), ruleDiskErrors
	case e.Op.Kind.Loads():
		return fmt.Sprintf("it had carried on although it could not %v %s", e.Op.Kind, path), unreadable
	}
	return fmt.Sprintf("it had sent that after a %v of %s had failed", e.Op.Kind, path), ruleDiskErrors
}
