package commands

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/option"
)

// outputFormat says which existing files an output flag may replace. The zero value allows only empty ones.
type outputFormat struct {
	kind userfile.Kind
	// extensions identify an earlier output whose content is not recognized, such as a truncated one.
	extensions []string
	directory  bool
	// guarded is set if the command has a stricter check of its own.
	guarded bool
}

// outputFormats is keyed by a flag, or by a command and a flag.
var outputFormats = map[string]outputFormat{
	"junit":          {kind: userfile.JUnit, extensions: []string{".xml"}},
	"report":         {kind: userfile.HTML, extensions: []string{".html", ".htm"}},
	"picture":        {kind: userfile.HTML, extensions: []string{".html", ".htm"}},
	"cover":          {kind: userfile.Coverage, extensions: []string{".info", ".lcov"}},
	"core":           {kind: userfile.Core, extensions: []string{".core"}},
	"strace":         {kind: userfile.SystemCalls},
	"history":        {kind: userfile.History},
	"merge out":      {kind: userfile.Findings},
	"mutants resume": {kind: userfile.MutantResults},
	"fuzz out":       {guarded: true},
	"fuzz resume":    {guarded: true},
	"shrink out":     {guarded: true},
	"corpus":         {directory: true},
	"retest keep":    {directory: true},
	"plots":          {directory: true},
	"reports":        {directory: true},
	"save-data":      {directory: true},
	"survivors":      {directory: true},
}

func formatOf(cmd *cobra.Command, flag string) outputFormat {
	if format, ok := outputFormats[cmd.Name()+" "+flag]; ok {
		return format
	}
	return outputFormats[flag]
}

// checkReplaceable refuses an existing path unless it holds an earlier output of the same kind. In
// `run --junit *.yaml`, the flag takes a file that was meant as an input, so comparing with the inputs is not enough.
func (f outputFormat) checkReplaceable(out option.PathFlag) error {
	info, err := os.Stat(out.Path)
	switch {
	case err != nil || f.guarded:
		return nil // writing reports any error
	case f.directory && !info.IsDir():
		return fmt.Errorf("--%s %s: not a directory; name the directory to write to", out.Name, out.Path)
	case !f.directory && info.IsDir():
		return fmt.Errorf("--%s %s: is a directory; name the file to write", out.Name, out.Path)
	case !info.Mode().IsRegular() || info.Size() == 0 || isDescriptor(out.Path):
		return nil
	}
	kind := userfile.KindOf(out.Path)
	content := string(kind)
	switch {
	case kind == userfile.Unknown && slices.Contains(f.extensions, strings.ToLower(filepath.Ext(out.Path))):
		return nil
	case kind == userfile.Unknown:
		content = "a file that is no earlier output of this flag"
	case kind == f.kind:
		return nil
	}
	return fmt.Errorf("--%s %s would overwrite %s; name another file after --%[1]s, or delete this one",
		out.Name, out.Path, content)
}

// isDescriptor reports whether a path names an open stream, which the shell may have redirected to a regular file.
func isDescriptor(path string) bool {
	return path == "/dev/stdout" || path == "/dev/stderr" || strings.HasPrefix(path, "/dev/fd/") ||
		strings.HasPrefix(path, "/proc/self/fd/")
}
