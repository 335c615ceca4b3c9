package command

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/scenarios/internal/commands"
	"raftsim/scenarios/subject/wasi"
	"raftsim/scenarios/subject/wasi/maelstrom"
)

// The flag --node makes a program the Raft under test. It is taken before all else, so that the commands know no difference between that
// and a subject that this program was built with.

// takeNode takes the flag --node out of a command line, and returns what streams are with that subject.
func takeNode(s commands.Streams, args []string) (commands.Streams, []string, error) {
	if len(args) == 0 || !slices.Contains(commands.SubjectCommands, args[0]) || s.Subject != nil {
		return s, args, nil
	}
	node := ""
	left := args[:1:1]
	for k := 1; k < len(args); k++ {
		name, file, given := strings.Cut(args[k], "=")
		switch {
		case args[k] == "--":
			left = append(left, args[k:]...)
			k = len(args)
			continue
		case name != "--node" || !given && k+1 == len(args):
			left = append(left, args[k])
			continue
		case !given:
			k++
			file = args[k]
		}
		if node != "" {
			return s, nil, errors.New("--node is given twice; all nodes are instances of one program")
		}
		if file == "" {
			return s, nil, errors.New("--node wants the file of a program for WASI")
		}
		node = file
	}
	if node == "" {
		return s, args, nil
	}
	done := s.Busy("compiling " + node + ", which takes a while the first time")
	program, err := wasi.Open(node, maelstrom.Memory)
	done()
	if err != nil {
		return s, nil, fmt.Errorf("--node: %w", err)
	}
	s.Subject = maelstrom.Subject(nameOf(node), program)
	s.SubjectFlags = "--node " + commands.ShellWord(node)
	return s, left, nil
}

// addNode has help and completion know the flag.
func addNode(cmd *cobra.Command) {
	cmd.Flags().String("node", "", "play with this `program` as every node: built for WASI, speaking Maelstrom's protocol")
}

var unnamable = regexp.MustCompile(`[^A-Za-z0-9.-]+`)

// nameOf names a subject after its file.
func nameOf(file string) string {
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	name = strings.TrimLeft(unnamable.ReplaceAllString(name, "-"), ".-")
	if name == "" || strings.EqualFold(name, "raftsim") {
		return "program"
	}
	return name
}
