package found

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func (f *follower) requestPreVote(from string) bool {
	req := &raft.RequestPreVoteRequest{RPCHeader: header(from), Term: 2, LastLogIndex: 20, LastLogTerm: 1}
	var resp raft.RequestPreVoteResponse
	check(f.t, f.peer.RequestPreVote("follower", "follower", req, &resp))
	return resp.Granted
}

// timeOutRepeatedly shortens a candidate's election timeout, and waits until it has started several rounds.
func (f *follower) timeOutRepeatedly() {
	f.Connect("b", f.peer)
	c := f.raft.ReloadableConfig()
	c.ElectionTimeout = c.HeartbeatTimeout
	c.HeartbeatTimeout /= 2 // the main loop rereads the timeouts only if this one shrinks
	check(f.t, f.raft.ReloadConfig(c))
	for range 3 {
		rpc := <-f.peer.Consumer()
		rpc.Respond(&raft.RequestPreVoteResponse{}, nil)
	}
}

func TestCandidateNeverForgetsItsLeader(t *testing.T) {
	members := raft.Configuration{Servers: []raft.Server{
		{ID: "follower", Address: "follower"}, {ID: "a", Address: "a"}, {ID: "b", Address: "b"},
	}}
	for name, lastContact := range map[string]func(*follower){
		"snapshot": func(f *follower) {
			req := &raft.InstallSnapshotRequest{
				RPCHeader: header("a"), SnapshotVersion: raft.SnapshotVersionMax, Term: 1,
				LastLogIndex: 10, LastLogTerm: 1, Configuration: raft.EncodeConfiguration(members),
			}
			resp := &raft.InstallSnapshotResponse{}
			check(f.t, f.peer.InstallSnapshot("follower", "follower", req, resp, strings.NewReader("")))
		},
		"transfer": func(f *follower) {
			req := &raft.TimeoutNowRequest{RPCHeader: header("a")}
			check(f.t, f.peer.TimeoutNow("follower", "follower", req, &raft.TimeoutNowResponse{}))
			f.appendEntries(1, 2, 2)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := config()
			c.HeartbeatTimeout, c.LeaderLeaseTimeout = 20*time.Millisecond, 5*time.Millisecond
			store := raft.NewInmemStore()
			check(t, raft.BootstrapCluster(c, store, store, raft.NewInmemSnapshotStore(), nil, members))
			f := start(t, c, store, store)
			for f.raft.State() != raft.Candidate {
				time.Sleep(time.Millisecond)
			}
			if !f.requestPreVote("b") {
				t.Fatal("the candidate rejects a pre-vote before it has heard from a leader")
			}
			lastContact(f)
			f.timeOutRepeatedly()
			if f.requestPreVote("b") {
				t.Error("fixed: the candidate has forgotten the silent leader")
			}
		})
	}
}
