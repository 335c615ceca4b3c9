package etcd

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

func fromEntry(e entry) raft.Entry {
	kind := raft.EntryCommand
	if get(e.Type) == pb.EntryConfChangeV2 {
		kind = raft.EntryConfiguration
	}
	return raft.Entry{Index: fromIndex(get(e.Index)), Term: raft.Term(get(e.Term)), Kind: kind, Data: e.Data}
}

func toEntries(entries []raft.Entry) []entry {
	out := make([]entry, len(entries))
	for i, e := range entries {
		kind := pb.EntryNormal
		if e.Kind == raft.EntryConfiguration {
			kind = pb.EntryConfChangeV2
		}
		index, term := toIndex(e.Index), uint64(e.Term)
		out[i] = record(&pb.Entry{Index: field(index), Term: field(term), Type: field(kind), Data: e.Data})
	}
	return out
}

func toSnapshot(s *subject.Snapshot) snapshot {
	return record(&pb.Snapshot{
		Data: s.Encode(),
		Metadata: record(&pb.SnapshotMetadata{
			Index: field(toIndex(s.Index)),
			Term:  field(max(uint64(s.Term), bootstrapTerm)),
			ConfState: record(&pb.ConfState{
				Voters:         s.Voters,
				VotersOutgoing: s.Outgoing,
				Learners:       s.Learners,
				LearnersNext:   s.Demoted,
				AutoLeave:      field(len(s.Outgoing) > 0),
			}),
		}),
	})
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

func toConfChange(changes []subject.MemberChange) *pb.ConfChangeV2 {
	out := &pb.ConfChangeV2{}
	for _, c := range changes {
		out.Changes = append(out.Changes, singleChange(changeTypes[c.To], c.ID))
	}
	return out
}
