// Package explain forwards to raftsim/internal/explain/narrative.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package explain

import (
	impl "raftsim/internal/explain/narrative"
	recording "raftsim/internal/explain/recording"
)

type Cause = impl.Cause

type Context = impl.Context

func Explain(r *recording.Run, v *Violation) Explanation { return impl.Explain(r, v) }

type Explanation = impl.Explanation

const LateMajority = impl.LateMajority

const MessageStorm = impl.MessageStorm

const NoCampaign = impl.NoCampaign

const NoMajority = impl.NoMajority

const NoWinner = impl.NoWinner

type Section = impl.Section

const SlowApply = impl.SlowApply

const SlowDisk = impl.SlowDisk

const SlowLeader = impl.SlowLeader

const SnapshotLoop = impl.SnapshotLoop

type Split = impl.Split

const SplitVote = impl.SplitVote

func Splits(r *recording.Run) []Split { return impl.Splits(r) }

const StaleLog = impl.StaleLog

type Step = impl.Step

func Unavailable(property, detail string) bool { return impl.Unavailable(property, detail) }

const Unexplained = impl.Unexplained

type Violation = impl.Violation
