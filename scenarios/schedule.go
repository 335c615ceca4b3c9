package scenarios

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"path"
	"strconv"
	"strings"

	"raftsim/internal/generate"
	"raftsim/internal/model/script"
)

// Names of the scenarios generated from byte schedules; see [generate.Timeouts] and [generate.Faults]. [Load] accepts a name
// with hex bytes, such as "fuzz-timeouts:0101640f", or a Go fuzz corpus file.
const (
	FuzzTimeouts = "fuzz-timeouts"
	FuzzFaults   = "fuzz-faults"
)

// schedules are the kinds of schedules: their names, the Go fuzz tests of package scenarios that make them, and what they mean.
var schedules = []struct {
	name, target string
	scenario     func([]byte) *script.Scenario
}{
	{FuzzTimeouts, "FuzzTimeouts", generate.Timeouts},
	{FuzzFaults, "FuzzFaults", generate.Faults},
}

// Schedule returns the scenario for a byte schedule, with the bytes encoded in its name. kind is [FuzzTimeouts] or
// [FuzzFaults]. The seed decides everything that the schedule leaves open.
func Schedule(kind string, schedule []byte) (File, error) {
	// What is beyond it, and calm at its end, says nothing.
	schedule = bytes.TrimRight(schedule[:generate.Played(schedule)], "\x00")
	for _, s := range schedules {
		if s.name == kind {
			return File{Path: kind + ":" + hex.EncodeToString(schedule), Scenario: s.scenario(schedule), generated: true}, nil
		}
	}
	return File{}, fmt.Errorf("unknown kind of schedule %q", kind)
}

// loadSchedule is Load for a name that says a schedule; ok is false for any other.
func loadSchedule(name string) (f File, ok bool, err error) {
	kind, text, ok := strings.Cut(name, ":")
	if !ok || kind != FuzzTimeouts && kind != FuzzFaults {
		return File{}, false, nil
	}
	schedule, err := hex.DecodeString(text)
	if err != nil {
		return File{}, true, fmt.Errorf("%s: want a schedule in hexadecimal, two digits per byte", name)
	}
	f, err = Schedule(kind, schedule)
	return f, true, err
}

// corpusHead is how every file of the corpus of a Go fuzz test begins.
const corpusHead = "go test fuzz v1\n"

// parseCorpus reads an input that go test has written: into testdata/fuzz when it failed, or into its cache. The folder says which test
// it is for.
func parseCorpus(name string, source []byte) (File, error) {
	target := path.Base(path.Dir(strings.ReplaceAll(name, `\`, "/")))
	for _, s := range schedules {
		if s.target != target {
			continue
		}
		text, isBytes := strings.CutPrefix(strings.TrimSpace(string(source[len(corpusHead):])), "[]byte(")
		text, closed := strings.CutSuffix(text, ")")
		schedule, err := strconv.Unquote(text)
		if !isBytes || !closed || err != nil {
			return File{}, fmt.Errorf("%s: a corpus entry of %s must be a single []byte", name, target)
		}
		f, err := Schedule(s.name, []byte(schedule))
		f.Path = name
		return f, err
	}
	return File{}, fmt.Errorf(
		"%s: corpus entry of %s; only entries in a FuzzTimeouts or FuzzFaults directory are scenarios", name, target)
}
