// Package recording forwards to raftsim/internal/explain/recording.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package recording

import (
	impl "raftsim/internal/explain/recording"
)

type Action = impl.Action

const Answer = impl.Answer

const AskVote = impl.AskVote

const BadDisk = impl.BadDisk

const Boot = impl.Boot

const ByScenario = impl.ByScenario

const Check = impl.Check

const Crash = impl.Crash

const CutOff = impl.CutOff

const ElectionTimer = impl.ElectionTimer

const Entries = impl.Entries

type Event = impl.Event

const Gap = impl.Gap

const Heartbeat = impl.Heartbeat

const Hole = impl.Hole

type Keep = impl.Keep

type Kind = impl.Kind

type Line = impl.Line

type LogChange = impl.LogChange

const Lost = impl.Lost

const Message = impl.Message

func NewRecorder(k Keep) *Recorder { return impl.NewRecorder(k) }

func NewTexts() Texts { return impl.NewTexts() }

const NoMajority = impl.NoMajority

const NoVote = impl.NoVote

const Other = impl.Other

type Phrase = impl.Phrase

type Recorder = impl.Recorder

const Refusal = impl.Refusal

const Reply = impl.Reply

const Request = impl.Request

type Run = impl.Run

const Script = impl.Script

const SessionsExpire = impl.SessionsExpire

const Snapshot = impl.Snapshot

type Spell = impl.Spell

type SpellKind = impl.SpellKind

type State = impl.State

const Sync = impl.Sync

type Terms = impl.Terms

type Texts = impl.Texts

const Timeouts = impl.Timeouts

const Timer = impl.Timer

type Track = impl.Track

const Vote = impl.Vote

const Wake = impl.Wake

const WrongClock = impl.WrongClock
