package direct

import "bytes"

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
	if bytes.Equal(data, p.immediate) {
		return
	}
	got, want := x.Spec.New(), x.Spec.New()
	must("Restore", got.Restore(data))
	must("Restore", want.Restore(p.immediate))
	text := x.compare(&got, &want, x.clock != nil)
	got.Close()
	want.Close()
	if text != "" {
		panic(&Failure{Text: "a machine " + text + "; PrepareSnapshot has not kept the state at the time of its call"})
	}
}
