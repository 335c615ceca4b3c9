// Package watch forwards to raftsim/internal/engine/observe.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package watch

import (
	impl "raftsim/internal/engine/observe"
	raft "raftsim/raft"
)

type Config = impl.Config

const Faulty = impl.Faulty

type Finding = impl.Finding

type Kind = impl.Kind

func MemberOf(list []raft.Member, id raft.NodeID) *raft.Member { return impl.MemberOf(list, id) }

type Members = impl.Members

type Mirror = impl.Mirror

func New(c Config) (*Watch, error) { return impl.New(c) }

type Node = impl.Node

type NodeView = impl.NodeView

func QuorumOf(c *raft.Configuration, have func(raft.Member) bool) bool { return impl.QuorumOf(c, have) }

func SameStore(a, b *Node) bool { return impl.SameStore(a, b) }

type StateSet = impl.StateSet

const Unsettled = impl.Unsettled

const Violated = impl.Violated

type Watch = impl.Watch

type WireState = impl.WireState
