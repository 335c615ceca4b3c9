package main

// These bugs release the lock between a check and the action that relies on it. They make no system call in between, so
// they show only if a goroutine stalls there.
var (
	appendRace     = options.add("append-race", "a bug: a follower unlocks after it has checked an append's term")
	proposalRace   = options.add("proposal-race", "a bug: a leader unlocks after it has checked that it leads")
	electionRace   = options.add("election-race", "a bug: a candidate unlocks after it has counted a majority")
	compactionRace = options.add("compaction-race", "a bug: a node unlocks before it replaces its log by a shorter copy")
	wakeupLost     = options.add("wakeup-lost", "a bug: a client waits for a commit that may already have happened")
	lateWaiter     = options.add("late-waiter", "a bug: a client begins to wait after its commit, and is never answered")
)

// relock ends a critical section and starts the next.
func (n *node) relock() {
	n.mu.Unlock()
	n.mu.Lock()
}

// wakeLateWaiters answers the clients that began to wait after their entries had been applied.
func (n *node) wakeLateWaiters() {
	for index := n.commit; index > 0 && wakeupLost.on; index-- {
		for _, w := range n.waiters[index] {
			w.done <- n.resultOf(w.command)
		}
		delete(n.waiters, index)
	}
}
