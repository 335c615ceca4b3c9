package lab

import (
	"fmt"
	"regexp"
	"strings"

	"raftsim/raft/raftdef"
)

// panicWatch reads the stack of a panic, to tell the harness's from the solution's. It holds the message of each node
// whose deciding frame is yet to come.
type panicWatch map[raftdef.NodeID]string

var (
	frameLine = regexp.MustCompile(`^\S+\(.*\)$`)
	// helperFrame matches the standard packages that panic on behalf of their callers.
	helperFrame = regexp.MustCompile(
		`^(panic\(|(bytes|encoding|fmt|internal|iter|maps|math|reflect|runtime|slices|strconv|strings|sync)[./])`)
)

// check returns an error if a line shows that the harness, which is package main, has panicked. Its labrpc is not
// included, because that panics for the calls that the course's labrpc refuses too.
func (w panicWatch) check(node raftdef.NodeID, line string) error {
	if strings.HasPrefix(line, "panic: ") {
		w[node] = line
		return nil
	}
	message := w[node]
	if message == "" || !frameLine.MatchString(line) || helperFrame.MatchString(line) {
		return nil
	}
	delete(w, node)
	if !strings.HasPrefix(line, "main.") {
		return nil
	}
	return fmt.Errorf("raftsim's harness failed in %s, which says nothing about the solution: %s; if the solution has "+
		"the course's interface, this is a bug in raftsim", line[:strings.LastIndex(line, "(")], message)
}
