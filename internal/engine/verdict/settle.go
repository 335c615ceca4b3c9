package verdict

import "raftsim/raft/raftdef"

// settle runs the whole cluster, as the scenario left it, until nothing is left to do or the bound has passed. The
// expectations of the end are checked afterwards. It returns false if the run is over.
func (p *progress) settle() bool {
	r := p.r
	var all []raftdef.NodeID
	for _, n := range r.watch.Nodes() {
		all = append(all, n.ID)
	}
	latency := p.latency(all)
	round := p.round(all, latency)
	p.begun, p.write = r.Now(), idleWrite{}
	end := max(p.begun, r.play.World.HeldUp(all)) + r.startup() + progressRounds*round
	last, applied := end+maxExtensions*progressRounds*round, r.applied()
	backlog := p.newCatchUp(all)
	// The clients' last requests must arrive before the cluster can be quiet.
	for t := p.begun + 2*latency; t <= end; t += p.interval() {
		if p.within = t - p.begun; !r.playUntil(t) {
			return false
		}
		if r.quiet() {
			p.within = end - p.begun
			return true
		}
		if id := r.watch.Leader(); id != raftdef.None && r.lacksOwnEntry(r.watch.Node(id)) {
			p.write.offer(r.runningNodes())
		}
		p.noteHalfway(end)
		r.steady.look(p, p.begun)
		// A replica may get its log one entry at a time.
		if now := r.applied(); t > end-round && end < last && now > applied {
			end, applied = end+round, now
		}
		end += backlog.extension(t+p.interval() > end)
	}
	if r.watch.Awaited() != raftdef.None {
		if p.selectRunning(); p.obstacle() == "" {
			r.watch.Promotes()
		}
	}
	return true
}

// awaitLeader gives the cluster the rest of its time to settle, and reports whether it gets a leader that reaches a
// quorum. An idle cluster looks settled until its nodes notice that their leader is cut off.
func (p *progress) awaitLeader() bool {
	for r := p.r; r.Now()+p.interval() <= p.begun+p.within && r.playUntil(r.Now()+p.interval()); {
		if led, _ := r.play.Meter().Led(); led {
			return p.settle()
		}
	}
	return false
}

// applied returns the sum of the running replicas' applied indexes.
func (r *Run) applied() (sum raftdef.Index) {
	for _, n := range r.watch.Running() {
		sum += n.Seen.Applied
	}
	return sum
}

// quiet reports whether a majority follows a leader, and every running replica has applied the leader's whole log.
func (r *Run) quiet() bool {
	if !r.watch.Led() || r.play.Changing() || r.watch.Awaited() != raftdef.None {
		return false
	}
	last := r.watch.Node(r.watch.Leader()).Seen.LastIndex
	for _, n := range r.watch.Running() {
		if s := &n.Seen; s.LastIndex != last || s.Commit != last || s.Applied != last {
			return false
		}
	}
	return true
}
