package check

import (
	"maps"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/etcd/api"
)

// replayer executes the revisions in order on the model.
type replayer struct {
	*checker
	// pending lists the requests with an unknown outcome whose effect no revision has shown.
	pending []*Op
	// placed has the revision of each put so far.
	placed map[api.Put]int64
}

// replay checks every response against the model. It returns the first write that departs from it.
func (c *checker) replay() *finding {
	c.store = newStore(c.Ops)
	p := replayer{checker: c, placed: map[api.Put]int64{}}
	// readers has an entry for every revision that is known to exist.
	readers := map[int64][]*Op{}
	for _, r := range c.log.ordered {
		readers[r.number] = nil
	}
	for _, o := range c.Ops {
		_, revokes := o.Request.(*api.Revoke)
		switch {
		case o.Outcome == Unknown && o.accessesKeys():
			p.pending = append(p.pending, o)
		case o.Outcome == Succeeded && (revokes || o.accessesKeys() && !o.wrote()):
			readers[o.Response.Revision] = append(readers[o.Response.Revision], o)
		}
	}
	last := int64(1) // the empty store
	for _, number := range slices.Sorted(maps.Keys(readers)) {
		r := c.log.byNumber[number]
		if number > last+1 || number > last && r == nil {
			c.store.forget(Keys(), last+1)
		}
		if last = max(last, number); r != nil {
			if f := p.apply(r); f != nil {
				return f
			}
		}
		for _, o := range readers[number] {
			p.read(o)
		}
	}
	return nil
}

// apply determines a revision's changes, and makes them in the model.
func (p *replayer) apply(r *revision) *finding {
	if r.watched != nil {
		r.changes, r.exact = r.watched.events, !r.doubtful
	}
	var f *finding
	switch {
	case r.acknowledged != nil:
		f = p.applyAcknowledged(r)
	case slices.ContainsFunc(r.changes, func(e api.Event) bool { return Keys().Contains(e.Key) }):
		f = p.attribute(r)
	default:
		return nil // another client's write
	}
	if f != nil {
		return f
	}
	if !r.exact {
		p.forgetWritten(r)
	}
	for i := range r.changes {
		e := &r.changes[i]
		if p.store.set(after(e), r.number); !e.Deleted {
			p.placed[api.Put{Key: e.Key, Value: e.Value}] = r.number
			p.noteAttachment(e, r)
		}
	}
	return nil
}

// forgetWritten makes the keys unknown that a revision may have changed.
func (p *replayer) forgetWritten(r *revision) {
	if r.acknowledged == nil {
		p.store.forget(Keys(), r.number)
		return
	}
	for step := range executedSteps(r.acknowledged.op.Request, &r.acknowledged.op.Response) {
		switch q := step.(type) {
		case *api.Put:
			p.store.forget(api.Span{Key: q.Key}, r.number)
		case *api.Delete:
			p.store.forget(q.Span, r.number)
		}
	}
}

func (p *replayer) applyAcknowledged(r *revision) *finding {
	o := r.acknowledged.op
	x := p.store.execute(o.Request, r.number-1)
	if x.uncertain {
		p.Skipped++
		return nil
	}
	if f := p.compare(o, x); f != nil {
		return f
	}
	if w := r.watched; w != nil && !isSubsequence(w.events, x.changes) {
		return found(wrongChanges, w.node, later(w.at, o.Return), r.number,
			"on %v, revision %d differs from the write that created it",
			w.node, r.number).because("the request was %v, which makes %s, but %v", o,
			describeEvents(x.changes), w)
	}
	r.changes, r.exact = x.changes, true
	return nil
}

func later(a, b Moment) Moment {
	if a.before(b) {
		return b
	}
	return a
}

// attribute finds the cause of a revision that no response accounts for.
func (p *replayer) attribute(r *revision) *finding {
	w := r.watched
	puts, undecided := w.puts(), false
	for i, o := range p.pending {
		if !o.Call.before(r.seen) {
			break
		}
		x := p.store.execute(o.Request, r.number-1)
		switch {
		case x.uncertain:
			undecided = true
		case x.rejection != "":
		case slices.ContainsFunc(puts, o.names) && isSubsequence(w.events, x.changes):
			r.changes, r.exact, p.pending = x.changes, true, slices.Delete(p.pending, i, i+1)
			return nil
		case slices.Equal(w.events, x.changes):
			// Without a value of its own, the request is only a possible cause, and may yet explain a later revision.
			return nil
		}
	}
	if undecided {
		return nil
	}
	if len(puts) == 0 {
		return p.attributeToLease(r)
	}
	for _, put := range puts {
		if first := p.placed[put]; first != 0 {
			return found(appliedTwice, w.node, w.at, r.number,
				"%v applied the write of revision %d again as revision %d",
				w.node, first, r.number).because("%v", w)
		}
	}
	return found(unrequestedWrite, w.node, w.at, r.number, "no request can have created revision %d on %v", r.number,
		w.node).because("%v", w)
}

// names reports whether the request has a put of that key and value.
func (o *Op) names(put api.Put) bool {
	for step := range allSteps(o.Request) {
		if p, ok := step.(*api.Put); ok && !p.IgnoreValue && p.Key == put.Key && p.Value == put.Value {
			return true
		}
	}
	return false
}

// read checks a response that has created no revision of its own.
func (p *replayer) read(o *Op) {
	if q, ok := o.Request.(*api.Revoke); ok {
		p.noteRevocation(q.ID, o)
		return
	}
	x := p.store.execute(o.Request, o.Response.Revision)
	if x.uncertain {
		p.Skipped++
		p.learn(o)
	} else if f := p.compare(o, x); f != nil {
		p.report(f)
	}
}

// learn takes unknown keys from a plain range.
func (p *replayer) learn(o *Op) {
	q, ok := o.Request.(*api.Range)
	if !ok || *q != (api.Range{Span: q.Span}) {
		return
	}
	for _, key := range p.store.keys {
		kv, known := p.store.at(key, o.Response.Revision)
		if known || !q.Contains(key) {
			continue
		}
		if i := slices.IndexFunc(o.Response.KVs, func(got api.KeyValue) bool { return got.Key == key }); i >= 0 {
			kv = o.Response.KVs[i]
		}
		p.store.set(kv, o.Response.Revision)
	}
}

// compare returns the difference between a response and the model's, if there is one.
func (p *replayer) compare(o *Op, x *execution) *finding {
	p.Verified++
	number := o.Response.Revision
	if x.rejection != "" {
		return found(wrongResult, o.Node, o.Return, number,
			"%v executed a request at revision %d that must fail with %q",
			o.Node, number, x.rejection).because("the request was %v", o)
	}
	kind, step, got, want := difference(o.Request, &o.Response, &x.response)
	if kind == nil {
		return nil
	}
	return found(kind, o.Node, o.Return, number, "%v gave a wrong answer to %v at revision %d", o.Node, step, number).
		because("it returned %s, but the revisions so far yield %s; the request was %v",
			got.Describe(step), want.Describe(step), o)
}

// difference returns the first step whose response is wrong. The kind is nil if there is none.
func difference(request api.Request, got, want *api.Response) (_ *failure.Kind, _ api.Request, _, _ *api.Response) {
	switch q := request.(type) {
	case *api.Range:
		if !sameRange(q, got, want) {
			return wrongRange, q, got, want
		}
	case *api.Txn:
		if got.Succeeded != want.Succeeded || len(got.Steps) != len(want.Steps) {
			return wrongBranch, q, got, want
		}
		for i, step := range q.Branch(got.Succeeded) {
			if kind, inner, a, b := difference(step, &got.Steps[i], &want.Steps[i]); kind != nil {
				return kind, inner, a, b
			}
		}
	default:
		if got.Count != want.Count || !slices.Equal(got.KVs, want.KVs) {
			return wrongResult, q, got, want
		}
	}
	return nil, nil, nil, nil
}
