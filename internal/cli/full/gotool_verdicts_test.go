package full

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
)

// verdictCase is a package in testdata/verdicts, with flags under which plain go test always has the same verdict.
type verdictCase struct {
	pkg, flags string
	fails      bool
	// prints must be in the output, and omits, if set, must not.
	prints, omits string
	// thorough adds WASI and the printed replay command, as the tier all does for every case.
	thorough bool
}

var verdictCases = []verdictCase{
	{pkg: "parallel", flags: "-run=Subtests", fails: true, prints: "overlap", thorough: true},
	{pkg: "parallel", flags: "-run=TopLevel", fails: true, prints: "overlap"},
	{pkg: "parallel", flags: "-run=Serial -parallel=1", thorough: true},
	{pkg: "parallel", flags: "-run=Rendezvous"},
	{pkg: "leaks", flags: "-run=Goroutine", fails: true, prints: "has completed", thorough: true},
	{pkg: "leaks", flags: "-run=State", fails: true, prints: "left behind"},
	{pkg: "leaks", flags: "-run=Order"},
	{pkg: "leaks", flags: "-run=Once"},
	{pkg: "leaks", flags: "-run=Once -count=2", fails: true, prints: "second run"},
	{pkg: "leaks", flags: "-run=Order -shuffle=2", fails: true, prints: "not prepared"},
	{pkg: "leaks", flags: "-run=Once -shuffle=on"},
	{pkg: "testmain", flags: "-run=Opens|Closes"},
	{pkg: "testmain", flags: "-run=Opens", fails: true, prints: "still open"},
	{pkg: "kinds", flags: "-run=CleanupFails", fails: true, prints: "in cleanup"},
	{pkg: "kinds", flags: "-run=Example_wrong", fails: true, prints: "want:"},
	{pkg: "kinds", flags: "-run=FuzzAdded", fails: true, prints: "bad input"},
	{pkg: "kinds", flags: "-run=FuzzStored", fails: true, prints: "bad input"},
	{pkg: "kinds", flags: "-run=ExitZero", fails: true, prints: "os.Exit(0)"},
	{pkg: "kinds", flags: "-run=ExitOne", fails: true},
	{pkg: "kinds", flags: "-run=Fails -failfast", fails: true, prints: "in cleanup", omits: "TestAlsoFails"},
	{pkg: "kinds", flags: "-run=Fails -cover", fails: true, prints: "TestAlsoFails"},
	{pkg: "kinds", flags: "-run=Passes|Example_right -cover", prints: "coverage: 100.0%"},
	{pkg: "kinds", flags: "-run=None", prints: "no tests to run"},
	{pkg: "kinds", flags: "-run=Sleeps -timeout=1s", fails: true, prints: "timed out"},
}

func TestVerdictsAgreeWithGoTest(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	require.NoError(t, testcache.DependOnModule())
	self, err := os.Executable()
	require.NoError(t, err)
	bin := t.TempDir()
	require.NoError(t, os.Symlink(self, filepath.Join(bin, "raftsim")))
	t.Setenv("PATH", bin+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Setenv(asCommand, "1")
	t.Chdir("testdata/verdicts")
	for _, c := range verdictCases {
		t.Run(c.pkg+" "+c.flags, func(t *testing.T) {
			c.thorough = c.thorough || tier.Includes(t, tier.All)
			c.run(t, "GOMAXPROCS=4 go test -count=1")
			targets := []string{""}
			if c.thorough {
				targets = append(targets, "GOOS=wasip1 GOARCH=wasm ")
			}
			for _, target := range targets {
				c.checkReplay(t, c.run(t, target+"go test -exec 'raftsim exec --seeds 1..2'"))
				c.checkReplay(t, c.run(t, target+"raftsim go test --seeds 1..2"))
			}
		})
	}
}

// run runs the package with a command, checks the verdict, and returns the output.
func (c verdictCase) run(t *testing.T, command string) string {
	t.Helper()
	return c.check(t, command+" -vet=off '"+strings.ReplaceAll(c.flags, " ", "' '")+"' ./"+c.pkg)
}

func (c verdictCase) check(t *testing.T, line string) string {
	t.Helper()
	printed, err := exec.CommandContext(t.Context(), "sh", "-c", line).CombinedOutput()
	out := string(printed)
	require.Equal(t, c.fails, err != nil, "%s\n%s", line, out)
	require.Regexp(t, `(?m)^(ok  |FAIL)\t\S+/`+c.pkg+`\t\d`, out, "%s: the tests have not run", line)
	require.Contains(t, out, c.prints, line)
	if c.omits != "" {
		require.NotContains(t, out, c.omits, line)
	}
	return out
}

var replayLine = regexp.MustCompile(`(?m)^  replay: (.*)`)

// checkReplay requires that a failure prints a command, which fails in the same way.
func (c verdictCase) checkReplay(t *testing.T, out string) {
	t.Helper()
	replay := replayLine.FindStringSubmatch(out)
	require.Equal(t, c.fails, replay != nil, out)
	if c.fails && c.thorough {
		c.check(t, replay[1])
	}
}
