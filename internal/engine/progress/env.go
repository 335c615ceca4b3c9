package progress

import (
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// Env is the run to which the rule applies. All of its checks share it.
type Env struct {
	Play     *timeline.Play
	Watch    *observe.Watch
	Scenario *script.Scenario
	Subject  *subject.Subject
	// Liveness is the scenario's expectation, or nil.
	Liveness *script.Liveness
	// AppendsNoOp is set if every leader must append an entry of its term unasked, as in the built-in Raft.
	AppendsNoOp bool

	// RunUntil advances the run, and returns false if it is over.
	RunUntil func(time.Duration) bool
	// Freeze ends the run's measurements, before a check changes the cluster.
	Freeze func()
	// Overdue reports whether the clients' last requests were overdue although there was a leader.
	Overdue func() bool
	// CompareReplicas fails the run if replicas differ. With mayLag, only those at equal indexes are compared.
	CompareReplicas func(nodes []*observe.Node, mayLag bool)
	// CannotCheck records why progress was not checked. If required is set, the run is no pass.
	CannotCheck func(gap capability.Gap, required bool)
	// KnownLoop reports whether the run has continued after a node's snapshot loop.
	KnownLoop func(raftdef.NodeID) bool

	// reported is the outcome in the run's result.
	reported *Outcome
	storms   []storm
	steady   steadiness
}

// Init makes p the scenario's own check in a run.
func (p *Check) Init(env *Env) { p.Env, env.reported = env, &p.Outcome }

// NewCheck returns a separate check, which leaves the outcome of the scenario's own unchanged.
func (env *Env) NewCheck() *Check { return &Check{Quorum: Quorum{Env: env}} }

// NewIdleCheck is like [Env.NewCheck], for nodes that must make progress without a new client.
func (env *Env) NewIdleCheck() *Check { return &Check{Quorum: Quorum{Env: env}, idle: true} }

func (env *Env) now() time.Duration { return env.Play.World.Now() }

func (env *Env) startup() time.Duration { return env.Subject.Capabilities().Startup }
