package verdict

import "raftsim/raft"

// settle runs the whole cluster, as the scenario left it, until nothing is left to do or the bound has passed. The
// expectations of the end are checked afterwards. It returns false if the run is over.
func (p *progress) settle() bool {
	r := p.r
	var all []raft.NodeID
	for _, n := range r.watch.Nodes() {
		all = append(all, n.ID)
	}
	latency := p.latency(all)
	round := p.round(all, latency)
	p.begun = r.Now()
	end := max(p.begun, r.play.World.HeldUp(all)) + r.startup() + progressRounds*round
	last, applied := end+maxExtensions*progressRounds*round, r.applied()
	// The clients' last requests must arrive before the cluster can be quiet.
	for t := p.begun + 2*latency; t <= end; t += p.interval() {
		if p.within = t - p.begun; !r.playUntil(t) {
			return false
		}
		if r.quiet() {
			p.within = end - p.begun
			return true
		}
		p.noteHalfway(end)
		// A replica may get its log one entry at a time.
		if now := r.applied(); t > end-round && end < last && now > applied {
			end, applied = end+round, now
		}
	}
	if r.watch.Awaited() != raft.None {
		if p.selectRunning(); p.obstacle() == "" {
			r.watch.Promotes()
		}
	}
	return true
}

// applied returns the sum of the running replicas' applied indexes.
func (r *Run) applied() (sum raft.Index) {
	for _, n := range r.watch.Running() {
		sum += n.Seen.Applied
	}
	return sum
}

// quiet reports whether a majority follows a leader, and every running replica has applied the leader's whole log.
func (r *Run) quiet() bool {
	if !r.watch.Led() || r.play.Changing() || r.watch.Awaited() != raft.None {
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
