package recording

import (
	"cmp"
	"slices"
	"time"

	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Queue describes the message that has waited longest for the bandwidth of a link.
type Queue struct {
	From, To raftdef.NodeID
	// Bandwidth is in bytes per second.
	Bandwidth uint64
	// Wait is a lower bound, since messages that never arrived are not counted. At is when the message was sent.
	Wait, At time.Duration
}

// LongestQueue returns the longest wait for bandwidth among the recorded messages. It is zero if no link has a limit.
func LongestQueue(r *Run) Queue { return r.queue }

// line holds when a link's latest message was sent, and when it had left.
type line struct{ sent, free time.Duration }

// measureQueue works out how long a message has waited for bandwidth. Its whole delay would include holds and pauses.
func (r *Recorder) measureQueue(e *sim.Event) {
	bandwidth := r.run.World().Link(e.From, e.Node).Bandwidth
	if e.Kind != sim.EventMessage || bandwidth == 0 {
		return
	}
	i, found := slices.BinarySearchFunc(r.Events, uint64(e.Cause), func(e Event, id uint64) int {
		return cmp.Compare(e.ID, id)
	})
	link := [2]raftdef.NodeID{e.From, e.Node}
	if !found || r.Events[i].At < r.lines[link].sent {
		return
	}
	if r.lines == nil {
		r.lines = map[[2]raftdef.NodeID]line{}
	}
	sent, transmission := r.Events[i].At, time.Duration(uint64(e.Message.Size())*uint64(time.Second)/bandwidth)
	free := min(max(r.lines[link].free, sent)+transmission, e.At)
	r.lines[link] = line{sent, free}
	if free-sent > r.queue.Wait {
		r.queue = Queue{From: e.From, To: e.Node, Bandwidth: bandwidth, Wait: free - sent, At: sent}
	}
}
