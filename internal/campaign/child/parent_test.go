package child_test

import (
	"crypto/rand"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/child"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/suite"
)

var settings []string

func init() {
	add := func(s string) error {
		settings = append(settings, s)
		return nil
	}
	flag.Func("setting", "add a setting of the user's program", add)
	flag.BoolFunc("switch", "add the setting true", add)
	flag.Var(&currentMode, "mode", "plain or expiring")
}

// runs reports whether the scenario was run, which it is not in most children.
func runs(t *testing.T, under *subject.Subject) (ran bool) {
	suite.Scenario(t, scenario, scenarios.Options{Subject: under, Script: func(*scenarios.Run) { ran = true }})
	return ran
}

// TestArgumentsOfUser has a bug if its arguments spell one of its traits.
func TestArgumentsOfUser(t *testing.T) {
	if child.Active() {
		require.Empty(t, flag.Lookup("test.cpuprofile").Value.String())
	}
	runs(t, leases(has(strings.Join(slices.Concat(settings, flag.Args()), ","))))
}

func TestChildGetsTheArguments(t *testing.T) {
	tier.Require(t, tier.CI)
	for args, trait := range map[string]string{
		"-setting=a --setting b":                      "a,b",
		"-switch -test.cpuprofile cpu -setting a b":   "true,a,b",
		"-setting -test.list -test.paniconexit0":      "-test.list",
		"-setting -- -test.count=1 -- -test.run=none": "--,-test.run=none",
	} {
		out, _ := asUser(t, t.TempDir(), "opt-in "+trait, strings.Fields("-test.run ArgumentsOfUser "+args)...)
		require.Contains(t, out, clockBug, args)
	}
}

var expiring = flag.Bool("expiring", false, "a setting that one test of the user makes for the next")

// mode is a flag.Value of the user's own.
type mode string

func (m *mode) String() string { return string(*m) }

func (m *mode) Set(s string) error {
	*m = mode(s)
	return nil
}

var currentMode mode

func TestFlagOfUserIsSet(t *testing.T) {
	if has("opt-in") && currentMode != "" {
		require.NoError(t, flag.Set("mode", "expiring"))
	} else if has("opt-in") {
		require.NoError(t, flag.Set("expiring", "true"))
	}
}

func TestFlagOfUserIsRead(t *testing.T) { runs(t, leases(*expiring || currentMode == "expiring")) }

func TestChildGetsFlagsThatAnEarlierTestHasSet(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, given := range []string{"-switch", "-expiring=false", "-mode=plain"} {
		out, _ := asUser(t, t.TempDir(), "opt-in", "-test.run=FlagOfUser", given)
		require.Contains(t, out, clockBug, given)
	}
}

// TestSubtestsOfUser has phases that share a fixed path, so no child may repeat them.
func TestSubtestsOfUser(t *testing.T) {
	if !has("phases") {
		return
	}
	id := []byte(rand.Text())
	t.Run("prepare", func(t *testing.T) { require.NoError(t, os.WriteFile("id", id, 0o600)) })
	t.Run("machine", func(t *testing.T) {
		runs(t, leases(false))
		runs(t, leases(has("bug")))
	})
	t.Run("steps", func(t *testing.T) { suite.Steps(t, leases(false), "apply 946684800\nwait 1h\napply 946684801") })
	t.Run("verify", func(t *testing.T) {
		stored, err := os.ReadFile("id")
		require.NoError(t, err)
		require.Equal(t, id, stored)
	})
}

func TestChildSkipsOtherSubtests(t *testing.T) {
	tier.Require(t, tier.CI)
	for traits, want := range map[string]string{"": passes, "bug": clockBug} {
		out, _ := asUser(t, t.TempDir(), "opt-in phases "+traits, "-test.run=SubtestsOfUser")
		require.Regexp(t, want, out)
	}
}

type closing struct {
	lease
	close func()
}

func (c *closing) Close() { c.close() }

func TestCloseOfUser(t *testing.T) {
	shared, err := os.Create(filepath.Join(t.TempDir(), "shared"))
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, shared.Close()) })
	var open, sent atomic.Int64
	if has("checks") {
		t.Cleanup(func() { assert.Zero(t, open.Load()) })
	}
	release := func() {
		open.Add(-1)
		if has("shares") {
			t.Log(shared.Close())
		}
		if has("objects") {
			t.Error("closed too early")
		}
	}
	app := subject.Application[int64, bool]{Name: "closing"}
	app.New = func() subject.StateMachine[int64, bool] {
		switch exhausted := open.Add(1) > 3; {
		case exhausted && has("new-panics"), open.Load() > 50 && has("pool"):
			panic("no connection")
		case exhausted && has("new-exits"):
			t.Fatal("no connection")
		}
		return &closing{close: release}
	}
	app.Generate = func(turn subject.Turn[bool]) int64 {
		if has("varies") {
			return 1 << (sent.Add(1) % 61)
		}
		return int64(turn.Serial)
	}
	under := func() *subject.Subject { return withWaiver(app.Subject()) }
	if has("steps") {
		suite.Steps(t, under(), "apply 1\nrestart")
		return
	}
	if has("varies") {
		suite.Scenario(t, scenario, scenarios.Options{Subject: under()})
		return
	}
	if has("twice") {
		runs(t, under())
	}
	if has("files") { // the runs read a relative path, and the clean-up removes it
		require.NoError(t, os.WriteFile("short.yaml", []byte(scenario), 0o600))
		t.Cleanup(func() { require.NoError(t, os.RemoveAll("short.yaml")) })
		suite.Scenario(t, "short.yaml", scenarios.Options{Subject: under()})
		require.FileExists(t, "short.yaml")
	}
	var ran bool
	if has("encloses") {
		t.Run("inner", func(t *testing.T) { ran = runs(t, under()) })
	} else {
		ran = runs(t, under())
	}
	if has("counts") {
		assert.Zero(t, open.Load())
	}
	if !ran && has("panics") {
		t.Fail()
		panic("no run")
	}
	if !ran && has("exits") {
		log.Fatal("no run")
	}
	if has("fatal") {
		require.True(t, ran)
	}
	assert.True(t, ran, "at %v in %s", time.Now(), shared.Name())
	if ran {
		fmt.Println("all closed:", open.Load() == 0)
	}
}

func TestMachinesAreClosedIfTheTestThenPasses(t *testing.T) {
	tier.Require(t, tier.CI)
	for traits, closed := range map[string]bool{
		"checks": true, "counts": true, "pool": true, "": true, "checks shares": false, "checks objects": false,
		"checks fatal": true, "checks encloses fatal": true, "checks panics": true, "checks exits": true,
		"checks twice": true, "checks files": true,
	} {
		out, code := asUser(t, t.TempDir(), "opt-in "+traits, "-test.run=CloseOfUser")
		require.Contains(t, out, fmt.Sprint("all closed: ", closed), traits)
		require.Equal(t, closed, code == 0, "%s: %s", traits, out)
	}
}

// TestSharedFileOfUser uses a file that Close releases, after an assertion that ends the test in every child.
func TestSharedFileOfUser(t *testing.T) {
	shared, err := os.Create(filepath.Join(t.TempDir(), "shared"))
	require.NoError(t, err)
	app := subject.Application[int64, bool]{Name: "shared", Generate: func(subject.Turn[bool]) int64 { return 1 }}
	app.New = func() subject.StateMachine[int64, bool] { return &closing{close: func() { t.Log(shared.Close()) }} }
	if has("checks") { // the machines' Close would satisfy this, and break the hidden code
		t.Cleanup(func() { require.Error(t, shared.Close()) })
	}
	ran := runs(t, app.Subject())
	if !ran && has("returns") {
		t.Error("no run")
		return
	}
	require.True(t, ran)
	require.NoError(t, shared.Close())
}

func TestResourcesThatHiddenCodeUsesStayOpen(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, traits := range []string{"", "returns", "returns checks"} {
		out, code := asUser(t, t.TempDir(), "opt-in "+traits, "-test.run=SharedFileOfUser")
		require.Zero(t, code, "%s: %s", traits, out)
	}
}

// TestKeptMachinesOfUser closes its machines after an assertion that ends the test in every child.
func TestKeptMachinesOfUser(t *testing.T) {
	type wrapper struct{ *closing }
	type machine interface {
		subject.StateMachine[int64, bool]
		Close()
	}
	var mu sync.Mutex
	var kept []*closing
	var closed atomic.Bool
	t.Cleanup(func() { require.True(t, closed.Load()) }) // it seems to need raftsim to call Close
	app := subject.Application[int64, bool]{Name: "kept", Generate: func(subject.Turn[bool]) int64 { return 1 }}
	app.New = func() subject.StateMachine[int64, bool] {
		stop := make(chan struct{})
		m := &closing{close: func() {
			close(stop)
			closed.Store(true)
		}}
		mu.Lock()
		defer mu.Unlock()
		if has("last") {
			kept = nil
		}
		if kept == nil || !has("first") {
			kept = append(kept, m)
		}
		switch {
		case has("value"):
			return wrapper{m}
		case has("pointer"):
			return &wrapper{m}
		case has("interface"):
			return &struct{ machine }{m}
		}
		return m
	}
	if !assert.True(t, runs(t, app.Subject())) {
		return
	}
	for _, m := range kept {
		m.Close()
	}
}

func TestMachinesThatHiddenCodeCanUseStayOpen(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, traits := range []string{"", "first", "last", "value", "pointer", "interface"} {
		out, code := asUser(t, t.TempDir(), "opt-in "+traits, "-test.run=KeptMachinesOfUser")
		require.Zero(t, code, "%s: %s", traits, out)
	}
}

func TestFailureSaysThatCloseWasNotCalled(t *testing.T) {
	const note = `has a Close method, but it is not called: .*Unjudged.*Application\.Close`
	for traits, failure := range map[string]string{
		"new-panics": "no-panic/panic", "new-exits": "process-exit", "varies": "runs-differ",
		"new-panics steps": "New panicked", "checks": "Should be zero", "checks steps": "Should be zero",
	} {
		out, _ := asUser(t, t.TempDir(), traits+" waived", "-test.run=CloseOfUser")
		require.Contains(t, out, failure, traits)
		require.Regexp(t, note, out, traits)
	}
	out, _ := asUser(t, t.TempDir(), "opt-in varies", "-test.run=CloseOfUser")
	require.Contains(t, out, "runs-differ")
	require.NotContains(t, out, "Application.Close")
}
