package raft

import "raftsim/raft/raftdef"

// Types that the testbed shares with every Raft; see `go doc raftsim/raft/raftdef`.
type (
	ChangeError     = raftdef.ChangeError
	Change          = raftdef.Change
	Incarnation     = raftdef.Incarnation
	Member          = raftdef.Member
	Configuration   = raftdef.Configuration
	MessageKind     = raftdef.MessageKind
	Message         = raftdef.Message
	RequestVote     = raftdef.RequestVote
	PreVote         = raftdef.PreVote
	ReadIndex       = raftdef.ReadIndex
	VoteReply       = raftdef.VoteReply
	PreVoteReply    = raftdef.PreVoteReply
	AppendEntries   = raftdef.AppendEntries
	AppendReply     = raftdef.AppendReply
	InstallSnapshot = raftdef.InstallSnapshot
	InstallReply    = raftdef.InstallReply
	Status          = raftdef.Status
	Timeouts        = raftdef.Timeouts
	NodeID          = raftdef.NodeID
	Term            = raftdef.Term
	Index           = raftdef.Index
	Role            = raftdef.Role
	EntryKind       = raftdef.EntryKind
	Entry           = raftdef.Entry
	HardState       = raftdef.HardState
	Birth           = raftdef.Birth
	Snapshot        = raftdef.Snapshot
	Ticket          = raftdef.Ticket
)

// Constants that the testbed shares with every Raft; see `go doc raftsim/raft/raftdef`.
const (
	FirstIncarnation   = raftdef.FirstIncarnation
	Never              = raftdef.Never
	None               = raftdef.None
	MsgRequestVote     = raftdef.MsgRequestVote
	MsgVoteReply       = raftdef.MsgVoteReply
	MsgAppendEntries   = raftdef.MsgAppendEntries
	MsgAppendReply     = raftdef.MsgAppendReply
	MsgRequestPreVote  = raftdef.MsgRequestPreVote
	MsgPreVoteReply    = raftdef.MsgPreVoteReply
	MsgReadIndex       = raftdef.MsgReadIndex
	MsgReadIndexReply  = raftdef.MsgReadIndexReply
	MsgTimeoutNow      = raftdef.MsgTimeoutNow
	MsgInstallSnapshot = raftdef.MsgInstallSnapshot
	MsgInstallReply    = raftdef.MsgInstallReply
	Follower           = raftdef.Follower
	PreCandidate       = raftdef.PreCandidate
	Candidate          = raftdef.Candidate
	Leader             = raftdef.Leader
	EntryNoop          = raftdef.EntryNoop
	EntryCommand       = raftdef.EntryCommand
	EntryConfiguration = raftdef.EntryConfiguration
)

// Errors that the testbed shares with every Raft; see `go doc raftsim/raft/raftdef`.
var (
	ErrNoVoters       = raftdef.ErrNoVoters
	ErrNotLeader      = raftdef.ErrNotLeader
	ErrTransferring   = raftdef.ErrTransferring
	ErrChangeInFlight = raftdef.ErrChangeInFlight
	ErrTooEarly       = raftdef.ErrTooEarly
)

// NewConfiguration calls [raftdef.NewConfiguration].
func NewConfiguration(voters []NodeID) (Configuration, error) {
	return raftdef.NewConfiguration(voters)
}

// DecodeConfiguration calls [raftdef.DecodeConfiguration].
func DecodeConfiguration(data []byte) (Configuration, error) {
	return raftdef.DecodeConfiguration(data)
}
