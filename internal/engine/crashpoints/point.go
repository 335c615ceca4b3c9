package crashpoints

import (
	"fmt"

	"raftsim/internal/linux/drive"
	"raftsim/internal/util/printable"
)

// Point is a state of a drive, and its place among the node's file operations.
type Point struct {
	State drive.State
	// kept is the latest operation that survives, and next the one after it. torn is the write that survives in part.
	// Each is zero if there is none.
	kept, next, torn drive.Change
	// overtaken holds, for each file, the first change that is lost although later operations survive.
	overtaken []drive.Change
	syncing   string
}

// Torn reports whether a write survives in part.
func (p Point) Torn() bool { return p.State.Tear != "" }

// String says when the power failed, as the disk saw it: "between renaming a to b and creating c".
func (p Point) String() string {
	next := "its next file operation"
	if p.next.Serial != 0 {
		next = describe(p.next)
	} else if p.syncing != "" {
		next = "the end of the sync of " + p.syncing
	}
	kept := "its last synced file operation"
	if p.kept.Serial != 0 {
		kept = describe(p.kept)
	}
	text := "between " + kept + " and " + next
	if p.Torn() {
		text += fmt.Sprintf(", which tore that write of %d B: %s", p.torn.Size, tears[p.State.Tear])
	}
	if len(p.overtaken) > 0 {
		text += ", and undid an unsynced operation: " + describe(p.overtaken[0])
		if c := p.overtaken[0]; c.Serial == p.State.Skipped && c.Kind == drive.Write {
			text += fmt.Sprintf(" (%d B at offset %d), although later writes arrived", c.Size, c.Offset)
		}
	}
	return printable.Text(text)
}

var tears = map[drive.Tear]string{
	drive.Blank:  "the file grew, but no data arrived",
	drive.NoTail: "its last sector did not arrive",
	drive.NoHead: "its first sector did not arrive",
	drive.Short:  "only its beginning arrived",
}

func describe(c drive.Change) string {
	switch c.Kind {
	case drive.Write:
		return "writing " + c.Path
	case drive.Resize:
		return fmt.Sprintf("truncating %s to %d B", c.Path, c.Offset)
	case drive.Create:
		return "creating " + c.Path
	case drive.Rename:
		return "renaming " + c.From + " to " + c.Path
	case drive.Remove:
		return "removing " + c.Path
	}
	return "changing the permissions of " + c.Path
}
