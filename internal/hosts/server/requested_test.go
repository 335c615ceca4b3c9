package server_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// httpDecoder decodes the elector's messages. Its fifth line is a placeholder.
const httpDecoder = `paired = True
def decode(stream):
    head = stream.until("\r\n\r\n")
    m = stream.json()
    STATEMENT
    if "candidateId" in m or "leaderId" in m:
        m["type"] = "RequestVote" if "candidateId" in m else "AppendEntries"
    return m
`

func TestRequestedDecoding(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := build(t, "elector")
	const timed = electorFile + "election_timeout: 300ms..600ms\n"
	withDecoder := func(statement string) string {
		path := file(timed + "wire: {decoder: d.star}\n")
		source := strings.Replace(httpDecoder, "STATEMENT", statement, 1)
		require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(path), "d.star"), []byte(source), 0o600))
		return path
	}

	t.Run("a decoder that fails at once stops the start-up check", func(t *testing.T) {
		_, err := project.Open(withDecoder("stream.u24()"))
		require.ErrorContains(t, err, "cannot be checked as wire (line 8) asks")
		require.ErrorContains(t, err, "d.star:5: stream has no .u24")
	})
	t.Run("a decoder that fails late makes the run an error", func(t *testing.T) {
		o := open(t, withDecoder(`stream.sender == "n5" and fail("no fifth node")`))
		r := scenariotest.Play(t, leaderCrash, o)
		requireVerdict(t, scenarios.Error, r)
		require.Contains(t, r.Detail, "d.star:5: fail: no fifth node")
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, strings.Replace(leaderCrash, "nodes: 5", "nodes: 4", 1), o))
	})
	t.Run("a canceled run interrupts its decoder", func(t *testing.T) {
		o := open(t, withDecoder(`while stream.sender == "n5": pass`))
		var run *scenarios.Run
		var event, polls uint64
		o.Observe = func(r *scenarios.Run) { run = r }
		o.Canceled = func() error { // only a decoder polls many times within one event
			if run != nil && uint64(run.Event()) != event {
				event, polls = uint64(run.Event()), 0
			}
			polls++
			if polls > 50 {
				return os.ErrClosed
			}
			return nil
		}
		requireVerdict(t, scenarios.Stopped, scenariotest.Play(t, leaderCrash, o))
	})
	t.Run("a field that no message has stops the start-up check", func(t *testing.T) {
		_, err := project.Open(file(timed + "wire: {fields: {vote_granted: voteGrunted}}\n"))
		require.ErrorContains(t, err, "takes voteGrunted for vote_granted, but no RequestVoteReply has such a field")
		require.ErrorContains(t, err, "the fields are term, voteGranted")
	})
	t.Run("with wire.fields, bytes that do not decode after a restart are an error", func(t *testing.T) {
		_, err := project.Open(file(timed+"wire: {fields: {vote_granted: voteGranted}}\n"), "-bug=garble")
		require.ErrorContains(t, err, "do not decode")
	})
	t.Run("followers make progress although their replies are not decoded", func(t *testing.T) {
		r := scenariotest.Play(t, leaderCrash, open(t, withDecoder(`if "success" in m: return None`)))
		requireVerdict(t, scenarios.Pass, r)
	})
	t.Run("followers make progress although their replies have no term", func(t *testing.T) {
		const separate = `if "success" in m: return {"type": "AppendEntriesReply", "success": m["success"]}`
		path := withDecoder(separate)
		source := strings.NewReplacer("STATEMENT", separate, "paired = True", "").Replace(httpDecoder)
		require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(path), "d.star"), []byte(source), 0o600))
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, leaderCrash, open(t, path)))
	})
}

func TestKeyLogs(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	nativetest.Require(t, "/usr/bin/python3", "-c", "import ssl")
	dir := t.TempDir()
	path := withCertificate(t, filepath.Join(dir, "server.yaml"))
	program, err := os.ReadFile("testdata/keylog/node.py")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "node.py"), program, 0o600))
	capture := func(logs, wire string) string {
		text := "name: tls\ncommand: [/usr/bin/python3, -S, node.py, '{id}', " + logs + "]\n" +
			"wire: {keylog: '{dir}/keys.log'" + wire + "}\n"
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		var out strings.Builder
		options := tap.CaptureOptions{Count: 99, Duration: 3 * time.Second}
		require.NoError(t, survey.Capture(t.Context(), path, &out, options))
		return out.String()
	}
	for _, logs := range []string{"client", "server", "late"} {
		out := capture(logs, "")
		require.Regexp(t, `(?s)message: RequestVote term 1.*RequestVoteReply term 1 granted.*AppendEntriesReply`, out, logs)
		require.NotContains(t, out, "error:", logs)
	}

	require.NoError(t, os.WriteFile(filepath.Join(dir, "d.star"), []byte("def decode(s):\n    s.read(9999)\n"), 0o600))
	const stuck = `error: d.star:2: waiting: .* is its length decoded correctly`
	require.Regexp(t, stuck, capture("client", ", decoder: d.star"))

	require.Contains(t, capture("unfinished", ""), "keys.log on n1 ends in an unfinished line")
	require.Contains(t, capture("nobody", ""), "keys.log on n1 does not exist")
	_, err = project.Open(path)
	require.ErrorContains(t, err, "cannot be decrypted with wire.keylog")
}
