// Package lab turns a solution of the Raft lab of MIT's 6.5840 (6.824) into a subject for package server.
//
// [Find] reads the solution's layout from its source. [Solution.Build] compiles it with an overlay, in which the
// files in _guest replace the course's network, persister and tester. [Solution.Open] writes the server file, and adds
// a monitor for the apply channel. The user's directory is only read.
package lab

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
)

// settingsName is an optional file beside the solution, with further keys of the server file.
const settingsName = "raftsim.yaml"

// In the course, all peers share one generator of random numbers. Here each has its own, so randseednop keeps a
// rand.Seed from giving them equal timeouts. They also share one run of init, so files that it creates must not
// survive a restart.
const serverFile = `
name: lab
command: [./` + programName + `, "{id-1}", "{peers}", "{snapshot_every}", "{dir}"]
workdir: /tmp
peer: "{ip}:7000"
env: {GOMAXPROCS: "1", GODEBUG: "randseednop=1,randautoseed=1"}
skip_faults: [%s]
%s`

const clientKeys = `client:
  line:
    address: "{ip}:8000"
    write: "put {key} {value}"
    read: "get {key}"
    append: "append {key} {value}"
    delete: "delete {key}"
    ok: "^ok"
  definite: ["^not the leader"]
  guess: false
digest: [{url: "http://{ip}:8000/digest", capture: '(?P<index>\d+) (?P<hash>\w+)'}]
`

// lacksFields reports whether a check of the messages is off.
func lacksFields(c *capability.Set) bool {
	// determinism: any gap gives the same answer
	for _, gap := range c.WireRules {
		if gap.Open() {
			return true
		}
	}
	return false
}

// Open runs the start-up check on the result of [Solution.Build], and returns the subject and lines for the user.
func (s *Solution) Open(ctx context.Context, program string) (*subject.Subject, []string, error) {
	skipped, client := "disk-error, stop", clientKeys // in the lab, Save cannot fail, and peers only crash
	inapplicable := []string{"join", "remove", "transfer", "upgrade", "stop", "disk", "rot"}
	if s.lacks(capability.PartPersistence) {
		skipped += ", crash"
		inapplicable = append(inapplicable, "crash")
	}
	if s.lacks(capability.PartSnapshots) {
		skipped += ", snapshot"
	}
	if s.lacks(capability.PartReplication) {
		client = "client: none\n"
	}
	name := filepath.Join(s.Dir, settingsName)
	settings, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	// The settings come first, so that errors have their line numbers.
	under, notes, err := project.Generated{
		Name: name, Text: fmt.Appendf(settings, serverFile, skipped, client),
		Dir: filepath.Dir(program), NewMonitor: newMonitor,
	}.Open(ctx)
	if err != nil {
		return nil, nil, err
	}
	under.Declared.Inapplicable = inapplicable
	if !s.lacks(capability.PartReplication) {
		under.Declared.Monitored = []string{failure.CommandsDiffer.Check}
		if lacksFields(under.Declared) {
			notes = append(notes, "to name fields that differ from Figure 2, write `wire: {fields: {...}}` in "+name)
		}
	}
	if s.missing == nil {
		return under, notes, nil
	}
	var parts []string
	for _, m := range s.missing {
		under.Declared.Unimplemented = append(under.Declared.Unimplemented, m.part)
		parts = append(parts, fmt.Sprintf("no %s (%s)", m.part, m.evidence))
	}
	return under, append(notes, "the solution has "+strings.Join(parts, ", ")+"; testing the rest"), nil
}
