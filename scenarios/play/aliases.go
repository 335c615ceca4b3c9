// Package play forwards to raftsim/internal/engine/timeline.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package play

import (
	impl "raftsim/internal/engine/timeline"
	script "raftsim/internal/model/script"
	sim "raftsim/sim"
)

func BaseDisk() sim.Disk { return impl.BaseDisk() }

func BaseLink(n script.Network) sim.Link { return impl.BaseLink(n) }

type Config = impl.Config

type Fault = impl.Fault

type Meeting = impl.Meeting

func New(c Config) (*Play, error) { return impl.New(c) }

const NotComeTo = impl.NotComeTo

type Play = impl.Play

type Started = impl.Started

const SyncMax = impl.SyncMax

const Unchanged = impl.Unchanged
