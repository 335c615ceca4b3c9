package server_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/server/project"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

const (
	writeOnlyRaft = `name: testraft
command: [./testraft, -id, "{name}", -listen, "{ip}:7000", -peers, "{others}", -dir, "{dir}"]
peer: "{ip}:7000"
election_timeout: 500ms..1s
client:
  http:
    write: {method: PUT, url: "http://{ip}:7000/kv/{key}", body: "{value}"}
`
	readWriteRaft = writeOnlyRaft + `    read: {url: "http://{ip}:7000/kv/{key}", missing: 404}
`
	someWrites = `
duration: 3s
cluster: {nodes: 3}
clients: {count: 2, rate: 10/s, keys: 2}
expect: [{always: safety}]
`
)

func TestStartupTestsWhatItLearns(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildFrom(t, "../../selftest/testraft")
	const polite, line = "-refusal-status=200", `client: {unknown: ['^\s*not the']}`
	t.Run("a client that reads learns the refusal too, and the printed line replaces that", func(t *testing.T) {
		under, summary, err := project.OpenContext(t.Context(), file(readWriteRaft), polite)
		require.NoError(t, err)
		require.Contains(t, strings.Join(summary, "\n"), "answers a write with HTTP 200: `not the leader`, which is a "+
			"refusal; assuming "+line)
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, faultFree, scenarios.Options{Subject: under}))

		under, summary, err = project.OpenContext(t.Context(), file(readWriteRaft+line), polite)
		require.NoError(t, err)
		require.NotContains(t, strings.Join(summary, "\n"), "assuming")
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, faultFree, scenarios.Options{Subject: under}))
	})
	t.Run("a client that only writes learns the refusal, also from the cache", func(t *testing.T) {
		path := file(writeOnlyRaft + noGuesses)
		for range 2 {
			under, summary, err := project.OpenContext(t.Context(), path, polite)
			require.NoError(t, err)
			require.Contains(t, strings.Join(summary, "\n"), line)
			r := scenariotest.Play(t, someWrites, scenarios.Options{Subject: under})
			requireVerdict(t, scenarios.Pass, r)
			require.NotZero(t, r.OpsUnknown)
		}
	})
	t.Run("a commit index that is a length is tested with held acknowledgements", func(t *testing.T) {
		r := scenariotest.Play(t, someWrites, open(t, file(writeOnlyRaft+noGuesses), "-commit-offset=1"))
		requireVerdict(t, scenarios.Pass, r)
		require.NotContains(t, r.Exemptions, "commit-index-as-length")
	})
	t.Run("an early answer is no refusal, and leaves that habit untested", func(t *testing.T) {
		o := open(t, file(readWriteRaft), "-commit-offset=1", "-bug=answer-before-commit")
		require.Contains(t, scenariotest.Play(t, someWrites, o).Exemptions, "commit-index-as-length")
	})
}
