package guess_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/kv"
	"raftsim/scenarios"
)

const (
	jsonWrite = `client: {http: {write: {url: "http://{ip}:8000/set", ` +
		`body: '{"key": "{key}", "value": "{value}"}'}}}` + "\n"
	jsonRead   = `client: {http: {read: {url: "http://{ip}:8000/get?key={key}"}}}` + "\n"
	freshReads = "client: {reads: linearizable}\n"
	// In these scenarios, n3 gets no entry. It has none of the keys in the first, and their old values in the second.
	neverReplicated = "timeline: [{at: 0s, partition: [[n3], rest]}]" + manyReads
	noLongerUpdated = "timeline: [{at: 3s, partition: [[n3], rest]}]" + manyReads
	manyReads       = `
duration: 8s
cluster: {nodes: 3}
clients: {count: 6, rate: 30/s, keys: 2, mix: {get: 90%, put: 10%}}
expect: [{history: linearizable}]
`
)

// partitionedFiles is [notesFiles] for scenarios with a partition, after which notes sends no entry again.
func partitionedFiles(t *testing.T) func(args, rest string) string {
	t.Helper()
	file := notesFiles(t)
	return func(args, rest string) string { return file(args, "waive: [log-matching]\n"+rest) }
}

// lastLine returns the line of configuration that ends a message.
func lastLine(t *testing.T, message string) string {
	t.Helper()
	i := strings.LastIndex(message, "client: {")
	require.GreaterOrEqual(t, i, 0, message)
	line, _, _ := strings.Cut(message[i:], "\n")
	return line + "\n"
}

// Each way of answering has a correct server, which must pass, and one that reads locally, which must fail. Both must
// do so whichever keys the file gives.
func TestLearnedKeysHideNoStaleRead(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := partitionedFiles(t)
	for quirks, learned := range map[string]string{
		"hint":                   `which is a refusal; assuming client: {unknown: ['"leader":']}`,
		"hint, missing-is-error": `no entry for`,
		"hint, bare":             `\{"ok":false,`,
		"hint, numbers":          "the server takes only numbers",
	} {
		for name, client := range map[string]string{
			"guessed": freshReads, "a write": jsonWrite + freshReads, "a read": jsonRead, "both": jsonWrite + jsonRead,
		} {
			if quirks != "hint" && strings.HasPrefix(name, "a ") { // one way of answering suffices for these
				continue
			}
			t.Run(quirks+"/"+name, func(t *testing.T) {
				under, summary, err := project.OpenContext(t.Context(), file("json, "+quirks, client))
				require.NoError(t, err)
				require.Contains(t, strings.ReplaceAll(strings.Join(summary, "\n"), `\"`, `"`), learned)
				buggy, notes, err := project.OpenContext(t.Context(), file("json, local-get, "+quirks, client))
				require.NoError(t, err)
				// A bare error with a hint is exactly the refusal of the correct server.
				unclear := strings.Contains(strings.Join(notes, "\n"), "cannot be told from a refusal")
				require.Equal(t, quirks == "hint, bare", unclear, notes)
				for _, scenario := range []string{neverReplicated, noLongerUpdated} {
					r := scenariotest.Play(t, scenario, scenarios.Options{Subject: under})
					require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), summary)
					r = scenariotest.Play(t, scenario, scenarios.Options{Subject: buggy})
					require.Equal(t, script.Linearizability, r.Property, r.Line())
					lateMiss := slices.ContainsFunc(r.History.Operations(), func(o checker.Operation) bool {
						return o.Op == kv.Get && !o.Unknown && o.Result.Value == "" && o.Call > 5*time.Second
					})
					require.True(t, lateMiss || unclear || scenario != neverReplicated, "n3's reads of missing keys count")
				}
			})
		}
	}
}

func TestRefusalThatEqualsAMissingKey(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := partitionedFiles(t)
	for name, c := range map[string]struct {
		quirks, client string
		checked        bool
	}{
		"a guessed read is not held to be fresh":  {"json", "", false},
		"nor is one with a guessed missing key":   {"json, bare", jsonWrite + jsonRead, false},
		"nor one that does so before any leader":  {"json, hint, hint-once-led", "", false},
		"a declared read is":                      {"json", jsonWrite + jsonRead, true},
		"as is a guessed one if the file says so": {"json", freshReads, true},
	} {
		t.Run(name, func(t *testing.T) {
			under, summary, err := project.OpenContext(t.Context(), file(c.quirks, c.client))
			require.NoError(t, err)
			require.Contains(t, strings.Join(summary, "\n"), "cannot be told from a missing key")
			r := scenariotest.Play(t, noLongerUpdated, scenarios.Options{Subject: under})
			if c.checked {
				require.Equal(t, script.Linearizability, r.Property, r.Line())
				return
			}
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			gap := r.Obligations.Find(obligation.Effect, noeffect.History)
			require.Contains(t, gap.Reason, "no read was checked")
			under, err = project.Open(file(c.quirks, c.client+lastLine(t, gap.Remedy)))
			require.NoError(t, err)
			require.True(t, under.Capabilities().Has(capability.Reads|capability.LeaderReads))
		})
	}
}

func TestMissingKeyIsNotLearnedFromABug(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := partitionedFiles(t)
	_, err := project.Open(file("json, hint, phantom", jsonWrite+jsonRead))
	require.ErrorContains(t, err, `a read of a missing key still fails: it returned "c1-1"`)
	require.NotContains(t, err.Error(), "set client")

	_, err = project.Open(file("json, hint, missing-crashes", jsonWrite+jsonRead))
	require.ErrorContains(t, err, "HTTP 500")
	under, err := project.Open(file("json, hint, missing-crashes", jsonWrite+jsonRead+lastLine(t, err.Error())))
	require.NoError(t, err)
	require.True(t, under.Capabilities().Has(readWrite))
}

func TestClientWithoutReadGetsALineToPaste(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := partitionedFiles(t)
	under, summary, err := project.OpenContext(t.Context(), file("json, hint, missing-crashes", ""))
	require.NoError(t, err)
	r := scenariotest.Play(t, "duration: 3s\nclients: {count: 1}", scenarios.Options{Subject: under})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	gap := r.Obligations.Find(obligation.Effect, noeffect.History)
	require.Contains(t, gap.Reason, "no read was checked")
	require.Equal(t, lastLine(t, gap.Remedy), lastLine(t, strings.Join(summary, "\n")), "a failure prints no gaps")
	for _, line := range []string{lastLine(t, gap.Remedy), "client: {http: {read: {missing: 500}}}"} {
		under, err = project.Open(file("json, hint, missing-crashes", line))
		require.NoError(t, err, line)
		require.True(t, under.Capabilities().Has(readWrite), line)
	}
}

func TestNumberMayStandForTheValue(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file, client := partitionedFiles(t), strings.Replace(jsonWrite, "{value}", "{number}", 1)+freshReads
	for quirks, want := range map[string]scenarios.Verdict{"": scenarios.Pass, ", local-get": scenarios.Violation} {
		under, err := project.Open(file("json, hint, numbers"+quirks, client))
		require.NoError(t, err)
		r := scenariotest.Play(t, noLongerUpdated, scenarios.Options{Subject: under})
		require.Equal(t, want, r.Verdict, r.Line())
	}
}
