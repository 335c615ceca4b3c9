package server

import (
	"fmt"
	"time"
)

// The harness of a generated server slows its state machine down by itself. Before each entry it reads ApplyPaceFile,
// which has ApplyPaceSize bytes. Its first number is 0 at full speed, and changes with the pace. If it is not 0, the
// harness prints ApplyPaceRequest, after which the second number is the time of that entry in nanoseconds.
const (
	ApplyPaceFile    = "/etc/raftsim-apply-pace"
	ApplyPaceSize    = 40
	ApplyPaceRequest = "[raftsim] the state machine is slow"
)

// applyPace is the state behind a node's [ApplyPaceFile].
type applyPace struct {
	// cost is nil at full speed.
	cost    func() time.Duration
	changes int
}

func (p *applyPace) text(delay time.Duration) []byte {
	number := 0
	if p.cost != nil {
		number = p.changes
	}
	return fmt.Appendf(nil, "%19d %19d\n", number, delay)
}

// PaceApply implements [raftsim/raft/replica.Paceable]. Only a generated server reads the file.
func (n *node) PaceApply(cost func() time.Duration) {
	if n.server.desc.generated != nil {
		n.pace = applyPace{cost: cost, changes: n.pace.changes + 1}
		n.publishPace(0)
	}
}

// AppliesSlowly reports whether the state machine is being slowed down.
func (n *node) AppliesSlowly() bool { return n.pace.cost != nil }

// answerPace handles a line of output if it is an [ApplyPaceRequest], and reports whether it is.
func (n *node) answerPace(line string) bool {
	if line == ApplyPaceRequest && n.pace.cost != nil {
		n.publishPace(n.pace.cost())
	}
	return line == ApplyPaceRequest
}

func (n *node) publishPace(delay time.Duration) {
	if err := n.main.machine.Kernel.Overwrite(ApplyPaceFile, n.pace.text(delay)); err != nil {
		n.machine.Abort(err)
	}
}
