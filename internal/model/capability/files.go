package capability

import (
	"fmt"
	"strings"
	"time"
)

// RealFiles are the files of this machine on which a subject's runs depend.
type RealFiles interface {
	// ChangedSince returns the paths that runs have used, and that have changed since a time.
	ChangedSince(time.Time) []string
}

// DescribeChanges names the real files that have changed since the first of two runs began, or returns "" if none has.
// files may be nil.
func DescribeChanges(files RealFiles, since time.Time) string {
	const maxNamed = 5
	if files == nil {
		return ""
	}
	paths := files.ChangedSince(since)
	if len(paths) == 0 {
		return ""
	}
	list := strings.Join(paths[:min(len(paths), maxNamed)], ", ")
	if more := len(paths) - maxNamed; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return "the runs use real files that changed in the meantime: " + list
}
