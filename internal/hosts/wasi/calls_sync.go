package wasi

// backgroundSyncer is a [Store] that can sync while the program runs.
type backgroundSyncer interface {
	// StartSync returns a function that reports the sync's result, or Again while the sync is in progress.
	StartSync(f *File) (poll func() Errno)
}

// pollSync is an extension to WASI for programs built by raftsim go. Its arguments are a descriptor and an ID. The
// first call with an ID starts a sync, and calls return Again until the sync has finished.
func (i *instance) pollSync(a []uint64) Errno {
	id := a[1]
	if i.syncs[id] == nil {
		d, e := i.fileAt(a[0])
		if e != Success {
			return e
		}
		store, ok := i.start.Files.Store.(backgroundSyncer)
		if !ok {
			return i.start.Files.Sync(d.file)
		}
		if i.syncs == nil {
			i.syncs = map[uint64]func() Errno{}
		}
		i.syncs[id] = store.StartSync(d.file)
	}
	e := i.syncs[id]()
	if e != Again {
		delete(i.syncs, id)
	}
	return e
}
