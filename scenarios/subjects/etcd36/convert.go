package etcd36

import (
	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// A cluster is bootstrapped from a snapshot, as the library recommends. raftsim's logs start empty, so its indexes are
// lower than the library's by bootstrapIndex.
const (
	bootstrapIndex = 1
	bootstrapTerm  = 1
)

func toIndex(i raft.Index) uint64   { return uint64(i) + bootstrapIndex }
func fromIndex(i uint64) raft.Index { return raft.Index(max(i, bootstrapIndex) - bootstrapIndex) }

var roles = [...]raft.Role{
	etcd.StateFollower:     raft.Follower,
	etcd.StatePreCandidate: raft.PreCandidate,
	etcd.StateCandidate:    raft.Candidate,
	etcd.StateLeader:       raft.Leader,
}

func fromEntry(e pb.Entry) raft.Entry {
	kind := raft.EntryCommand
	if e.Type == pb.EntryConfChangeV2 {
		kind = raft.EntryConfiguration
	}
	return raft.Entry{Index: fromIndex(e.Index), Term: raft.Term(e.Term), Kind: kind, Data: e.Data}
}

func toEntries(entries []raft.Entry) []pb.Entry {
	out := make([]pb.Entry, len(entries))
	for i, e := range entries {
		kind := pb.EntryNormal
		if e.Kind == raft.EntryConfiguration {
			kind = pb.EntryConfChangeV2
		}
		out[i] = pb.Entry{Index: toIndex(e.Index), Term: uint64(e.Term), Type: kind, Data: e.Data}
	}
	return out
}

func toSnapshot(s *subject.Snapshot) pb.Snapshot {
	return pb.Snapshot{
		Data: s.Encode(),
		Metadata: pb.SnapshotMetadata{
			Index: toIndex(s.Index),
			Term:  max(uint64(s.Term), bootstrapTerm),
			ConfState: pb.ConfState{
				Voters:         s.Voters,
				VotersOutgoing: s.Outgoing,
				Learners:       s.Learners,
				LearnersNext:   s.Demoted,
				AutoLeave:      len(s.Outgoing) > 0,
			},
		},
	}
}

func fromConfState(state *pb.ConfState, index uint64) *subject.Members {
	return &subject.Members{
		Voters:   state.Voters,
		Outgoing: state.VotersOutgoing,
		Learners: state.Learners,
		Demoted:  state.LearnersNext,
		Since:    fromIndex(index),
	}
}

var changeTypes = [...]pb.ConfChangeType{
	subject.Stranger: pb.ConfChangeRemoveNode,
	subject.Learner:  pb.ConfChangeAddLearnerNode,
	subject.Voter:    pb.ConfChangeAddNode,
}

func toConfChange(changes []subject.MemberChange) pb.ConfChangeV2 {
	out := pb.ConfChangeV2{}
	for _, c := range changes {
		out.Changes = append(out.Changes, pb.ConfChangeSingle{Type: changeTypes[c.To], NodeID: c.ID})
	}
	return out
}
