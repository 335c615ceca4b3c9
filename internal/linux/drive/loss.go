package drive

import (
	"fmt"
	"time"
)

// Kind classifies a change.
type Kind string

// The kinds of change. Create includes directories and links.
const (
	Write  Kind = "write"
	Resize Kind = "resize"
	Create Kind = "create"
	Rename Kind = "rename"
	Remove Kind = "remove"
	Chmod  Kind = "chmod"
)

// Loss is a change that a power failure undid. The writes to one file form one Loss, and so do its resizes.
type Loss struct {
	Kind Kind `json:"kind"`
	// Path is the file's path as the program knew it. From is the old path of a rename.
	Path string `json:"path"`
	From string `json:"from,omitempty"`
	// At is the time of the earliest lost change.
	At time.Duration `json:"at"`
	// Writes counts the writes that were lost in whole or in part. Bytes is their lost size, of which Torn bytes left
	// zeros or noise inside the file. Offset is the lowest lost offset, or the length that a resize had set.
	Writes int   `json:"writes,omitempty"`
	Bytes  int64 `json:"bytes,omitempty"`
	Torn   int64 `json:"torn,omitempty"`
	Offset int64 `json:"offset,omitempty"`
	// POSIXOnly is set if ext4, XFS and btrfs cannot lose the change in this way.
	POSIXOnly bool `json:"posix_only,omitempty"`
	// Replacing is set if a later rename of the file over another has survived. By default, ext4 writes the data first.
	Replacing bool `json:"-"`
}

// OnData reports whether the change is a write or a new length.
func (l Loss) OnData() bool { return l.Kind == Write || l.Kind == Resize }

// String returns a noun phrase for the lost change.
func (l Loss) String() string {
	switch {
	case l.Kind == Write && l.Writes == 1:
		return fmt.Sprintf("a write to %s (%d B at offset %d)", l.Path, l.Bytes, l.Offset)
	case l.Kind == Write:
		return fmt.Sprintf("%d writes to %s (%d B from offset %d)", l.Writes, l.Path, l.Bytes, l.Offset)
	case l.Kind == Resize:
		return fmt.Sprintf("the resizing of %s to %d B", l.Path, l.Offset)
	case l.Kind == Create:
		return "the creation of " + l.Path
	case l.Kind == Rename:
		return fmt.Sprintf("the rename of %s to %s", l.From, l.Path)
	case l.Kind == Remove:
		return "the removal of " + l.Path
	}
	return "the new permissions of " + l.Path
}
