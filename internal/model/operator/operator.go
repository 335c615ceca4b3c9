// Package operator defines what the timeline and the checks can do to a real server, beyond the faults of the
// simulator: run commands, stop it, compare its data, and observe events inside it.
package operator

import (
	"fmt"
	"strings"
	"time"

	"raftsim/internal/model/script"
	"raftsim/internal/util/printable"
)

// Server is one boot of a node whose subject has the capability Operated. Callbacks run within a later event of the
// node, and never after it has gone down.
type Server interface {
	// Run runs an action of the server file.
	Run(action string, done func(error))
	// Digest runs the server file's digest.
	Digest(done func(Digest, error))
	// Exec runs a shell command line in the server's environment.
	Exec(command string, stdout, stderr func([]byte), exited func(code int))

	// Stop asks the node's programs to exit, and calls stopped once they have. It returns their grace period.
	Stop(stopped func()) (grace time.Duration)
	// Kill ends the programs that have not followed Stop within the grace period. It calls no callback.
	Kill(grace time.Duration)
	// UseUpgrade selects the upgrade command. It must be called in the event of the boot.
	UseUpgrade()

	// StallSyncs makes the syncs of a file wait if stalls holds for its absolute path. ResumeSyncs asks again for the
	// syncs that wait.
	StallSyncs(stalls func(path string) bool)
	ResumeSyncs()

	// Observe reports the node's log lines and file operations from now on.
	Observe(func(Occurrence))
	// Yield lets other events precede the node's next system call.
	Yield()
}

// Occurrence is an event inside a server.
type Occurrence struct {
	Event script.Event
	// Text is the log line, the assertion's message, or the file's absolute path.
	Text string
	// OldPath is set for a rename.
	OldPath string
}

// String describes the occurrence as a predicate of its node, such as "syncs /node/wal".
func (o Occurrence) String() string {
	switch o.Event {
	case script.EventLog:
		return fmt.Sprintf("logs %.160q", o.Text)
	case script.EventAssertion:
		return fmt.Sprintf("is at the assertion %.160q", o.Text)
	case script.EventFileRename:
		return printable.Text("renames " + o.OldPath + " to " + o.Text)
	}
	return printable.Text(strings.TrimPrefix(string(o.Event), "file-") + "s " + o.Text)
}

// Digest summarizes a replica's data.
type Digest struct {
	// Index is the position in the log that Hash is for. It is valid if Indexed is set.
	Index   uint64
	Indexed bool
	Hash    string
}

func (d Digest) String() string {
	if !d.Indexed {
		return fmt.Sprintf("%.8000q", d.Hash)
	}
	return fmt.Sprintf("%.8000q at index %d", d.Hash, d.Index)
}
