package verdict

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"raftsim/internal/engine/progress"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

const (
	// confirmRounds is how long two digests must stay as they are to count as different. The steps of a digest are not
	// atomic, and a server may apply an entry to its store after it has advanced its index.
	confirmRounds = 4
	// firstDigestTime is the least time that a replica gets for its first digest. A server's start-up has retries that do
	// not shrink with its election timeout: etcd serves no client until it repeats a lost proposal, after over 5 s.
	firstDigestTime = 10 * time.Second
	// exemptNotCompared: a replica was left out of the comparison, because it lagged and was not required to catch up.
	exemptNotCompared progress.Exemption = "replica-not-compared"
)

// digestCheck verifies `replicas: identical` on servers, by asking each running member for its digest repeatedly:
//
//   - Replicas that report the same index must report the same hash.
//   - If the premise of [progress] holds, all voters with intact files must report the same digest within its bound.
type digestCheck struct {
	r        *Run
	replicas []*digested
	round    time.Duration
}

// digested is one boot of a replica, and the digests that it has reported.
type digested struct {
	id     raftdef.NodeID
	server operator.Server
	// required is set if the replica has to catch up.
	required, pending bool
	askedAt           time.Duration
	// seen lists the distinct digests in order. The last one was first reported at since, and most recently at until.
	seen         []operator.Digest
	since, until time.Duration
	// err is the outcome of the latest attempt.
	err error
}

func (d *digested) latest() operator.Digest { return d.seen[len(d.seen)-1] }

// steady reports whether the latest attempt has confirmed a digest that is at least the given time old.
func (d *digested) steady(length time.Duration) bool {
	return d.err == nil && len(d.seen) > 0 && d.until-d.since >= length
}

// compareDigests continues the run until the replicas agree, or until it is clear that they do not. It reports
// whether all of them have agreed, and returns the latest hash.
func (r *Run) compareDigests() (hash string, agreed bool) {
	if !r.expect.digests || r.over() || !r.watch.Judges(script.ReplicasAgree) {
		return "", false
	}
	r.freezeMeasurements()
	p, w := &r.progress, r.play.World
	p.SelectRunning()
	most := r.watch.Capabilities().MaxVoters // the other members may hold no data
	healthy := !p.Hopeless && p.Obstacle() == "" && (most == 0 || len(r.watch.Members.Configuration.Voters) <= most)
	c := digestCheck{r: r, round: p.Round(p.Nodes, p.Latency(p.Nodes))}
	for _, n := range r.watch.Running() {
		if p.StillLoops(n.ID) {
			p.Exempt(exemptNotCompared)
		} else if server, ok := w.Process(n.ID).(operator.Server); ok {
			// A learner may refuse the requests of the digest, and an unconfirmed removal may have taken effect.
			own := n.Configuration()
			required := healthy && !n.PutBack && r.watch.Members.Voter(n.ID) && (own == nil || own.Voter(n.ID))
			c.replicas = append(c.replicas, &digested{id: n.ID, server: server, required: required})
		}
	}
	start := max(r.now(), r.progress.HeldUp(p.Nodes)) + r.startup()
	limit, lateStart := progress.Rounds*c.round, time.Duration(0)
	backlog := p.NewCatchUp(p.Nodes, limit)
	for pause := p.Interval(); !agree(c.replicas); pause = min(2*pause, c.round) {
		waited := r.now() - start
		p.NoteChanges(start)
		backlog.Look()
		if waited > limit { // as in the check of progress, a slow repair of a log is no stall
			if more := backlog.Extension(); more > 0 {
				limit = waited + more
				p.Exempt(progress.Backlog)
			}
		}
		if waited <= firstDigestTime && c.awaitsFirstDigest() { // it may add an entry, which the others then have to show
			lateStart = waited + 2*confirmRounds*c.round
		}
		if waited > max(limit, lateStart) || waited > 2*confirmRounds*c.round && agree(c.required()) {
			c.conclude()
			return "", false
		}
		c.ask()
		if !r.playUntil(r.now()+pause) || c.reportMismatch() {
			return "", false
		}
		c.replicas = slices.DeleteFunc(c.replicas, func(d *digested) bool { return any(w.Process(d.id)) != d.server })
	}
	if len(c.replicas) < 2 {
		r.lacksEvidence(script.ReplicasAgree, "fewer than two replicas were running")
		return "", false
	}
	if digest := c.replicas[0].latest(); digest.Indexed && digest.Index == 0 {
		r.cannotCheck(script.ReplicasAgree, capability.Gap{
			Reason: "the digests have the index 0", Remedy: "add clients, and check that the digest reports the applied index",
		})
	}
	r.showReplicas()
	return c.replicas[0].latest().Hash, true
}

// showReplicas records a comparison of digests, if the scenario expects one.
func (r *Run) showReplicas() {
	if r.expect.replicas {
		r.show(script.ReplicasAgree)
	}
}

func (c *digestCheck) required() []*digested {
	return slices.DeleteFunc(slices.Clone(c.replicas), func(d *digested) bool { return !d.required })
}

func (c *digestCheck) awaitsFirstDigest() bool {
	return slices.ContainsFunc(c.replicas, func(d *digested) bool { return d.required && len(d.seen) == 0 })
}

// agree reports whether there is a digest that all of the replicas have reported, or nothing to compare.
func agree(replicas []*digested) bool {
	return len(replicas) < 2 || slices.ContainsFunc(replicas[0].seen, func(digest operator.Digest) bool {
		return !slices.ContainsFunc(replicas, func(d *digested) bool { return !slices.Contains(d.seen, digest) })
	})
}

// ask requests the digests. It repeats an unanswered request, which may be waiting for an entry of a deposed leader,
// and whose own deadline may exceed the bound of a cluster with short timeouts.
func (c *digestCheck) ask() {
	for _, d := range c.replicas {
		if d.pending && c.r.now()-d.askedAt < 2*confirmRounds*c.round {
			continue
		}
		d.pending, d.askedAt = true, c.r.now()
		d.server.Digest(func(digest operator.Digest, err error) {
			if d.pending, d.err = false, err; err != nil {
				return
			}
			if d.until = c.r.now(); len(d.seen) == 0 || d.latest() != digest {
				d.seen, d.since = append(d.seen, digest), d.until
			}
		})
	}
}

// findPair returns the first two replicas that satisfy a condition, or nil.
func findPair(replicas []*digested, holds func(a, b *digested) bool) (a, b *digested) {
	for _, a := range replicas {
		for _, b := range replicas {
			if a != b && holds(a, b) {
				return a, b
			}
		}
	}
	return nil, nil
}

// reportMismatch reports two replicas that have different data at one index, if there are any.
func (c *digestCheck) reportMismatch() bool {
	a, b := findPair(c.replicas, func(a, b *digested) bool {
		return a.steady(confirmRounds*c.round) && b.steady(confirmRounds*c.round) &&
			a.latest().Indexed && a.latest().Index == b.latest().Index && a.latest().Hash != b.latest().Hash
	})
	if a != nil {
		c.differ(failure.DigestsDiffer, a, b)
	}
	return a != nil
}

func (c *digestCheck) differ(kind *failure.Kind, a, b *digested) {
	c.r.watch.Fail(kind, failure.Fields{
		Node: a.id, Peer: b.id, Count: a.latest().Index, Text: a.latest().Hash, OtherText: b.latest().Hash,
	}, a.id, b.id)
}

// conclude ends a comparison in which not all replicas have agreed.
func (c *digestCheck) conclude() {
	r, required, long := c.r, c.required(), progress.Rounds/2*c.round
	if agree(required) {
		if a, _ := findPair(c.replicas, func(a, b *digested) bool { return agree([]*digested{a, b}) }); a == nil {
			r.lacksEvidence(script.ReplicasAgree, "no two replicas reached the same index, because of a fault")
		}
		r.progress.Exempt(exemptNotCompared)
		r.showReplicas()
		return
	}
	if a, b := findPair(required, func(a, b *digested) bool {
		return a.steady(long) && len(b.seen) > 0 && a.latest().Index < b.latest().Index
	}); a != nil {
		applied, ahead := raftdef.Index(a.latest().Index), raftdef.Index(b.latest().Index)
		r.miss(failure.ReplicaBehind, failure.Fields{Node: a.id, Applied: applied, Peer: b.id, Index: ahead}, b.id, a.id)
		return
	}
	if a, b := findPair(required, func(a, b *digested) bool {
		return a.steady(long) && b.steady(long) && a.latest() != b.latest()
	}); a != nil {
		c.differ(failure.DigestsNeverAgree, a, b)
		return
	}
	if a, b := findPair(required, func(a, b *digested) bool { return len(a.seen) == 0 && b.steady(0) }); a != nil {
		problem := cmp.Or(a.err, errors.New("no response")).Error()
		r.miss(failure.NoDigest, failure.Fields{Node: a.id, Peer: b.id, Text: problem}, a.id)
		return
	}
	gap := capability.Gap{Reason: "the digests kept changing or failing", Remedy: "replay with --log to see them"}
	if !slices.ContainsFunc(required, func(d *digested) bool { return len(d.seen) > 0 }) {
		gap.Reason = "the digest failed on every node"
	}
	r.cannotCheck(script.ReplicasAgree, gap)
}
