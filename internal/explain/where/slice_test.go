package where

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/linux/source"
	"raftsim/internal/wire"
)

func ruleTopic(rules ...string) *topic { return topicOf("", "", rules) }

func TestReadLineFindsAssignments(t *testing.T) {
	for text, want := range map[string]string{
		`p.match, p.next = max(p.match, i), i+1`: ".match .next",
		`rf.matchIndex[peer]++`:                  ".matchIndex",
		`if old := n.peers[id]; old != nil {`:    "old",
		`let mut needed = self.size() / 2;`:      "needed",
		`self.log.truncate(index);`:              ".log",
		`this->votedFor = -1; // term = 2`:       ".votedFor",
		`commit_index_ += 1;`:                    ".commit_index_",
		`self.voted_for = ""`:                    ".voted_for",
		`if n.term == term {`:                    "",
		`return n.commit >= index`:               "",
		`self.term=term`:                         ".term",
		`self.term: int = term`:                  ".term",
		`del self.log[i:]`:                       ".log",
		`if (t > term_) vote_ = 0;`:              ".vote_",
		`term_.store(t);`:                        ".term_",
		`self.state.lock().unwrap().term = t;`:   ".term",
		`if self.term==term:`:                    "",
		`Leader => step(),`:                      "",
		`send("term = 1")`:                       "",
	} {
		require.Equal(t, want, strings.Join(readLine(text).writes, " "), text)
	}
}

func TestGlobalsCountAsState(t *testing.T) {
	for text, want := range map[string]string{"commit = i": "commit", "commit := i": "", "int commit = i;": ""} {
		require.Equal(t, want, new(readLine(text)).assigned([]string{"commit"}), text)
	}
}

// selectIn selects among the lines of one step that has no facts.
func selectIn(steps []Step, about *topic, of *step) {
	f := findings{about: about, passages: []*passage{{Step: steps[0], of: of}}}
	f.selectLines()
	steps[0] = f.passages[0].Step
}

// shownOf returns the selected texts of a path whose lines have the form "function|text".
func shownOf(about *topic, message wire.Kind, path ...string) (shown []string) {
	steps := []Step{{}}
	for i, line := range path {
		function, text, _ := strings.Cut(line, "|")
		steps[0].Lines = append(steps[0].Lines, Line{Number: i + 1, Function: function, Text: text})
	}
	selectIn(steps, about, &step{kind: kind{handling, message}})
	for _, line := range steps[0].Shown(false) {
		shown = append(shown, strings.TrimSpace(line.Text))
	}
	return shown
}

// unrelatedBranches fills the output, unless other lines are preferred.
var unrelatedBranches = slices.Repeat([]string{"metrics|if a < b {"}, maxSelected)

func TestSliceFollowsTheInputsOfTheWrongState(t *testing.T) {
	shown := shownOf(ruleTopic(failure.RuleMajorityCopies), wire.AppendReply, slices.Concat(unrelatedBranches, []string{
		"advance|unused := 1", "advance|needed := n.half()", "half|k := 2", "half|return n.size / k",
		"advance|if enough(needed) {", "advance|  n.set(i)", "set|n.commit = i",
	})...)
	require.Subset(t, shown, []string{"needed := n.half()", "return n.size / k", "if enough(needed) {", "n.commit = i"})
	require.NotContains(t, shown, "unused := 1")
}

func TestMissingAssignmentShowsTheHandler(t *testing.T) {
	shown := shownOf(ruleTopic(failure.RuleVoteResetsTimer), wire.Vote, slices.Concat(unrelatedBranches, []string{
		"onVote|check()", "onVote|grant()", "onVote|return yes",
	})...)
	require.Subset(t, shown, []string{"check()", "grant()", "return yes"})
}

func TestBranchThatSkipsTheSaveIsAnEffect(t *testing.T) {
	file := filepath.Join(t.TempDir(), "raft.go")
	require.NoError(t, os.WriteFile(file, []byte("if a {\n\tcount()\n}\nif b {\n\tn.persist()\n}\n"), 0o600))
	table := &source.Table{
		Files: []string{file}, Functions: []source.Function{{File: -1}}, Sites: []source.Site{{Line: 1}, {Line: 4}},
	}
	f := flowOf(pathOf([]hit{{siteKey: siteKey{table, 0}}, {siteKey: siteKey{table, 1}}}, nil, &source.Finder{}))
	require.False(t, ruleTopic(failure.RuleDurable).skipsEffect(f.statements[0]))
	require.True(t, ruleTopic(failure.RuleDurable).skipsEffect(f.statements[1]))
}

func TestTopicIsChosenByRuleOrCode(t *testing.T) {
	require.True(t, ruleTopic(failure.RuleDurable, failure.RuleSyncFirst).files)
	require.True(t, ruleTopic(failure.RuleSyncFirst, failure.RuleDurable).symptom.files)
	require.True(t, ruleTopic(failure.RuleSyncFirst, "a rule without a topic").files)
	require.False(t, ruleTopic("as always "+failure.RuleSyncFirst).files)
	for _, about := range topics {
		for _, code := range about.codes {
			require.True(t, slices.ContainsFunc(failure.Kinds(), func(k *failure.Kind) bool { return k.Code == code }), code)
			require.Equal(t, about.rules, topicOf("", code, nil).rules)
		}
	}
}

func FuzzSelection(f *testing.F) {
	f.Add("a|if x := b(); x {\nb|  return a()\na|  n.commit, y[1] = x, \"\nc|")
	f.Fuzz(func(t *testing.T, path string) {
		shown := shownOf(ruleTopic(failure.RuleMajorityCopies), wire.Append, strings.Split(path, "\n")...)
		require.LessOrEqual(t, len(shown), maxSelected)
	})
}

func TestOnlyAConditionalAssignmentOfALocalOverrides(t *testing.T) {
	for text, want := range map[string]bool{"term = 1": true, "j := rf.last": false, "term++": false, "rf.i = 0": false} {
		e := newExample(t, nil, "rf.setVote(id)", text, "term = 0", text)
		e.run(1, "parameter free grant")
		ran := flowOf(e.passages[0].Lines).statements
		require.False(t, ran[0].overrides(), text)
		require.Equal(t, want, ran[2].overrides(), text)
	}
}
