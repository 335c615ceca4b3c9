package trial

import (
	"errors"

	"raftsim/internal/hosts/serverclient"
	"raftsim/raft/kv"
)

// This file handles a server file whose client.unknown matches the leader's usual answer to a write. No write could
// ever succeed then, so the file can only mean client.writes: early. Entries that commit are the evidence.

// logProgress is how far the leaders' messages have come.
type logProgress struct {
	entries int
	commit  int64
}

// unknownAnswer returns the successful response with which an error ends a write as unknown, or nil.
func (u *Trial) unknownAnswer(err error) *serverclient.Response {
	response, ok := errors.AsType[*serverclient.ResponseError](err)
	if !ok || !response.OK() || !u.file.Client.IsUnknown(response.Status, response.Body) {
		return nil
	}
	return &response.Response
}

// learnEarlyAnswer counts the writes of unknown outcome as accepted, once their entries have been seen to commit.
func (u *Trial) learnEarlyAnswer() {
	var answers []*serverclient.Response
	for _, e := range u.exchanges {
		if e.Accepted() {
			return
		}
		answer := u.unknownAnswer(e.Err)
		if answer != nil && e.node == u.stopwatch.leader && !e.leaderless && e.Request.Op == kv.Put {
			answers = append(answers, answer)
		}
	}
	if len(answers) == 0 || u.found.EarlyAnswer != nil {
		return
	}
	if u.firstUnknown == nil {
		u.firstUnknown = &logProgress{len(u.entries), u.commit}
	}
	grown, committed := len(u.entries)-u.firstUnknown.entries, u.commit-u.firstUnknown.commit
	if len(answers) <= leaderWrites || grown < leaderWrites || committed < leaderWrites {
		return
	}
	answer := answers[len(answers)-1]
	u.cluster.SetEarlyAnswer(answer)
	u.found.Notef("client.unknown matches the answer to writes that commit (%v); assuming client: {writes: early} instead",
		answer)
}
