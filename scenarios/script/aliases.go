// Package script names the types of a parsed scenario, which appear in the API of [raftsim/scenarios].
// For details, run `go doc raftsim/internal/model/script`.
package script

import (
	impl "raftsim/internal/model/script"
)

const API = impl.API

type Action = impl.Action

type Always = impl.Always

const Assertion = impl.Assertion

const At = impl.At

type Await = impl.Await

type Burst = impl.Burst

const Bytes = impl.Bytes

const Candidacies = impl.Candidacies

type Clients = impl.Clients

type Cluster = impl.Cluster

const Commits = impl.Commits

type CompareOp = impl.CompareOp

type Comparison = impl.Comparison

type Comparisons = impl.Comparisons

const Configurations = impl.Configurations

const Contradiction = impl.Contradiction

type Counts = impl.Counts

const CountsHold = impl.CountsHold

type Crash = impl.Crash

type Cut = impl.Cut

type Deadline = impl.Deadline

const Downtime = impl.Downtime

type DurationRange = impl.DurationRange

const During = impl.During

const Elections = impl.Elections

type Entry = impl.Entry

const Equal = impl.Equal

type Error = impl.Error

type Errors = impl.Errors

type Event = impl.Event

const EventAssertion = impl.EventAssertion

const EventBoot = impl.EventBoot

const EventCampaign = impl.EventCampaign

const EventCommit = impl.EventCommit

const EventCompact = impl.EventCompact

const EventElected = impl.EventElected

const EventFile = impl.EventFile

const EventFileCreate = impl.EventFileCreate

const EventFileRemove = impl.EventFileRemove

const EventFileRename = impl.EventFileRename

const EventFileSync = impl.EventFileSync

const EventFileWrite = impl.EventFileWrite

const EventLog = impl.EventLog

const EventRead = impl.EventRead

const EventReconfigure = impl.EventReconfigure

const EventSnapshotReceived = impl.EventSnapshotReceived

const EventStepDown = impl.EventStepDown

const EventTruncate = impl.EventTruncate

const EventUnsyncedSend = impl.EventUnsyncedSend

const EventVote = impl.EventVote

const EventWrite = impl.EventWrite

const EventWriteAck = impl.EventWriteAck

type Expectation = impl.Expectation

const Failover = impl.Failover

type Fate = impl.Fate

const FateDrawn = impl.FateDrawn

const FateKept = impl.FateKept

const FateLost = impl.FateLost

const FateTorn = impl.FateTorn

type FireTimeout = impl.FireTimeout

func Format(s *Scenario) []byte { return impl.Format(s) }

func FormatEntry(e *Entry) string { return impl.FormatEntry(e) }

const Gets = impl.Gets

func GoesWithOn(a Action) bool { return impl.GoesWithOn(a) }

const Greater = impl.Greater

const GreaterEqual = impl.GreaterEqual

type Heal = impl.Heal

type Hold = impl.Hold

type Join = impl.Join

type Lag = impl.Lag

const Latency = impl.Latency

type LeaderElected = impl.LeaderElected

type LeaderIs = impl.LeaderIs

const LeaderPresent = impl.LeaderPresent

type LeaderWithin = impl.LeaderWithin

const Leaderless = impl.Leaderless

const Less = impl.Less

const LessEqual = impl.LessEqual

const Linearizability = impl.Linearizability

type Linearizable = impl.Linearizable

func Lines(words []string) string { return impl.Lines(words) }

type LinkRule = impl.LinkRule

type Liveness = impl.Liveness

const LogEntries = impl.LogEntries

type Measure = impl.Measure

type Members = impl.Members

const MembersAgree = impl.MembersAgree

func MessageNames() []string { return impl.MessageNames() }

type Metric = impl.Metric

type Mix = impl.Mix

func MutantName(s string) string { return impl.MutantName(s) }

func Nearest(word string, known []string) string { return impl.Nearest(word, known) }

type Network = impl.Network

type NetworkChange = impl.NetworkChange

const NoAPI = impl.NoAPI

type NoLeader = impl.NoLeader

const NoPanic = impl.NoPanic

const NotEqual = impl.NotEqual

const Overwrites = impl.Overwrites

type PPM = impl.PPM

func ParseSeeds(s string) (Seeds, error) { return impl.ParseSeeds(s) }

type Partition = impl.Partition

type Pause = impl.Pause

type Position = impl.Position

const Progress = impl.Progress

const Promises = impl.Promises

func Properties() []string { return impl.Properties() }

const RPCs = impl.RPCs

func Read(name string, src []byte) (*Scenario, error) { return impl.Read(name, src) }

func ReadWith(name string, src []byte, settings []Setting) (*Scenario, error) {
	return impl.ReadWith(name, src, settings)
}

type Reads = impl.Reads

const ReadsIndex = impl.ReadsIndex

const ReadsLease = impl.ReadsLease

const ReadsLog = impl.ReadsLog

func Reference() string { return impl.Reference() }

type Region = impl.Region

type Remove = impl.Remove

const ReplicasAgree = impl.ReplicasAgree

type ReplicasIdentical = impl.ReplicasIdentical

type Restart = impl.Restart

const Restarts = impl.Restarts

type Roster = impl.Roster

type RotDisk = impl.RotDisk

type Run = impl.Run

type Scenario = impl.Scenario

func Schema() []byte { return impl.Schema() }

type SeedRange = impl.SeedRange

type Seeds = impl.Seeds

const SelAll = impl.SelAll

const SelAwaited = impl.SelAwaited

const SelCandidate = impl.SelCandidate

const SelClients = impl.SelClients

const SelFollower = impl.SelFollower

const SelFollowers = impl.SelFollowers

const SelLeader = impl.SelLeader

const SelLearner = impl.SelLearner

const SelList = impl.SelList

const SelMajority = impl.SelMajority

const SelMinority = impl.SelMinority

const SelNode = impl.SelNode

const SelRandom = impl.SelRandom

const SelRest = impl.SelRest

type Selector = impl.Selector

type SelectorKind = impl.SelectorKind

type SetApply = impl.SetApply

type SetClock = impl.SetClock

type SetDisk = impl.SetDisk

type SetNetwork = impl.SetNetwork

type SetTimeouts = impl.SetTimeouts

type SetTimers = impl.SetTimers

type Setting = impl.Setting

type Snapshot = impl.Snapshot

const SnapshotParts = impl.SnapshotParts

type Some = impl.Some

type Sometimes = impl.Sometimes

const SplitVotes = impl.SplitVotes

type State = impl.State

const StateAllDown = impl.StateAllDown

const StateCandidateCrashed = impl.StateCandidateCrashed

const StateConfigurationRolledBack = impl.StateConfigurationRolledBack

const StateConflictTruncated = impl.StateConflictTruncated

const StateCrashAmidSnapshot = impl.StateCrashAmidSnapshot

const StateCrashBeforeVoteSynced = impl.StateCrashBeforeVoteSynced

const StateCrashWhenIdle = impl.StateCrashWhenIdle

const StateCrashWithUnsynced = impl.StateCrashWithUnsynced

const StateDamageRefused = impl.StateDamageRefused

const StateEarlierTermCommitted = impl.StateEarlierTermCommitted

const StateElectionByPreVote = impl.StateElectionByPreVote

const StateElectionByTransfer = impl.StateElectionByTransfer

const StateElectionDisputed = impl.StateElectionDisputed

const StateElectionForced = impl.StateElectionForced

const StateElectionSingle = impl.StateElectionSingle

func StateGroups() []string { return impl.StateGroups() }

const StateHaltedByDisk = impl.StateHaltedByDisk

const StateJoinerLeads = impl.StateJoinerLeads

const StateJointConfiguration = impl.StateJointConfiguration

const StateJointLeft = impl.StateJointLeft

const StateLeaderCrashed = impl.StateLeaderCrashed

const StateLeaderCrashedUncommitted = impl.StateLeaderCrashedUncommitted

const StateLeaderElected = impl.StateLeaderElected

const StateLeaderRemoved = impl.StateLeaderRemoved

const StateLearnerAdded = impl.StateLearnerAdded

const StateLearnerPromoted = impl.StateLearnerPromoted

const StateLogCompacted = impl.StateLogCompacted

const StateLogsDiverge = impl.StateLogsDiverge

const StateLogsDivergeOverTerms = impl.StateLogsDivergeOverTerms

const StateMemberRemoved = impl.StateMemberRemoved

const StateMinorityLeaderStepsDown = impl.StateMinorityLeaderStepsDown

const StatePartitionWithWrites = impl.StatePartitionWithWrites

const StatePreVoteInVain = impl.StatePreVoteInVain

const StateQuorumDown = impl.StateQuorumDown

const StateQuorumLost = impl.StateQuorumLost

const StateReadAtFollower = impl.StateReadAtFollower

const StateReadAtLeader = impl.StateReadAtLeader

const StateReadByLease = impl.StateReadByLease

const StateReadRefused = impl.StateReadRefused

const StateReadThroughLog = impl.StateReadThroughLog

const StateRepairedAtOnce = impl.StateRepairedAtOnce

const StateRepairedInSteps = impl.StateRepairedInSteps

const StateReplicasInStep = impl.StateReplicasInStep

const StateRestartCatchesUp = impl.StateRestartCatchesUp

const StateRetryDeduplicated = impl.StateRetryDeduplicated

const StateSessionExpired = impl.StateSessionExpired

const StateSingleChange = impl.StateSingleChange

const StateSnapshotInstalled = impl.StateSnapshotInstalled

const StateSplitVote = impl.StateSplitVote

const StateTermChanges = impl.StateTermChanges

const StateTermChangesDuringJoin = impl.StateTermChangesDuringJoin

const StateTransferInVain = impl.StateTransferInVain

const StateTurnedAway = impl.StateTurnedAway

const StateWindowFull = impl.StateWindowFull

const StateWipedNodeReturns = impl.StateWipedNodeReturns

func States() []State { return impl.States() }

type Stop = impl.Stop

type Tail = impl.Tail

const Terms = impl.Terms

type TimeLimit = impl.TimeLimit

type Timing = impl.Timing

const TimingHolds = impl.TimingHolds

type Topology = impl.Topology

type Transfer = impl.Transfer

const Transfers = impl.Transfers

type Trigger = impl.Trigger

type TriggerKind = impl.TriggerKind

func UTF8(src []byte) []byte { return impl.UTF8(src) }

type Upgrade = impl.Upgrade

type Violates = impl.Violates

type Want = impl.Want

const When = impl.When

type Wipe = impl.Wipe

const Workload = impl.Workload
