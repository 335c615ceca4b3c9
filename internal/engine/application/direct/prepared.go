package direct

// prepared is a snapshot in two phases, with an ordinary one of the same state.
type prepared struct {
	persist   func() ([]byte, error)
	immediate []byte
}

func (x *trial) prepare() {
	m := x.machine()
	if m.Prepare == nil {
		panic(&Failure{symptom: unusable, Text: "the step prepare needs the method PrepareSnapshot"})
	}
	immediate := x.snapshot(m)
	persist, err := m.Prepare()
	must("PrepareSnapshot", err)
	x.prepared = &prepared{persist, immediate}
}

// persist completes the prepared snapshot, if any, and requires that it restores the state at which it was prepared.
func (x *trial) persist() {
	p := x.prepared
	if p == nil {
		return
	}
	x.prepared = nil
	data, err := p.persist()
	must("PrepareSnapshot", err)
	if text := x.compareSnapshots(x.keep(data), p.immediate); text != "" {
		text = "a machine " + text + "; PrepareSnapshot has not kept the state at the time of its call"
		panic(&Failure{Text: text, ofState: true})
	}
}
