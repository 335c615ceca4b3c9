// Package fuzz forwards to raftsim/internal/campaign/fuzz.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package fuzz

import (
	context "context"
	impl "raftsim/internal/campaign/fuzz"
	script "raftsim/internal/model/script"
)

func Acknowledge(env func(string) string) error { return impl.Acknowledge(env) }

const Aimed = impl.Aimed

const Around = impl.Around

func Check(strategy string) error { return impl.Check(strategy) }

func Create(path string, h Header) (*Log, error) { return impl.Create(path, h) }

func Discard(h Header) *Log { return impl.Discard(h) }

const Done = impl.Done

type Failure = impl.Failure

func FindShard(env func(string) string, total uint64) (s Shard, by string, err error) {
	return impl.FindShard(env, total)
}

const FlushEvery = impl.FlushEvery

const Format = impl.Format

type Group = impl.Group

const Guided = impl.Guided

type Header = impl.Header

const Interrupted = impl.Interrupted

type Log = impl.Log

func Merge(paths []string) (*Report, error) { return impl.Merge(paths) }

func NewFailure(p *Played, replay, shrink string) *Failure { return impl.NewFailure(p, replay, shrink) }

type Options = impl.Options

func ParseShard(text string) (Shard, error) { return impl.ParseShard(text) }

type Played = impl.Played

const Priority = impl.Priority

const Random = impl.Random

func ReadFailures(path string, each func(*Failure)) (Header, error) {
	return impl.ReadFailures(path, each)
}

type Report = impl.Report

func Resume(path string, h Header) (*Log, error) { return impl.Resume(path, h) }

func Run(ctx context.Context, o Options, each func(*Played) bool) error {
	return impl.Run(ctx, o, each)
}

type Shard = impl.Shard

func ShardFrom(env func(string) string, total uint64) (Shard, error) {
	return impl.ShardFrom(env, total)
}

func Strategies() []string { return impl.Strategies() }

const Swarm = impl.Swarm

const Timeouts = impl.Timeouts

type Totals = impl.Totals

func World(strategy string, seed uint64, nodes int) (*script.Scenario, error) {
	return impl.World(strategy, seed, nodes)
}
