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
	// others counts the server's calls from other clerks, and shrinks the disk's compactions, at the first write.
	others, shrinks int64
	// first is the size of a snapshot that includes the first write, or 0. writes counts those since.
	first, writes int
}

// noteWrite follows each operation that has returned. term is the node's at its start.
func (s *service) noteWrite(c *clerk, op operation, term int) {
	// The course's test has 400 short writes. The first compaction of a series may have begun before it.
	const maxWrites, maxValue, compactions, reportEvery = 400, 16, 2, 10
	const enoughWrites = 200 // to exceed the limit with three bytes of each
	w := &s.growth
	w.mu.Lock()
	defer w.mu.Unlock()
	others, shrinks := s.served.Load()-c.served.Load(), s.disk.shrinks.Load()
	continues := w.clerk == c && w.key == op.key && w.term == term && w.others == others
	switch {
	case !continues, op.verb != "put", len(op.value) > maxValue, w.writes == maxWrites:
		w.series = series{clerk: c, key: op.key, term: term, others: others, shrinks: shrinks}
	case w.first > 0:
		w.writes++
		if w.writes%reportEvery == 0 {
			report("snapshot went from %d to %d bytes in %d writes of %q", w.first, s.persister.SnapshotSize(), w.writes, w.key)
		}
		if w.writes == enoughWrites {
			report("checked for snapshot-grows")
		}
	case shrinks >= w.shrinks+compactions:
		w.first = s.persister.SnapshotSize()
	}
}
