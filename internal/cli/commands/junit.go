package commands

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/render"
)

// watchJUnit returns a function for the command's error. If the command has failed without writing the report that
// --junit names, it writes one with that error, so that CI does not show the report of an earlier command. It reads the
// arguments itself, because a command can fail before its flags are parsed.
func watchJUnit(s console.Streams, args []string) func(error) {
	path := ""
	for i, arg := range args {
		if value, found := strings.CutPrefix(arg, "--junit="); found {
			path = value
		} else if arg == "--junit" && i+1 < len(args) {
			path = args[i+1]
		} else if arg == "--" {
			break
		}
	}
	before := versionOf(path)
	return func(failure error) {
		if failure == nil || s.Remote != nil || isDescriptor(path) || versionOf(path) != before {
			return
		}
		// A file's time may be too coarse to show that the command has written the same failures again.
		if console.CodeOf(failure) != console.ExitUsage && render.JUnitFails(path) {
			return
		}
		isNew := !userfile.Exists(path) && filepath.Ext(path) == ".xml" && userfile.IsDirectory(filepath.Dir(path))
		if !isNew && userfile.KindOf(path) != userfile.JUnit {
			return
		}
		why := cmp.Or(failure.Error(), fmt.Sprintf("the command exited with %d; see its output", console.CodeOf(failure)))
		if err := render.WriteJUnitError(path, s, why); err != nil {
			s.Sayf("raftsim: cannot write results: %v\n", err)
		}
	}
}

// versionOf returns a text that changes when a file is written.
func versionOf(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	return fmt.Sprint(info.ModTime().UnixNano(), info.Size())
}
