package commands

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
)

// checkOutputs refuses a command line that would overwrite one of its inputs or a file of another kind, or write two
// outputs to one file. It runs before every command. Only --force, where a command has it, replaces any file.
func checkOutputs(s console.Streams, cmd *cobra.Command, args []string) error {
	outputs := option.OutputFlags(cmd)
	if force := cmd.Flag("force"); len(outputs) == 0 || force != nil && force.Value.String() == "true" {
		return nil
	}
	inputs := slices.Concat(s.SubjectFiles, inputsOf(cmd, args), []string{"/dev/stdin"})
	for i, out := range outputs {
		if info, err := os.Stat(out.Path); err == nil && !info.Mode().IsRegular() {
			continue // a directory, or a device such as /dev/stdout
		}
		for _, in := range inputs {
			if userfile.Same(in, out.Path) {
				return fmt.Errorf("--%s %s would overwrite an input of this command; name another file", out.Name, out.Path)
			}
		}
		if !isDescriptor(out.Path) && (userfile.Same("/dev/stdout", out.Path) || userfile.Same("/dev/stderr", out.Path)) {
			return fmt.Errorf("--%s %s is also where this command's output is redirected; name two files",
				out.Name, out.Path)
		}
		for _, other := range outputs[:i] {
			if userfile.SamePath(other.Path, out.Path) {
				return fmt.Errorf("--%s and --%s both write to %s; name two files", other.Name, out.Name, out.Path)
			}
		}
	}
	for _, out := range outputs {
		if err := formatOf(cmd, out.Name).checkReplaceable(out); err != nil {
			return err
		}
	}
	return nil
}

// inputsOf returns the paths that a command may read, apart from its subject's. Some may not exist.
func inputsOf(cmd *cobra.Command, args []string) (inputs []string) {
	for _, f := range option.InputFlags(cmd) {
		inputs = append(inputs, f.Path)
	}
	if mutant := cmd.Flag("mutant"); mutant != nil {
		inputs = append(inputs, mutant.Value.String())
	}
	for _, arg := range args {
		inputs = append(inputs, embeddedPaths(arg)...)
		switch cmd.Name() {
		case "check":
			histories, _, _ := findHistories([]string{arg}) // the command reports any error
			for _, h := range histories {
				inputs = append(inputs, h.files()...)
			}
		case "merge":
			if found, err := userfile.Outputs(arg, userfile.Results); err == nil {
				inputs = append(inputs, slices.DeleteFunc(found.Paths, isEmptyFile)...) // a pass leaves --out empty
			}
		default:
			if found, err := userfile.Scenarios(arg); err == nil {
				inputs = append(inputs, found.Paths...)
			}
		}
	}
	return inputs
}

// embeddedPaths returns every part of an argument that lies between the separators of derived scenario names, such as
// the file in "my.yaml@cluster.nodes=3", "night.jsonl:172" and "fuzz-around:my.yaml:skip=crash". A path may itself
// contain separators.
func embeddedPaths(arg string) (paths []string) {
	for rest, more := arg, true; more; _, rest, more = strings.Cut(rest, ":") {
		for end, c := range rest {
			if c == ':' || c == '@' {
				paths = append(paths, rest[:end])
			}
		}
		paths = append(paths, rest)
	}
	return paths
}
