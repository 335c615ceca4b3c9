package progress

// checkJoiners requires that a cluster which has had its time to settle has added every joiner that meets the premise
// together with it.
func (p *Check) checkJoiners() {
	if !p.Watch.PromisesJoins() {
		return
	}
	for _, id := range p.Play.Joiners() {
		runs := p.Watch.Node(id).Up && !p.Play.World.Paused(id) && !p.Play.World.Damaged(id)
		q := p.RunningNodes()
		q.in[id] = true
		if runs && q.Obstacle() == "" {
			p.Watch.CheckAdded(id)
		}
	}
}

// CheckOpenJoins follows [Check.CheckLiveness], whose bare quorum was not asked for any change. If a join is still
// open, it ends all faults and asks again.
func (p *Check) CheckOpenJoins() {
	if p.Lack != "" || !p.Watch.PromisesJoins() {
		return
	}
	joiners := p.Play.ForgottenJoiners()
	if len(joiners) == 0 || !p.endFaults("liveness", joiners) {
		return
	}
	p.Play.ResumeChanges()
	p.Settle()
}
