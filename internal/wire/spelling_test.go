package wire_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/util/tier"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/raftdef"
)

var (
	spellingFrom = flag.Uint64("spelling-from", 1, "first seed of TestSpellingChangesNoVerdict")
	spellingRuns = flag.Uint64("spelling-runs", 500, "number of its seeds")
)

// recordedBugs gives each bug the code of its violation, and the code of the rule in [check.Coverage] that finds it.
var recordedBugs = []struct{ name, code, rule string }{
	{unsavedVote, "two-votes-across-restart", "two-votes"},
	{unsavedLog, "entry-forgotten", "entry-forgotten"},
	{noLogComparison, "vote-for-stale-log", "vote-for-stale-log"},
	{noPreviousTerm, "accepted-without-previous", "accepted-without-previous"},
	{earlyCommit, "not-acknowledged", "not-acknowledged"},
	{countsRefusals, "minority-leader", "minority-leader"},
}

// decode returns the request and the reply of an exchange, as far as the mapper recognizes them.
func (s *spelling) decode(t *testing.T, m *mapping.Mapper, run *recordedRun, at int) (all []*wire.Message) {
	e := &run.exchanges[at]
	records, err := s.write(e, at)
	require.NoError(t, err)
	link := mapping.Link{Conn: 1, From: e.request.From, To: e.request.To}
	for i := range records {
		messages, err := m.Map(link, &records[i])
		require.NoError(t, err)
		all, link.From, link.To = append(all, messages...), link.To, link.From
	}
	return all
}

func (s *spelling) learn(t *testing.T, startup *recordedRun) (*mapping.Vocabulary, error) {
	m := mapping.New(mapping.Options{Node: nodeOfName})
	for i := range startup.exchanges {
		switch i {
		case startup.idle:
			m.MarkIdle()
		case startup.settled:
			m.MarkSettled(3)
		}
		s.decode(t, m, startup, i)
	}
	return m.Vocabulary()
}

// verdict returns the code of the first violation or "", and the run's exemptions. It also requires that no outcome is
// misread, and that a dialect which declares an outcome recognizes every yes, because the rules wait for that.
func (s *spelling) verdict(t *testing.T, v *mapping.Vocabulary, run *recordedRun) (code string, untested wire.Habits) {
	mapper, dialect := v.NewMapper(), v.Dialect()
	report := func(k *failure.Kind, _ failure.Fields, _ ...raftdef.NodeID) {
		if code == "" {
			code = k.Code
		}
	}
	checker := check.New(check.Config{Voters: recordedNodes, Dialect: dialect, Report: report})
	for i := 0; i < len(run.exchanges) && code == ""; i++ {
		e, event := &run.exchanges[i], uint64(i+1)
		if e.restarted != raftdef.None {
			checker.Restarted(event, e.restarted)
			continue
		}
		for _, m := range s.decode(t, mapper, run, i) {
			if (m.Has | dialect.Fields[m.Kind]).All(wire.HasOK) && m.OK != e.ok {
				t.Fatalf("the outcome %t was decoded as %v", e.ok, m)
			}
			dialect.Normalize(m)
			checker.Sent(event, m)
			checker.Delivered(event, m)
		}
	}
	return code, checker.Untested()
}

// recordCatch returns a run that has the given verdict in the paper's spelling.
func recordCatch(t *testing.T, random *rand.Rand, bug, code string) *recordedRun {
	paper := paperSpelling()
	v, err := paper.learn(t, recordStartup(1))
	require.NoError(t, err)
	for range 1000 {
		run := recordFaults(random.Uint64(), bug)
		got, untested := paper.verdict(t, v, run)
		require.Zero(t, untested)
		if got == code {
			return run
		}
		require.NotEmpty(t, bug, "false alarm %s", got)
	}
	t.Fatalf("no run in which %s fails with %s", bug, code)
	return nil
}

// namesNeededField reports whether results list a rule as lacking a field that the spelling has obscured.
func (s *spelling) namesNeededField(d *wire.Dialect, code string) bool {
	obscured := func(name string) bool {
		return slices.Contains(s.unknown, name) || slices.ContainsFunc([]replySpelling{s.vote, s.ack},
			func(r replySpelling) bool { return r.key == name && (r.name != name || r.yes != "true") })
	}
	return slices.ContainsFunc(check.Coverage(d), func(r check.Rule) bool {
		return r.Code == code && slices.ContainsFunc(r.Missing, obscured)
	})
}

func TestSpellingChangesNoVerdict(t *testing.T) {
	tier.Require(t, tier.CI)
	same, total := 0, 0
	for seed := *spellingFrom; seed < *spellingFrom+*spellingRuns; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 1))
			s, bug := generateSpelling(random), oneOf(random, recordedBugs...)
			t.Logf("bug %q, spelling %+v", bug.name, *s)
			v, err := s.learn(t, recordStartup(seed))
			if slices.Contains(s.unknown, "term") {
				require.ErrorContains(t, err, "wire: {fields: {term:")
				return
			}
			require.NoError(t, err)
			alarm, _ := s.verdict(t, v, recordCatch(t, random, "", ""))
			require.Empty(t, alarm, "false alarm")
			got, untested := s.verdict(t, v, recordCatch(t, random, bug.name, bug.code))
			total++
			switch d := v.Dialect(); {
			case got == bug.code:
				same++
			case s.namesNeededField(d, bug.rule):
			// A shorter log may show only in the node's next vote or vote request.
			case bug.name == unsavedLog && s.namesNeededField(d, "vote-for-stale-log"):
			// The rule still applies where entries show their terms, so the start-up check names the field.
			case bug.name == noPreviousTerm && slices.Contains(s.unknown, "prev_log_term"):
				require.Contains(t, fmt.Sprint(v.Describe()), "wire: {fields: {prev_log_term:")
			// These bugs may show only in a refusal. The exemption asks for a boolean.
			case (bug.name == countsRefusals || bug.name == unsavedLog) && untested&wire.CodedOutcomes != 0:
			default:
				t.Errorf("the verdict is %q instead of %s, and no missing field is named", got, bug.code)
			}
		})
	}
	t.Logf("%d of %d bugs kept their verdict", same, total)
	if total > 100 {
		require.Greater(t, 2*same, total, "naming a field must not replace decoding it")
	}
}

func TestEntriesWithAnUnknownNameAreNoBatch(t *testing.T) {
	s := paperSpelling()
	s.names["term"], s.names["entries"] = "Era", "Items"
	_, err := s.learn(t, recordStartup(1))
	require.ErrorContains(t, err, "wire: {fields: {term:")
}

func TestUnknownRefusalIsAnExemption(t *testing.T) {
	run := recordCatch(t, rand.New(rand.NewPCG(1, 1)), countsRefusals, "minority-leader")
	for no, want := range map[string]wire.Habits{`"denied"`: 0, `"ErrNo"`: wire.CodedOutcomes} {
		s := paperSpelling()
		s.vote.name, s.vote.yes, s.vote.no = "Result", `"OK"`, no
		v, err := s.learn(t, recordStartup(1))
		require.NoError(t, err)
		_, untested := s.verdict(t, v, run)
		require.Equal(t, want, untested, no)
	}
}
