package server

import "fmt"

// Snapshots leave room for the log: a node whose log cannot be written has to end, and one without a new snapshot goes on. What is
// left is a sixteenth of the disk, and no more than logReserve.
const logReserve = 64 << 20

// leaveRoom says why so many bytes of a snapshot are not to be written to the disk of a folder. Where the system does not say how much
// room there is, they are.
func leaveRoom(dir string, bytes int64) error {
	free, size, ok := roomOf(dir)
	if keep := min(size/16, logReserve); ok && free-bytes < keep {
		return fmt.Errorf("no space left on device outside the log's reserve: %.1f MiB free, %.1f MiB reserved",
			float64(free)/(1<<20), float64(keep)/(1<<20))
	}
	return nil
}
