package workload

// AddKeys adds keys that no client has used, for [Call]s. It returns the number of the first.
func (w *KeyValue) AddKeys(count int) (first int) {
	first = len(w.keys)
	w.keys, w.seen = append(w.keys, make([]string, count)...), append(w.seen, make([]string, count)...)
	return first
}
