package suite

import (
	"slices"
	"testing"

	"raftsim/internal/campaign/child"
	"raftsim/internal/engine/application/direct"
	"raftsim/internal/model/statemachine"
	"raftsim/scenarios/subject"
)

// AllowChildProcesses lets raftsim test the clock and the Close method of a [subject.Application] in a package that has
// its own TestMain. Call it there, before m.Run.
//
// Those tests start the test binary again, while the first process waits. TestMain must therefore not delete its files,
// or need its ports or locks. A child has its own temporary directory, and the environment variable
// RAFTSIM_MACHINE_TRIAL is set in it.
func AllowChildProcesses() { child.AllowTestMain() }

// begin checks a subject, and reports whether to run it. A child process runs none.
func begin(t *testing.T, under *subject.Subject) bool {
	t.Helper()
	if err := under.Check(); err != nil {
		t.Fatal(err)
	}
	child.AttachToTest(t, under, ownFlags())
	return !child.Active()
}

func newTester(under *subject.Subject) *direct.Tester {
	caps := under.Capabilities()
	tester := direct.New(caps.Application)
	tester.Waived = slices.Contains(caps.Waived, statemachine.ClockCheck)
	return tester
}

// startMachine makes a state machine's start-up trials in a worker of go test -fuzz, and in its player, which may be
// nil. They must precede the first input, for which Go allows only ten seconds.
func startMachine(f *testing.F, under *subject.Subject, p *player) {
	if under.Capabilities().Application == nil {
		return
	}
	newTester(under).Start()
	if p == nil {
		return
	}
	if _, err := p.play(nil); err != nil {
		f.Log(err) // the first input repeats it
	}
}
