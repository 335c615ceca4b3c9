package report_test

import (
	"encoding/json"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// chromium is the path of a browser, "" where none is installed.
func chromium() string {
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome", "chromium-headless-shell"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

var results = regexp.MustCompile(`(?s)<pre id="results">(.*?)</pre>`)

// The page does in a browser what it says: it opens at the violation, and clicks, zooms and searches work. testdata/browser.js tries it.
func TestThePageInABrowser(t *testing.T) {
	f, err := scenarios.Load("lease-beyond-bound")
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{})
	type was struct {
		Event  uint64 `json:"event"`
		Node   uint64 `json:"node"`
		Up     bool   `json:"up"`
		Term   uint64 `json:"term"`
		Role   uint8  `json:"role"`
		Last   uint64 `json:"last"`
		Commit uint64 `json:"commit"`
	}
	var expected []was
	for _, event := range []uint64{r.Events / 10, r.Events / 2, r.Events - 100} {
		f.Run(1, scenarios.Options{StopAtEvent: event, AtEnd: func(r *scenarios.Run) {
			for _, n := range r.Nodes() {
				expected = append(expected, was{event, uint64(n.ID), n.Up, uint64(n.Term), uint8(n.Role), uint64(n.LastIndex), uint64(n.Commit)})
			}
		}})
	}
	require.Greater(t, try(t, f.Again(&r, scenarios.Options{}), "browser.js", expected), 20)
}

const standstill = `
duration: 3s
cluster: {nodes: 3, election_timeout: 150ms..300ms, heartbeat: 50ms}
clients: {count: 2, rate: 50/s}
timeline:
  - {at: 1s, crash: n1}
  - {at: 1500ms, crash: n2}
expect:
  - always: safety
  - during: 2s..2500ms
    commits: ">= 1"
`

// A check that judges a longer time blames nothing that happened when it ended, and the share of futures that fail is drawn. testdata/checks.js tries it.
func TestThePageOfACheckInABrowser(t *testing.T) {
	f := scenariotest.Parse(t, standstill)
	r := f.Run(1, scenarios.Options{})
	require.Equal(t, "counts", r.Property)
	again := f.Again(&r, scenarios.Options{})
	again.Odds(2, func(n int, do func(int)) {
		for i := range n {
			do(i)
		}
	}, func() {})
	require.Greater(t, try(t, again, "checks.js", nil), 5)
}

func TestOutageInABrowser(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 6s\ncluster: {nodes: 3}\nclients: {count: 1}\nexpect: {downtime: '< 1s'}\n"+
		"timeline: [{at: 0s, timeout: n1}, {during: 1s..4s, crash: [n2, n3]}]")
	r := f.Run(1, scenarios.Options{})
	period := []int64{r.Fields.From.Microseconds(), r.Fields.To.Microseconds()}
	require.Equal(t, 9, try(t, f.Again(&r, scenarios.Options{}), "outage.js", period))
}

// try has a browser open the page of a run and try it, and returns how many things it looked at.
func try(t *testing.T, run *scenarios.Replay, script string, expected any) int {
	t.Helper()
	browser := chromium()
	if browser == "" {
		t.Skip("no Chromium is installed: the page of a report was not tried in a browser")
	}
	var page strings.Builder
	require.NoError(t, run.WriteReport(&page))
	known, err := json.Marshal(expected)
	require.NoError(t, err)
	tries, err := os.ReadFile(filepath.Join("testdata", script))
	require.NoError(t, err)
	text := strings.Replace(page.String(), "<script>", "<script>window.errors = []; addEventListener('error', e => errors.push(e.message));</script>\n<script>", 1)
	text = strings.Replace(text, "</body>", "<script>const expected = "+string(known)+";\n"+string(tries)+"</script></body>", 1)
	file := filepath.Join(t.TempDir(), "run.html")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))

	args := []string{"--headless=new", "--disable-gpu", "--window-size=1440,900", "--user-data-dir=" + t.TempDir(), "--virtual-time-budget=5000", "--dump-dom", "file://" + file}
	if os.Getuid() == 0 {
		args = append([]string{"--no-sandbox"}, args...) // which root cannot have
	}
	out, err := exec.CommandContext(t.Context(), browser, args...).Output()
	require.NoError(t, err)
	m := results.FindSubmatch(out)
	require.NotNil(t, m, "the page did not come to its end")
	var checks []struct {
		Name, Seen string
		OK         bool
	}
	require.NoError(t, json.Unmarshal([]byte(html.UnescapeString(string(m[1]))), &checks))
	for _, c := range checks {
		require.True(t, c.OK, "%s: %s", c.Name, c.Seen)
	}
	return len(checks)
}
