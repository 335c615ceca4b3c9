package generate

import "raftsim/internal/model/script"

// bounds draws what bounds the work that nodes do at once, down to the least that is legal: what takes thousands of entries
// otherwise happens with a few.
func (w *world) bounds() {
	c := &w.s.Cluster
	if d := w.roll("bounds"); d.chance(50) {
		c.MaxEntries = one(d, 0, 1, 2, 7)
		c.MaxApply = one(d, 0, 1, 3, 10)
		c.MaxAppendBytes = one(d, 0, 1, 64, 1000)
		c.SnapshotWrite = one(d, 0, 1000, 64)
		if c.Reads != script.ReadsLog {
			c.MaxReads = one(d, 0, 1, 4)
		}
	}
	if d := w.roll("most sessions"); d.chance(10) {
		c.MaxSessions = one(d, 20, 3, 1)
	}
	// Who was away for long has to catch up, which takes a round trip for each message where only one may be on its way.
	if c.MaxInflight == 1 || c.MaxInflightBytes != 0 && c.MaxInflightBytes < 4096 {
		if c.MaxEntries != 0 {
			c.MaxEntries = max(c.MaxEntries, 7)
		}
		if c.MaxAppendBytes != 0 {
			c.MaxAppendBytes = max(c.MaxAppendBytes, 1000)
		}
	}
	// A snapshot has to arrive before the next one is due, and one part at a time takes a round trip each.
	if c.MaxInflightBytes != 0 && c.MaxInflightBytes < 4096 && c.SnapshotChunk != 0 {
		c.SnapshotChunk = max(c.SnapshotChunk, 1024)
	}
}
