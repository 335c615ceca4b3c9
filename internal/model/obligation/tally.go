package obligation

import "slices"

// Tally merges the plans of many runs: across seeds, shards and results files. Its zero value is empty, and it can be
// stored as JSON.
type Tally struct {
	// Runs counts the runs, and Passed those without a failure.
	Runs   uint64 `json:"runs"`
	Passed uint64 `json:"passed"`
	// Counts are in the order of first appearance.
	Counts []Count `json:"obligations"`

	index map[Key]int
}

// Count says in how many runs an obligation had each state. The embedded obligation is that of the first run in which
// it was not shown, or else of the first run.
type Count struct {
	Obligation
	Shown         uint64 `json:"shown,omitempty"`
	Missed        uint64 `json:"missed,omitempty"`
	Failed        uint64 `json:"failed,omitempty"`
	NotApplicable uint64 `json:"not_applicable,omitempty"`
	// Seed is that of the embedded obligation's run.
	Seed uint64 `json:"seed,omitempty"`

	// lastRun numbers the latest run that has counted, and lastState is the state that it has counted for.
	lastRun   uint64
	lastState State
}

// Add counts the plan of a run. A failure ends a run early, so a failed run's gaps count only for its checks.
func (t *Tally) Add(plan Plan, seed uint64, passed bool) {
	t.Runs++
	if passed {
		t.Passed++
	}
	for i := range plan {
		o := &plan[i]
		limitsCheck := o.Reason != "" && (o.Check != "" || o.Kind == Part || o.Kind == Exemption)
		if passed || o.State != NotShown || limitsCheck {
			t.count(o.Key, i).add(o, seed, t.Runs)
		}
	}
}

// count finds or adds the count of a key. The runs of one file have the same plan, so it is usually at the hint.
func (t *Tally) count(key Key, hint int) *Count {
	if hint < len(t.Counts) && t.Counts[hint].Key == key {
		return &t.Counts[hint]
	}
	if t.index == nil {
		t.index = map[Key]int{}
		for i := range t.Counts {
			t.index[t.Counts[i].Key] = i
		}
	}
	i, ok := t.index[key]
	if !ok {
		i, t.index[key] = len(t.Counts), len(t.Counts)
		t.Counts = append(t.Counts, Count{Obligation: Obligation{Key: key}})
	}
	return &t.Counts[i]
}

func (c *Count) of(s State) *uint64 {
	switch s {
	case Shown:
		return &c.Shown
	case Failed:
		return &c.Failed
	case NotApplicable:
		return &c.NotApplicable
	}
	return &c.Missed
}

// add counts a run once. If the run has several obligations with this key, a gap outweighs the others.
func (c *Count) add(o *Obligation, seed, run uint64) {
	first := c.Runs() == 0
	c.Need = max(c.Need, o.Need)
	if c.lastRun == run {
		if o.State != NotShown || c.lastState == NotShown && !o.Ended {
			return
		}
		*c.of(c.lastState)--
	}
	c.takeExample(o, seed, first)
	*c.of(o.State)++
	c.lastRun, c.lastState = run, o.State
}

func (c *Count) takeExample(o *Obligation, seed uint64, first bool) {
	need := max(c.Need, o.Need)
	worse := o.Ended && !c.Ended || o.OffBy > c.OffBy
	explains := o.State == NotShown || (o.Reason != "" && c.Reason == "")
	advises := o.Kind == Exemption && o.Remedy != "" && c.Remedy == ""
	saysMore := advises || (c.Missed == 0 && explains)
	if first || worse || saysMore {
		c.Obligation, c.Seed = *o, seed
	}
	c.Need = need
}

// Runs returns the number of runs that have counted.
func (c *Count) Runs() uint64 { return c.Shown + c.Missed + c.Failed + c.NotApplicable }

// Merge adds the runs of another tally.
func (t *Tally) Merge(other *Tally) {
	t.Runs, t.Passed = t.Runs+other.Runs, t.Passed+other.Passed
	for i := range other.Counts {
		more := &other.Counts[i]
		c := t.count(more.Key, i)
		c.takeExample(&more.Obligation, more.Seed, c.Runs() == 0)
		c.Shown, c.Missed = c.Shown+more.Shown, c.Missed+more.Missed
		c.Failed, c.NotApplicable = c.Failed+more.Failed, c.NotApplicable+more.NotApplicable
	}
}

// Plan returns the obligations as all runs together have left them. Only those that need one run stay required: the
// others, and all failures, have decided the verdicts of their runs.
func (t *Tally) Plan() Plan {
	plan := make(Plan, len(t.Counts))
	for i := range t.Counts {
		c := &t.Counts[i]
		o := c.Obligation
		if o.Need != Once || c.Failed > 0 || t.Passed == 0 {
			o.Need = Optional
		}
		switch {
		case c.Failed > 0:
			o.Fail()
		case c.Shown > 0:
			o.State, o.Reason, o.Remedy = Shown, "", ""
		}
		plan[i] = o
	}
	return plan
}

// WithoutLines returns a plan whose keys do not depend on the scenario's text, so that the runs of generated scenarios
// can be merged. The timeline entries of one action become one obligation, which any of them shows.
func WithoutLines(plan Plan) Plan {
	merged := make(Plan, 0, len(plan))
	for _, o := range plan {
		isEntry := o.Kind == Effect && o.Line > 0
		o.Line, o.Round = 0, 0
		i := -1
		if isEntry {
			o.Detail = ""
			i = slices.IndexFunc(merged, func(earlier Obligation) bool { return earlier.Key == o.Key })
		}
		if i < 0 {
			merged = append(merged, o)
		} else if o.State == Shown {
			merged[i] = o
		}
	}
	return merged
}
