package mutation_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
)

// reportedRun is the recording in a report's data, which does not depend on the choice of steps.
type reportedRun struct {
	ID       []uint64
	Kind     []recording.Kind
	Node     []raftdef.NodeID
	PreVotes []int
	Nodes    [][]int64
}

// stateChange is a node's state before and after the event with an index.
type stateChange struct {
	node    raftdef.NodeID
	event   int
	was, is reportedState
}

// reportedState has the fields of a report's state, in its order.
type reportedState [11]int64

const flagsField, roleField, termField, voteField, lastField, commitField = 0, 1, 2, 3, 6, 8

// changes decodes the states of all nodes, in the order of their events.
func (r *reportedRun) changes() (all []stateChange) {
	for n, numbers := range r.Nodes {
		c := stateChange{node: raftdef.NodeID(n + 1)}
		for len(numbers) > 0 {
			changed := numbers[1]
			c.event, c.was, numbers = c.event+int(numbers[0]), c.is, numbers[2:]
			for field := range c.is {
				if changed&(1<<field) != 0 {
					c.is[field], numbers = c.is[field]+numbers[0], numbers[1:]
				}
			}
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b stateChange) int { return a.event - b.event })
	return all
}

// premises returns the events, by index, on which a violation rests, with the reason for each.
func (r *reportedRun) premises(kind *failure.Kind, f *failure.Fields) map[int]string {
	found, committed := map[int]string{}, int64(0)
	campaigned, forgot := map[raftdef.NodeID]int{}, map[raftdef.NodeID]int{}
	term, aboutVotes := int64(f.Term), kind.About&failure.Votes != 0
	namesEntry := func(after, upTo int64) bool {
		within := func(i raftdef.Index) bool { return after < int64(i) && int64(i) <= upTo }
		return within(f.Index) || within(f.OtherIndex)
	}
	for _, c := range r.changes() {
		named := c.node == f.Node || c.node == f.Peer
		becomes := func(role raftdef.Role) bool {
			changed := c.was[roleField] != int64(role) || c.was[termField] != term
			return changed && c.is[roleField] == int64(role) && c.is[termField] == term
		}
		if becomes(raftdef.Candidate) {
			campaigned[c.node] = c.event
		}
		if becomes(raftdef.Leader) && named {
			found[c.event] = "a victory"
			for i := campaigned[c.node]; i > 0 && i < c.event && aboutVotes; i++ {
				if r.Kind[i] == recording.Vote && r.Node[i] == c.node && !slices.Contains(r.PreVotes, i) {
					found[i] = "a vote"
				}
			}
		}
		if namesEntry(committed, c.is[commitField]) {
			found[c.event] = "a first commit"
		}
		committed = max(committed, c.is[commitField])
		lostTerm := c.is[termField] < term && term <= c.was[termField]
		lostVote := c.was[termField] == term && c.was[voteField] != 0 && c.is[voteField] == 0
		lost := namesEntry(c.is[lastField], c.was[lastField]) || (lostTerm || lostVote) && (named || aboutVotes)
		if r.Kind[c.event] == recording.Boot && c.is[flagsField]&1 != 0 && lost {
			forgot[c.node] = c.event
		}
	}
	for _, i := range forgot {
		found[i] = "a restart that lost state"
	}
	return found
}

var reportData = regexp.MustCompile(`(?s)<script type="application/json" id="data">(.*?)</script>`)

func TestAccountsShowThePremisesOfTheirHeadlines(t *testing.T) {
	requireTier(t, tier.CI)
	c := open(t)
	all, err := c.Shipped()
	require.NoError(t, err)
	reasons := map[string]int{}
	for _, m := range all {
		t.Run(m.Name, func(t *testing.T) {
			program, err := c.Build(t.Context(), m)
			require.NoError(t, err)
			file, seed, ok := storedCatch(t, m.Name)
			require.True(t, ok, "%s has no run for this mutant; run make catches", catchesFile)
			replay := func(flags ...string) []byte {
				args := append([]string{"replay", file.Path, "--seed", strconv.FormatUint(seed, 10)}, flags...)
				out, err := exec.CommandContext(t.Context(), program, args...).Output()
				if !errors.As(err, new(*exec.ExitError)) {
					require.NoError(t, err)
				}
				return out
			}
			var result struct {
				Property, Code string
				Fields         failure.Fields
			}
			report := filepath.Join(t.TempDir(), "run.html")
			require.NoError(t, json.Unmarshal(replay("--json", "--report", report), &result))
			kind := failure.Lookup(result.Property, result.Code)
			if kind == nil || narrative.Lasting(kind.Check) {
				return // its headline is about a period
			}
			page, err := os.ReadFile(report)
			require.NoError(t, err)
			var run reportedRun
			require.NoError(t, json.Unmarshal(reportData.FindSubmatch(page)[1], &run))
			for i := 1; i < len(run.ID); i++ {
				run.ID[i] += run.ID[i-1]
			}
			account := string(replay())
			for i, reason := range run.premises(kind, &result.Fields) {
				if run.Kind[i] != recording.Gap {
					reasons[reason]++
					require.Regexp(t, `s  #`+strconv.FormatUint(run.ID[i], 10)+" ", account, "%s is no step", reason)
				}
			}
		})
	}
	t.Log(reasons)
}
