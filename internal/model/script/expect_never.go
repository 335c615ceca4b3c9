package script

// Never expects that no run reaches any of these [States] within the scenario's duration.
type Never struct{ States []string }

// Key implements [Want].
func (Never) Key() string { return "never" }

// checkStateItems refuses a state that is both required and forbidden for the same subject.
func (r *reader) checkStateItems() {
	type key struct{ state, subject string }
	required := map[key]int{}
	for _, e := range r.to.Expect {
		some, _ := e.Want.(Sometimes)
		for _, state := range some.States {
			required[key{state, e.Subject}] = e.Position.Line
		}
	}
	for _, e := range r.to.Expect {
		never, _ := e.Want.(Never)
		for _, state := range never.States {
			if line, both := required[key{state, e.Subject}]; both {
				r.at(e.Position, "%s is forbidden here, but required in line %d; remove one of the two", state, line)
			}
		}
	}
}
