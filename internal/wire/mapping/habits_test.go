package mapping

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
)

// Lines of a script that are no message.
const idle, settled, waits = "idle", "settled", "waits"

// learnFrom feeds a script of a start-up check with four acknowledged writes to a new mapper.
func learnFrom(t *testing.T, fields map[string]string, script ...string) *Mapper {
	m := New(Options{Fields: fields})
	for _, line := range script {
		switch line {
		case idle:
			m.MarkIdle()
		case settled:
			m.MarkSettled(4)
		case waits:
			m.MarkWaitsForAcks()
		default:
			feed(t, m, record.HTTP, line)
		}
	}
	return m
}

func voteLine(term, last, lastTerm int) string {
	return fmt.Sprintf(`> vote {"term":%d,"last_log_index":%d,"last_log_term":%d}`, term, last, lastTerm)
}

// appendLine has one entry of term 2 for each letter of commands.
func appendLine(prev, commit int, commands string) string {
	var entries []string
	for _, c := range commands {
		entries = append(entries, fmt.Sprintf(`{"term":2,"command":"%c"}`, c))
	}
	return fmt.Sprintf(`> append {"term":2,"prev_log_index":%d,"prev_log_term":%d,"leader_commit":%d,"entries":[%s]}`,
		prev, 2*min(max(prev, 0), 1), commit, strings.Join(entries, ","))
}

func TestHabitsAreToldFromBugs(t *testing.T) {
	// writes sends three entries after prev, each with the commit index that follows the previous one's.
	writes := func(prev, commit, finalCommit int) []string {
		return []string{
			appendLine(prev, commit, "a"), appendLine(prev+1, commit+1, "b"), appendLine(prev+2, commit+2, "c"),
			idle, appendLine(prev+3, finalCommit, ""), settled,
		}
	}
	script := func(first string, middle []string, rest ...string) []string {
		return slices.Concat([]string{first}, middle, rest)
	}
	empty := voteLine(2, 0, 0)
	wholeLog := []string{appendLine(0, 0, "a"), appendLine(1, 1, "ab"), appendLine(2, 2, "abc"), idle, settled}
	skipsZero := append([]string{appendLine(-1, 0, "a")}, writes(0, 0, 3)[1:]...)
	samePlace := []string{appendLine(0, 0, "a"), appendLine(0, 0, "b"), appendLine(0, 0, "c"), idle, settled}
	for _, test := range []struct {
		name   string
		script []string
		// want is the probe in the paper's numbering.
		probe, want string
		untested    []string
	}{
		{"a leader that commits early stays checked", script(empty, writes(0, 1, 3)),
			appendLine(3, 4, "d"), "prev 3:t2 1 entry commit 4", []string{"initial-commit-index"}},
		{"a commit index of 0 before an entry 0", script(voteLine(2, -1, 0), writes(-1, 0, 2)),
			appendLine(-1, 0, "a"), "prev 0:t0 1 entry", []string{"initial-commit-index"}},
		{"a term for the index -1", script(empty, []string{
			strings.Replace(appendLine(-1, 0, "a"), `"prev_log_term":0`, `"prev_log_term":2`, 1),
			appendLine(0, 0, "b"), appendLine(1, 1, "c"), idle, appendLine(2, 2, ""), settled,
		}, voteLine(3, 2, 2)), appendLine(2, 2, "d"), "prev 3:t2 1 entry commit 3",
			[]string{"initial-commit-index", "last-index-inexact"}},
		{"a length, and the leader waits", script(empty, writes(0, 1, 4), waits),
			appendLine(3, 4, "d"), "prev 3:t2 1 entry commit 3", nil},
		{"a length, untested", script(empty, writes(0, 1, 4)),
			appendLine(3, 4, "d"), "prev 3:t2 1 entry commit 3", []string{"commit-index-as-length"}},
		{"a commit index from 0 beside a length", script(empty, writes(0, -1, 2)),
			appendLine(3, 3, "d"), "prev 3:t2 1 entry commit 4", nil},
		{"an unrelated number", script(empty, writes(0, 70, 90)),
			appendLine(3, 4, "d"), "prev 3:t2 1 entry", []string{"commit-index-ignored"}},
		{"bootstrap entries are committed from the start", script(voteLine(2, 3, 1), writes(3, 3, 6)),
			appendLine(6, 7, "d"), "prev 6:t2 1 entry commit 7", nil},
		{"a last index that is a length", script(voteLine(2, 1, 0), writes(0, 0, 3), voteLine(3, 4, 2)),
			voteLine(3, 4, 2), "last 3:t2", nil},
		{"a length beside the candidate's own term", script(voteLine(2, 1, 2), writes(0, 0, 3), voteLine(3, 4, 3)),
			voteLine(3, 4, 3), "last 3:t3", nil},
		{"a last index that may be a length", script(voteLine(2, 1, 0), writes(0, 0, 3)),
			voteLine(3, 4, 2), "last 4:t2", []string{"last-index-inexact"}},
		{"-1 for an empty log", script(voteLine(2, -1, 0), writes(0, 0, 3), voteLine(3, 3, 2)),
			voteLine(3, -1, 0), "last 0:t0", nil},
		{"-1 before the entry 1", script(voteLine(2, -1, 0), skipsZero, voteLine(3, 3, 2)),
			appendLine(-1, 2, "ab"), "prev 0:t0 2 entries commit 2", nil},
		{"a leader that skips an entry", script(voteLine(2, -1, 0), skipsZero, voteLine(3, 0, 2)),
			appendLine(1, 1, "b"), "prev 2:t2 1 entry commit 2", []string{"initial-commit-index"}},
		{"a wrong last index is no numbering", script(empty, writes(0, 0, 3), voteLine(3, 0, 2)),
			voteLine(3, 1, 2), "last 1:t2", nil},
		{"followers replace their log", script(empty, wholeLog, voteLine(3, 3, 2)),
			appendLine(2, 2, "abc"), "prev 0:t0 3 entries commit 2", nil},
		{"followers repeat the log", script(empty, wholeLog, voteLine(3, 6, 2)),
			appendLine(2, 2, "abc"), "prev 2:t2 3 entries commit 2", nil},
		{"no follower shows its log", script(empty, wholeLog),
			appendLine(2, 2, "abc"), "prev 0:t0 3 entries commit 2", []string{"whole-log-assumed"}},
		{"followers ignore the position", script(empty, samePlace, voteLine(3, 3, 2)),
			appendLine(0, 0, "d"), "term 2 1 entry", []string{"log-positions-ignored"}},
		{"the leader overwrites its entry", script(empty, samePlace, voteLine(3, 1, 2)),
			appendLine(0, 0, "d"), "prev 0:t0 1 entry commit 0", nil},
		{"a fault teaches no habit", script(empty, writes(0, 0, 3), appendLine(2, 3, "x")),
			appendLine(2, 3, "x"), "prev 2:t2 1 entry commit 3", nil},
		{"a leader without an election", writes(0, 0, 3),
			appendLine(3, 3, ""), "prev 3:t2 commit 3", []string{"unelected-first-leader"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			v, err := learnFrom(t, nil, test.script...).Vocabulary()
			require.NoError(t, err)
			probe := feed(t, v.NewMapper(), record.HTTP, test.probe)
			v.Dialect().Normalize(probe[0])
			require.Regexp(t, test.want+"$", show(probe))
			require.Equal(t, test.untested, v.Dialect().Untested.Names())
		})
	}
}

func TestLeadersEntryIsNoBootstrapEntry(t *testing.T) {
	v, err := learnFrom(t, nil, voteLine(2, 2, 1), appendLine(0, 0, "a")).Vocabulary()
	require.NoError(t, err)
	require.Zero(t, v.Dialect().Bootstrap)
}

func TestImplausibleFields(t *testing.T) {
	script := []string{`> vote {"term":2}`, `< vote {"term":2,"yea":true,"nay":false}`, idle}
	for i := range 3 {
		script = append(script,
			fmt.Sprintf(`> append {"term":2,"prev_log_index":0,"prev_log_term":0,"entries":[],"safe":0,"seq":%d}`, i),
			`< append {"term":2,"count":0,"good":1}`)
	}
	script = append(script, settled)

	m := learnFrom(t, nil, script...)
	require.NoError(t, m.VerifyFields())
	v, err := m.Vocabulary()
	require.NoError(t, err)
	for _, line := range []string{"{vote_granted: yea}", "{success: good}", "{leader_commit: safe}"} {
		require.Contains(t, strings.Join(v.Describe(), "\n"), line)
	}
	right := map[string]string{"vote_granted": "yea", "success": "good", "leader_commit": "safe"}
	require.NoError(t, learnFrom(t, right, script...).VerifyFields())
	for _, wrong := range []struct{ key, name, want string }{
		{"vote_granted", "nay", "without a single vote"},
		{"success", "count", "takes count for success, but then the followers of an idle, fault-free cluster reject"},
		{"leader_commit", "seq", "keeps changing in an idle cluster: 0, 1, 2"},
	} {
		require.ErrorContains(t, learnFrom(t, map[string]string{wrong.key: wrong.name}, script...).VerifyFields(), wrong.want)
	}
}
