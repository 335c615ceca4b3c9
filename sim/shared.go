package sim

// Shared returns the value stored under key for this simulation, calling create on first use. It lets the harness
// around a subject keep state that spans nodes and survives crashes. Callers reach it by a type assertion on their Env.
func (n *node) Shared(key any, create func() any) any {
	w := n.world
	value, ok := w.shared[key]
	if !ok {
		if w.shared == nil {
			w.shared = map[any]any{}
		}
		value = create()
		w.shared[key] = value
	}
	return value
}
