package found

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// slowStore blocks the first read of entry 2 until resume is closed.
type slowStore struct {
	*raft.InmemStore
	used            atomic.Bool
	reading, resume chan struct{}
}

func (s *slowStore) GetLog(index uint64, entry *raft.Log) error {
	if index == 2 && !s.used.Swap(true) {
		close(s.reading)
		<-s.resume
	}
	return s.InmemStore.GetLog(index, entry)
}

// agree grants every vote and accepts every append. It delivers the first append that has entries.
func agree(peer *raft.InmemTransport, done <-chan struct{}, first chan<- raft.AppendEntriesRequest) {
	for {
		select {
		case <-done:
			return
		case rpc := <-peer.Consumer():
			switch req := rpc.Command.(type) {
			case *raft.RequestVoteRequest:
				rpc.Respond(&raft.RequestVoteResponse{Term: req.Term, Granted: true}, nil)
			case *raft.AppendEntriesRequest:
				if len(req.Entries) > 0 && first != nil {
					first <- *req
					first = nil
				}
				rpc.Respond(&raft.AppendEntriesResponse{Term: req.Term, Success: true}, nil)
			}
		}
	}
}

func TestDeposedLeaderSendsNewerEntries(t *testing.T) {
	c := config()
	c.LeaderLeaseTimeout = time.Hour
	store := &slowStore{InmemStore: raft.NewInmemStore(), reading: make(chan struct{}), resume: make(chan struct{})}
	members := raft.Configuration{Servers: []raft.Server{{ID: "follower", Address: "follower"}, {ID: "a", Address: "a"}}}
	check(t, raft.BootstrapCluster(c, store, store, raft.NewInmemSnapshotStore(), nil, members))
	f := start(t, c, store, store)
	f.InmemTransport.Connect("a", f.peer)
	sent := make(chan raft.AppendEntriesRequest, 1)
	go agree(f.peer, t.Context().Done(), sent)

	// The node wins term 2 and starts to replicate its first entry.
	campaign := &raft.TimeoutNowRequest{RPCHeader: header("a")}
	check(t, f.peer.TimeoutNow("follower", "follower", campaign, &raft.TimeoutNowResponse{}))
	<-store.reading
	overwrite := &raft.AppendEntriesRequest{
		RPCHeader: header("a"), Term: 3, PrevLogEntry: 1, PrevLogTerm: 1, Entries: []*raft.Log{{Index: 2, Term: 3}},
	}
	check(t, f.peer.AppendEntries("follower", "follower", overwrite, &raft.AppendEntriesResponse{}))
	close(store.resume)

	select {
	case req := <-sent:
		if req.Term != 2 || req.Entries[0].Term != 3 {
			t.Errorf("a request of term %d has an entry of term %d, want 2 and 3", req.Term, req.Entries[0].Term)
		}
	case <-time.After(time.Minute):
		t.Error("the deposed leader sent nothing")
	}
}
