package full

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// statusLine matches the lines of framed output that name the current test, or that end one.
	statusLine = regexp.MustCompile(`^\x16 *(?:=== (?:RUN|NAME|PAUSE|CONT)|--- (PASS|SKIP|FAIL):) *(\S*)`)
	// logStart matches the first line of a message from t.Log or t.Error. Its further lines have twice the indent.
	logStart = regexp.MustCompile(`^    \S+:\d+: `)
)

const testIndent = "    "

// quietLayout rebuilds, from framed output, what a test binary prints without -v: a test's messages and failed subtests
// appear indented below its FAIL line, and nothing appears of the tests that pass. Other output is kept in place.
type quietLayout struct {
	out strings.Builder
	// running lists the tests that have not ended, in the order in which they started.
	running []*runningTest
	// current is the test that has printed last, or nil. inMessage is set after a line of one of its messages.
	current   *runningTest
	inMessage bool
}

type runningTest struct {
	name   string
	output strings.Builder
}

func withoutVerbosity(framed string) string {
	var q quietLayout
	for line := range strings.Lines(framed) {
		// A status line may follow output that lacks a line feed.
		if before, after, found := strings.Cut(line, frameMarker); found && statusLine.MatchString(frameMarker+after) {
			q.out.WriteString(removeMarkers(before))
			q.status(frameMarker + after)
		} else {
			q.text(removeMarkers(line))
		}
	}
	for _, test := range q.running {
		q.out.WriteString(test.output.String())
	}
	return q.out.String()
}

func (q *quietLayout) text(line string) {
	q.inMessage = q.current != nil &&
		(logStart.MatchString(line) || q.inMessage && strings.HasPrefix(line, testIndent+testIndent))
	if q.inMessage {
		q.current.output.WriteString(line)
	} else {
		q.out.WriteString(line)
	}
}

func (q *quietLayout) status(line string) {
	m := statusLine.FindStringSubmatch(line)
	verdict, name := m[1], m[2]
	q.current, q.inMessage = nil, false
	if name == "" {
		return
	}
	i := slices.IndexFunc(q.running, func(t *runningTest) bool { return t.name == name })
	if i < 0 {
		i, q.running = len(q.running), append(q.running, &runningTest{name: name})
	}
	if verdict == "" {
		q.current = q.running[i]
		return
	}
	// The subtests of a process that has crashed never end. Their messages may tell why.
	for _, sub := range slices.Backward(slices.Clone(q.running[i+1:])) {
		if strings.HasPrefix(sub.name, name+"/") {
			q.end(sub, "--- FAIL: "+sub.name+" (unfinished)\n", sub.output.Len() > 0)
		}
	}
	q.end(q.running[i], strings.TrimLeft(line, frameMarker+" "), verdict == "FAIL")
}

// end removes a test. If it is to be shown, it passes the test's heading and output to its parent.
func (q *quietLayout) end(test *runningTest, heading string, show bool) {
	q.running = slices.DeleteFunc(q.running, func(t *runningTest) bool { return t == test })
	if !show {
		return
	}
	for _, parent := range slices.Backward(q.running) {
		if strings.HasPrefix(test.name, parent.name+"/") {
			for line := range strings.Lines(heading + test.output.String()) {
				parent.output.WriteString(testIndent + line)
			}
			return
		}
	}
	q.out.WriteString(heading + test.output.String())
}
