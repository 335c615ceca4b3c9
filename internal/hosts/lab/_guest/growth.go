package main

import "sync"

// growthWatch measures the saved snapshot while one clerk overwrites one key, and the server gets no other call. The
// data and the number of clerks then stay the same, so any growth is a record of past requests.
type growthWatch struct {
	mu sync.Mutex
	series
}

// series is an unbroken sequence of such writes.
type series struct {
	clerk *clerk
	key   string
	term  int
	// served is the server's count of calls after the latest write, and shrinks the disk's count after the first.
	served, shrinks int64
	// first is the size of a snapshot that includes the first write, or 0. writes counts those since.
	first, writes int
}

// noteWrite follows each operation that has returned. term is the node's at its start.
func (s *service) noteWrite(c *clerk, op operation, term int) {
	// The course's test has 400 short writes. The first compaction of a series may have begun before it.
	const maxWrites, maxValue, compactions, reportEvery = 400, 16, 2, 10
	w := &s.growth
	w.mu.Lock()
	defer w.mu.Unlock()
	served, shrinks := s.served.Load(), s.disk.shrinks.Load()
	continues := w.clerk == c && w.key == op.key && w.term == term && w.served+1 == served
	w.served = served
	switch {
	case !continues, op.verb != "put", len(op.value) > maxValue, w.writes == maxWrites:
		w.series = series{clerk: c, key: op.key, term: term, served: served, shrinks: shrinks}
	case w.first > 0:
		w.writes++
		if w.writes%reportEvery == 0 {
			report("snapshot went from %d to %d bytes in %d writes of %q", w.first, s.persister.SnapshotSize(), w.writes, w.key)
		}
	case shrinks >= w.shrinks+compactions:
		w.first = s.persister.SnapshotSize()
	}
}
