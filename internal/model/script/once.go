package script

// onceAt reads the node that an entry's request is made at, and reports whether it is valid.
func (r *reader) onceAt(e *Entry, p pair, verb string) bool {
	if !verbByKey[verb].Has(TakesOnceAt) {
		r.at(p.pos, "once_at cannot be used with %s, only with %s", verb, join(VerbsWith(TakesOnceAt)))
		return false
	}
	if j, _ := e.Action.(Join); j.InsteadOf != nil || j.Direct || j.Down {
		r.at(p.pos, "once_at makes a plain request; leave out instead_of, catch_up and start")
		return false
	}
	s, ok := r.selector(p.value)
	switch {
	case !ok:
	case s.Kind == SelLeader, s.Kind == SelFollower, s.Kind == SelNode, s.Kind == SelAwaited,
		s.Kind == SelRandom && s.Count == 1:
		e.OnceAt = &s
	default:
		r.on(p.value, "must be one node: leader, follower, random(1) or a name")
	}
	return e.OnceAt != nil
}
