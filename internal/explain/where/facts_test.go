package where

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/source"
	"raftsim/internal/model/script"
	"raftsim/sim"
)

// exampleSource has a comment at each line that a test runs.
const exampleSource = `package raft

func (rf *Raft) setVote(v int) {
	rf.votedFor = v // setter
}

func Make() {
	rf := &Raft{
		lastApplied: 0, // literal
	}
	args := Args{
		Term: 1, // message
	}
	rf.setVote(-1) // clear
}

func (rf *Raft) RequestVote(term int) {
	term = 0 // parameter
	commit = 0 // global
	reply.Term = term // reply
	if rf.free() { // free
		rf.setVote(id) // grant
	}
	rf.log.Printf("%d",
		rf.send(x)) // print
}

func (rf *Raft) Snapshot(i int) {
	rf.mu.Lock() // lock
	if i < rf.base { // old
		return // leave
	}
	if verbose { // unrelated
		count()
	}
	use(rf.log[i]) // index
	rf.mu.Unlock() // unlock
}

func (rf *Raft) apply() {
	rf.applyCh <- entry // entry
	rf.applyCh <- snapshot // snapshot
	rf.wake <- true // wake
	rf.Snapshot(i) // call
}

func (s *Server) serve() {
	s.mu.Lock() // lock-of-server
	s.mu.Unlock() // unlock-of-server
	rf.mu.Lock() // ask
	defer rf.mu.Unlock() // defer
	i := rf.next - 1 // operand
	rf.wake <- rf.log[i] // block
}
`

// example is an inquiry into a step of n1, which the test feeds with hits.
type example struct {
	inquiry
	table *source.Table
	text  *source.Text
	node  *nodeTrace
}

// newExample takes pairs of old and new names to replace in the source.
func newExample(t *testing.T, about *topic, renamed ...string) *example {
	file := filepath.Join(t.TempDir(), "raft.go")
	require.NoError(t, os.WriteFile(file, []byte(strings.NewReplacer(renamed...).Replace(exampleSource)), 0o600))
	e := &example{table: &source.Table{Files: []string{file}, Functions: []source.Function{{File: -1}}}}
	for line := range strings.Count(exampleSource, "\n") {
		e.table.Sites = append(e.table.Sites, source.Site{Line: int32(line)})
	}
	e.Run, e.finder, e.about, e.actionEvent = &Run{Result: &verdict.Result{}}, &source.Finder{}, about, -1
	e.all, e.text = &steps{Run: traffic(recording.Transmission{From: 1}), stalled: true}, e.finder.Find(e.table, file)
	p := e.add(&step{node: 1})
	e.node = &nodeTrace{id: 1}
	e.history, e.node.open = e.all.watch([]*step{p.of}, e.finder)
	e.history.locks = true
	e.node.open = append(e.node.open, p.window)
	return e
}

func lineNamed(name string) int {
	return strings.Count(exampleSource[:strings.Index(exampleSource, "// "+name+"\n")], "\n") + 1
}

// run executes lines in a task. "a<b" is the line a, called from b.
func (e *example) run(task uint64, path string) {
	for stack := range strings.FieldsSeq(path) {
		h := hit{task: task, event: 1}
		for name := range strings.SplitSeq(stack, "<") {
			at := lineNamed(name)
			h.frames = append(h.frames, source.Frame{Line: e.table.LineOf(at), Function: e.text.Enclosing(at)})
		}
		h.siteKey = siteKey{e.table, h.frames[0].Number}
		both{&pathCollector{}, e.history}.collect(e.node, &h)
	}
	e.passages[0].Lines = pathOf(e.passages[0].window.hits, nil, e.finder)
}

// facts returns the roles and names of the lines that have a role.
func (e *example) facts() (all []string) {
	e.findActs()
	e.findAssignments()
	e.selectLines()
	for _, l := range e.passages[0].shown {
		if _, name, _ := strings.Cut(l.Text, "// "); l.Role != "" {
			all = append(all, fmt.Sprint(l.Role, " ", name))
		}
	}
	return all
}

func TestOnlyANodesStateIsWatched(t *testing.T) {
	text := newExample(t, nil).text
	for name, want := range map[string]string{
		"setter": "votedFor", "literal": "lastApplied", "global": "commit", "message": "", "parameter": "", "reply": "",
	} {
		require.Equal(t, want, strings.Join(readAt(text, lineNamed(name)).stored, " "), name)
	}
	require.False(t, new(readAt(text, lineNamed("print"))).sends())
}

func TestAssignmentsThroughASetterShowEachCaller(t *testing.T) {
	e := newExample(t, ruleTopic(failure.RuleOneVote))
	e.run(1, "clear setter<clear free grant setter<grant free grant setter<grant")
	require.Equal(t, []string{"set setter", "caller grant", "branch free", "caller clear"}, e.facts())
	require.NotContains(t, e.report().Text(false), noFacts)
}

func TestFieldWithAnUnusualNameIsFoundThroughTheBranch(t *testing.T) {
	e := newExample(t, ruleTopic(failure.RuleOneVote), "votedFor", "ballotOf", "rf.free()", "rf.ballotOf < 0")
	e.run(1, "clear setter<clear free grant setter<grant")
	p := e.passages[0]
	e.acts = []fact{{in: p, line: p.Lines[3], role: Replies}}
	require.Equal(t, []string{"reply grant", "branch free", "set setter", "caller clear"}, e.facts())
}

func TestPanicIsTakenFromItsTrace(t *testing.T) {
	for trace, want := range map[string][]string{
		"goroutine 7 [running]:":            {"panic index", "caller call", "branch old", "lock lock"},
		"goroutine 7 [running] {node: n1}:": {"panic index", "caller call", "branch old", "lock lock"},
		"a log line":                        {"last unlock", "caller call", "branch old"},
	} {
		e := newExample(t, topicOf(script.NoPanic, "", nil))
		e.Result.Stack = fmt.Sprintf("%s\nf()\n\t%s:%d +0x1\ng()\n\t%[2]s:%[4]d +0x2",
			trace, e.table.Files[0], lineNamed("index"), lineNamed("call"))
		e.run(1, "call lock<call old<call unrelated<call index<call unlock<call")
		require.Equal(t, want, e.facts())
	}
}

func TestBothSendsOnTheApplyChannelAreShown(t *testing.T) {
	e := newExample(t, ruleTopic(failure.RuleSameCommands))
	e.run(1, "entry snapshot entry wake")
	require.Equal(t, []string{"send entry", "send snapshot"}, e.facts())
}

func TestHolderOfAStuckMutexMayHaveReturned(t *testing.T) {
	e := newExample(t, nil)
	var awaited []mutex
	stuck := func() mutex {
		m, _, _ := stuckMutex(e.history.nodes[1].records, awaited)
		return m
	}
	e.run(1, "lock old index")
	e.run(2, "lock<call")
	e.run(1, "unlock")
	e.run(2, "old<call leave<call wake")
	e.run(3, "lock")
	require.Zero(t, stuck(), "no goroutine is known to wait")
	awaited = []mutex{{field: "mu"}}
	acquired, last := holderOf(e.passages[0].Lines, stuck())
	require.Equal(t, []int{2, lineNamed("lock"), lineNamed("leave")}, []int{acquired.Task, acquired.Number, last.Number})
	e.run(2, "unlock")
	require.Zero(t, stuck())
}

func TestFileStepsAreTheAccusedNodesBeforeItsAcknowledgement(t *testing.T) {
	s := &steps{Run: traffic(slices.Repeat([]recording.Transmission{{From: 1}}, 5)...)}
	s.PowerFailures = []sim.PowerFailure{
		{Node: 1, Event: 4, Lost: []drive.Loss{
			{Kind: drive.Rename, Path: "/early"}, {Kind: drive.Rename, Path: "/late", At: 2 * time.Millisecond},
		}},
		{Node: 2, Event: 4, Lost: []drive.Loss{{Kind: drive.Rename, Path: "/other"}}},
	}
	focus := []*step{{node: 1, first: 4, last: 4}, {node: 1, last: 1, decisive: true}}
	stepsFor := func(rule string, c *verdict.Comparison) []*step {
		r := &Run{Result: &verdict.Result{}, Losses: c}
		return s.fileSteps(focus, r.suspectedLosses(ruleTopic(rule), focus[0]))
	}
	found := stepsFor(failure.RuleSyncFirst, nil)
	require.Len(t, found, 1)
	require.Equal(t, "/early", found[0].file.path)
	require.Empty(t, stepsFor(failure.RuleDurable, nil))
	require.Empty(t, stepsFor(failure.RuleSyncFirst, &verdict.Comparison{File: "/another"}))
	require.Equal(t, found, stepsFor(failure.RuleDurable, &verdict.Comparison{File: "/early"}))
}

func TestLostWriteIsFoundUnderItsLaterName(t *testing.T) {
	ops := func(written, renamed string) []operation {
		return []operation{
			{Op: fileop.Op{Kind: fileop.Write, Path: written}}, {Op: fileop.Op{Kind: fileop.Rename, Path: renamed}},
		}
	}
	require.True(t, hasName(ops("/a.tmp", "/a"), "/a"))
	require.True(t, hasName(ops("/d.tmp/a", "/d"), "/d/a"))
	require.False(t, hasName(ops("/b.tmp", "/b"), "/a"))
}

func TestLibraryIsTracedOnlyWhereTheApplicationHasNoPart(t *testing.T) {
	for rule, want := range map[string]bool{
		failure.RuleMajorityCopies: true, failure.RuleRestore: false, failure.RuleDurable: false,
	} {
		e := newExample(t, ruleTopic(rule))
		e.run(1, "wake")
		require.False(t, e.needsLibrary())
		e.hasLibrary = true
		require.Equal(t, want, e.needsLibrary(), rule)
		e.acts = []fact{{role: Sends, message: true}}
		require.Equal(t, want, e.needsLibrary(), "the application's transport: "+rule)
		e.acts = []fact{{role: Fails}}
		require.False(t, e.needsLibrary())
	}
}

func TestStuckMutexMayShareItsNameWithAnother(t *testing.T) {
	e := newExample(t, nil)
	e.run(1, "defer operand block")
	e.run(2, "ask")
	e.run(9, "lock-of-server unlock-of-server")
	stuck, _, _ := stuckMutex(e.history.nodes[1].records, []mutex{{field: "mu"}})
	require.Equal(t, "rf", stuck.owner)
	_, last := holderOf(e.passages[0].Lines, stuck)
	require.Equal(t, lineNamed("block"), last.Number)
}

func TestTaskThatHasUnlockedIsNoHolder(t *testing.T) {
	e := newExample(t, nil)
	e.run(1, "lock old unlock")
	acquired, _ := holderOf(e.passages[0].Lines, mutex{directory: filepath.Dir(e.table.Files[0]), field: "mu"})
	require.Nil(t, acquired)
}

func TestPanicShowsItsOperands(t *testing.T) {
	e := newExample(t, topicOf(script.NoPanic, "", nil))
	e.Result.Stack = fmt.Sprintf("goroutine 7 [running]:\nf()\n\t%s:%d +0x1", e.table.Files[0], lineNamed("block"))
	e.run(1, "operand block")
	require.Equal(t, []string{"panic block", "set operand"}, e.facts())
}

func TestAnswersToClientsAreRecognized(t *testing.T) {
	for text, want := range map[string]bool{
		"w.WriteHeader(status)": true, "writeJSON(w, 200, v)": true, "json.NewEncoder(w).Encode(v)": true,
		"}; func writeJSON(w http.ResponseWriter) {": false, "f.Write(record)": false, "json.NewEncoder(file)": false,
	} {
		require.Equal(t, want, new(readGoLine(t, text)).answers(), text)
	}
}

func TestOperandOfTheConditionIsFollowed(t *testing.T) {
	facts := func(condition string, assignments int) (all, unrecorded []string) {
		e := newExample(t, &topic{}, "rf.wake <- true", "rf.busy = true", "rf.free()", condition)
		e.run(1, strings.Repeat("wake ", assignments)+"free grant")
		p := e.passages[0]
		e.acts = []fact{{in: p, line: p.Lines[len(p.Lines)-1], role: Replies}}
		all = e.facts()
		require.Regexp(t, `\n  branch .* free`, e.report().Text(false))
		return all, e.followOperands()
	}
	all, _ := facts("rf.busy", 1)
	require.Contains(t, all, "set wake")
	all, _ = facts("rf.idle", 1)
	require.NotContains(t, all, "set wake")
	all, unrecorded := facts("rf.busy", maxRare+1)
	require.NotContains(t, all, "set wake")
	require.Equal(t, []string{"busy"}, unrecorded)
}

func TestOnlySavedFilesAreDiscarded(t *testing.T) {
	op := func(kind fileop.Kind, path string) operation { return operation{Op: fileop.Op{Kind: kind, Path: path}} }
	saves := []operation{op(fileop.Write, "/log"), op(fileop.Write, "/tmp"), op(fileop.Rename, "/state")}
	for path, want := range map[string]bool{"/log": true, "/state": true, "/tmp": false, "/new": false} {
		require.Equal(t, want, new(op(fileop.Truncate, path)).discardsData(saves, 1), path)
		require.False(t, new(op(fileop.Write, path)).discardsData(saves, 1), path)
	}
}

func TestFileErrorsDoNotExplainElections(t *testing.T) {
	for kind, want := range map[*failure.Kind]bool{failure.TwoVotes: false, failure.VoteLost: true} {
		e := newExample(t, ruleTopic(kind.Rule))
		e.Result.Property, e.Result.Code = kind.Check, kind.Code
		require.Equal(t, want, e.filesMatter(), kind.Code)
	}
}
