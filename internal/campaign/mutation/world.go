package mutation

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// Worlds returns the scenarios for mutation tests: chaos-5, then the built-in scenarios that expect no violation. The
// others break an assumption of Raft, and fail if a mutant merely changes or avoids their violation.
func Worlds() ([]scenarios.File, error) {
	chaos, err := scenarios.Load(scenarios.Chaos)
	if err != nil {
		return nil, err
	}
	shipped, err := scenarios.Shipped()
	shipped = slices.DeleteFunc(shipped, func(f scenarios.File) bool { return f.Scenario.Violates() != "" })
	return append([]scenarios.File{chaos}, shipped...), err
}

// Drawn returns the scenario generators of raftsim fuzz.
func Drawn() ([]scenarios.File, error) {
	var all []scenarios.File
	for _, name := range []string{scenarios.Fuzz, scenarios.FuzzPriority} {
		f, err := scenarios.Load(name)
		if err != nil {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}

// Alone returns a copy of f that expects a violation of one of [checker.Properties] or of linearizability, and turns
// the other invariants off, so that none fails first. `always` must name one, so an unrelated invariant remains. The
// copy is written to the cache, where replay commands find it.
func (c *Checkout) Alone(f scenarios.File, property string) (scenarios.File, error) {
	text, err := alone(f, property)
	if err != nil {
		return scenarios.File{}, err
	}
	path := filepath.Join(c.Cache, f.Scenario.Name+"-"+property+".yaml")
	if err := write(path, text); err != nil {
		return scenarios.File{}, err
	}
	return scenarios.Parse(path, text)
}

func alone(f scenarios.File, property string) ([]byte, error) {
	unrelated := "incarnations"
	if property == unrelated {
		unrelated = "client-once"
	}
	if known := checker.Properties(); property != script.Linearizability && !slices.Contains(known, property) {
		return nil, fmt.Errorf("%s cannot be checked alone: want one of %s", property, strings.Join(known, ", "))
	}
	var text strings.Builder
	inside := false
	for line := range strings.Lines(string(f.Source)) {
		if strings.TrimSpace(line) != "" && !strings.ContainsAny(line[:1], " \t-#") {
			inside = strings.HasPrefix(line, "expect:")
		}
		if !inside {
			text.WriteString(line)
		}
	}
	fmt.Fprintf(&text, "\nexpect:\n  - always: [%s]\n  - violates: %s\n", unrelated, property)
	out := []byte(text.String())
	made, err := scenarios.Parse(f.Path, out)
	if err != nil {
		return nil, fmt.Errorf("%s with %s alone: %w", f.Path, property, err)
	}
	if len(made.Scenario.Expect) == 2 && made.Scenario.Violates() == property {
		return out, nil
	}
	return nil, fmt.Errorf("%s: cannot replace expect unless it starts in the first column", f.Path)
}

// write puts a file in place whole, whoever else does the same.
func write(path string, text []byte) error {
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, text) {
		return nil
	}
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	f, err := os.CreateTemp(dir, ".world-")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(text)
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}
