package suite

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// again returns the commands that replay and shrink a run with the module's program. It returns a go test command if
// there is no such program, or if the subject is a server, which that program would not run without further flags.
func again(t *testing.T, r *scenarios.Result, under *subject.Subject) string {
	root, program := programHere()
	if program == "" || under.Capabilities().Has(capability.ServerFile) {
		return "  again: " + testAgain(t.Name(), r.Seed)
	}
	at := *r
	at.File = fromRoot(root, r.File)
	replay, shrink := verdict.ReplayCommand(&at), verdict.ShrinkCommand(&at)
	replay.Program, shrink.Program = program, program
	text := "  replay: " + replay.String()
	if shrink.Verb != "" {
		text += "\n  shrink: " + shrink.String()
	}
	return text
}

// testAgain is what plays the scenario of a subtest with one seed.
func testAgain(name string, seed uint64) string {
	name, _, _ = strings.Cut(name, "/seed=")
	return "go test -run '^" + strings.ReplaceAll(name, "/", "$/^") + "$' -raftsim.seeds " + strconv.FormatUint(seed, 10)
}

// fromRoot is the path of a scenario as it is typed in the module's root. That of a shipped one stays as it is.
func fromRoot(root, file string) string {
	abs, err := filepath.Abs(file)
	if err != nil {
		return file
	}
	if _, err := os.Stat(abs); err != nil {
		return file
	}
	if rel, err := filepath.Rel(root, abs); err == nil {
		return filepath.ToSlash(rel)
	}
	return abs
}

// programHere finds the program of this module that has raftsim's commands for a subject: the module's root, and what starts the
// program from there, "" where there is none, or several, or no Go tool.
var programHere = sync.OnceValues(func() (root, program string) {
	mod, err := exec.Command("go", "env", "GOMOD").Output()
	file := strings.TrimSpace(string(mod))
	if err != nil || file == "" || file == os.DevNull {
		return "", ""
	}
	root = filepath.Dir(file)
	list := exec.Command("go", "list", "-e", "-f", mainPackages, "./...")
	list.Dir = root
	out, err := list.Output()
	if err != nil {
		return root, ""
	}
	return root, onlyProgram(root, string(out))
})

// mainPackages has go list print the folder of every main package, and below it what that imports.
const mainPackages = `{{if eq .Name "main"}}{{.Dir}}{{range .Imports}}{{"\n\t"}}{{.}}{{end}}{{end}}`

// onlyProgram picks the one that imports the commands.
func onlyProgram(root, list string) string {
	dir, found := "", ""
	for line := range strings.Lines(list) {
		line = strings.TrimRight(line, "\r\n")
		imported, is := strings.CutPrefix(line, "\t")
		entryPoint := imported == "raftsim/scenarios/cli" || imported == "raftsim/scenarios/command"
		switch {
		case !is:
			dir = line
		case entryPoint && found != "":
			return ""
		case entryPoint:
			found = dir
		}
	}
	rel, err := filepath.Rel(root, found)
	if found == "" || err != nil {
		return ""
	}
	if rel = filepath.ToSlash(rel); rel != "." {
		rel = "./" + path.Clean(rel)
	}
	return "go run " + rel
}
