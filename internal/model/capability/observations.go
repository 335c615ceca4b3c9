package capability

import "raftsim/internal/model/script"

// The alternative sources of the facts that events, metrics and coverage states are made of.
var (
	leaders    = []Capability{Roles, WireElections}
	terms      = []Capability{Roles | Terms, WireElections}
	candidates = []Capability{Candidates | Terms, WireElections}
	votes      = []Capability{Indexes, WireElections}
	commits    = []Capability{Logs, WireCommits}
	conflicts  = []Capability{Logs, WireLogs}
	snapshots  = []Capability{Logs | RPCs, WireSnapshots}
	logs       = []Capability{Logs}
)

// Leader returns the gap if the leader can only be guessed from the node that acknowledges writes.
func (s Set) Leader() Gap { return s.Need(leaders...) }

var eventNeeds = map[script.Event][]Capability{
	script.EventCampaign:         {Candidates, WireElections},
	script.EventVote:             votes,
	script.EventElected:          {Roles, WireElections, Writes},
	script.EventStepDown:         {Roles, WireElections, Writes},
	script.EventCommit:           {Indexes, WireCommits},
	script.EventTruncate:         conflicts,
	script.EventCompact:          logs,
	script.EventReconfigure:      logs,
	script.EventSnapshotReceived: {Logs, WireSnapshots},
	script.EventRead:             {Reads},
	script.EventWrite:            {Writes},
	script.EventWriteAck:         {Writes},
}

// Event returns the gap of an event that a timeline awaits.
func (s Set) Event(e script.Event) Gap {
	if e.Inside() {
		return s.Operable()
	}
	return s.Need(eventNeeds[e]...)
}

var metricNeeds = map[script.Metric][]Capability{
	script.Commits:        commits,
	script.Elections:      leaders,
	script.Terms:          terms,
	script.Bytes:          {Sizes},
	script.LogEntries:     logs,
	script.Candidacies:    {Candidates, WireElections},
	script.Transfers:      {RPCs},
	script.Configurations: logs,
	script.SnapshotParts:  {RPCs, WireSnapshots},
	script.Overwrites:     {Logs | Durability},
	script.Gets:           {Reads},
	script.SplitVotes:     candidates,
}

// Metric returns the gap of a count.
func (s Set) Metric(m script.Metric) Gap { return s.Need(metricNeeds[m]...) }

var coverageNeeds = map[string][]Capability{
	script.StateLeaderElected:           leaders,
	script.StateElectionSingle:          candidates,
	script.StateElectionDisputed:        candidates,
	script.StateSplitVote:               candidates,
	script.StateElectionByPreVote:       {Indexes},
	script.StatePreVoteInVain:           {Indexes},
	script.StateElectionByTransfer:      {Indexes | RPCs},
	script.StateTransferInVain:          {Indexes | RPCs},
	script.StateElectionForced:          {Indexes},
	script.StateTermChanges:             terms,
	script.StateMinorityLeaderStepsDown: terms,
	script.StateQuorumLost:              {Roles | Terms},

	script.StateReplicasInStep:       logs,
	script.StateRepairedAtOnce:       {Logs | RPCs},
	script.StateRepairedInSteps:      {Logs | RPCs},
	script.StateWindowFull:           {Logs | RPCs},
	script.StateLogsDiverge:          logs,
	script.StateLogsDivergeOverTerms: logs,
	script.StateConflictTruncated:    conflicts,
	script.StateEarlierTermCommitted: logs,
	script.StatePartitionWithWrites:  commits,
	script.StateSnapshotInstalled:    {Logs, WireSnapshots},
	script.StateLogCompacted:         logs,

	script.StateJointConfiguration:      logs,
	script.StateJointLeft:               logs,
	script.StateLeaderRemoved:           {Roles | Terms},
	script.StateConfigurationRolledBack: logs,
	script.StateTermChangesDuringJoin:   terms,
	script.StateJoinerLeads:             leaders,

	script.StateReadThroughLog: {Reads},
	script.StateReadAtLeader:   {Reads | Roles, Reads | WireElections},
	script.StateReadAtFollower: {Reads | Roles, Reads | WireElections},
	script.StateReadByLease:    {Reads | Roles, Reads | WireElections},
	script.StateReadRefused:    {Reads},

	script.StateCrashWhenIdle:            {Logs | Durability},
	script.StateCrashWithUnsynced:        {Logs | Durability},
	script.StateCrashBeforeVoteSynced:    {Logs | Durability},
	script.StateCrashAmidSnapshot:        snapshots,
	script.StateLeaderCrashed:            leaders,
	script.StateLeaderCrashedUncommitted: logs,
	script.StateCandidateCrashed:         {Candidates, WireElections},
	script.StateQuorumDown:               leaders,
	script.StateAllDown:                  leaders,
	script.StateRestartCatchesUp:         {Indexes},

	script.StateRetryDeduplicated: {Sessions | StateMachine},
	script.StateTurnedAway:        {Writes},
	script.StateSessionExpired:    {Sessions},
}

// State returns the gap of one of [script.States], which `sometimes` can ask for.
func (s Set) State(name string) Gap { return s.Need(coverageNeeds[name]...) }
