//go:build linux

package tracer

import "os"

// Selects are trapped only on amd64. Here, a loop that polls several channels runs into [Limits.Spin].
type (
	fileSelects struct{}
	selectTraps struct{ streak int }
)

func (selectTraps) clone() selectTraps                   { return selectTraps{} }
func (*Thread) trapSelects(*os.File, *fileSites, uint64) {}
func (*Thread) passSelect() (trapped, preempt bool)      { return false, false }

// AtSelect reports whether the thread was preempted at a select that polls.
func (*Thread) AtSelect() bool { return false }
