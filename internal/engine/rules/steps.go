package rules

// Steps explains how a rule is tested, for `raftsim docs rules/NAME` and the manual. It returns nil for an unknown
// name. The node names are examples: the seed decides which node has which part.
func Steps(name string) []string { return steps[name] }

// steps has the main sequence of each test, followed by its variants.
var steps = map[string][]string{
	"one-vote-per-term": {
		"n1 and n2 campaign in the same term, and their vote requests are delayed.",
		"n3 receives the request of n1, and grants its vote.",
		"The request of n2 then reaches n3, which must refuse it. Neither candidate may vote for the other.",
		"The test is repeated with the second request arriving after the winner's first append.",
		"If the defeated candidate then votes for the winner, it must still refuse a third candidate, among five nodes.",
		"A voter refuses an outdated request of n2, and must then refuse its current one too.",
	},
	"majority-elects": {
		"In a cluster of four, n1 campaigns and reaches only n2.",
		"n2 grants its vote, twice if n1 asks again. Two of four votes must not elect n1.",
		"In a later term, n1 reaches only n3. It must not add that vote to the earlier one.",
		"n1 is one vote short again, and receives a refusal, which it must not count.",
	},
	"late-votes": {
		"n1 campaigns in term 2. n2 grants its vote, but the reply is delayed.",
		"n1 times out and campaigns in term 3. Its requests reach no node.",
		"The vote of term 2 arrives, and must not elect n1.",
		"The test is repeated with the vote arriving after n1 has answered a rival in term 3.",
		"In a lab, the vote also arrives while the thread that handles the timeout waits for a lock. " +
			"n1 wins term 2, and must not lead term 3.",
	},
	"up-to-date-logs": {
		"n3 is isolated while n1 and n2 commit a write.",
		"n3 campaigns with its shorter log, and n2 must refuse it.",
		"n2 must also refuse after it has restarted, and after it has compacted its log.",
		"An isolated leader appends entries while its successor commits others. " +
			"It then campaigns with a longer log that ends in an earlier term, and must be refused too.",
	},
	"higher-term": {
		"n1 leads term 2 and is isolated. n2 is elected in term 3.",
		"One message of term 3 reaches n1: a reply, an append or a vote request, each in a test of its own. " +
			"n1 must step down.",
		"n1 is paused while it is replaced, and resumes when its heartbeat is due. " +
			"It must not act as the leader of the new term.",
		"n3 campaigns alone until it is several terms ahead. A candidate that asks n3 must adopt the term of its reply.",
		"n3 has timed out, and refuses a candidate whose log is behind. Its next campaign must show that it took the term.",
		"The calls of n1 wait for replies or connections while it is replaced. When they return, it must not lead on.",
	},
	"earlier-term": {
		"n1 leads term 2, and its appends are delayed.",
		"n2 campaigns in term 3, and n3 votes for it.",
		"An append of term 2 reaches n3, which must refuse it, both before and after it has heard from the new leader.",
		"A vote request of term 3 reaches a node that is in term 4 and has not voted there. It must be refused too.",
		"An append of term 2 reaches the leader of term 3 before its first commit, and must be refused.",
	},
	"heartbeats": {
		"n1 leads an idle cluster. n2 and n3 must not campaign while its heartbeats arrive.",
		"The nodes are isolated until they campaign, and are reconnected. Heartbeats must quiet a former candidate too.",
		"n2 grants a vote, or rejects an append of its leader, late in its timeout. Either must restart its timer.",
		"n1 is deposed and elected again. It must send heartbeats as before.",
		"n2 and n3 campaign in one term, and n2 wins. Its heartbeats must make n3 a follower.",
		"n3 votes in a new term, and then hears only the appends of the deposed n1. It must campaign all the same.",
	},
	"failover": {
		"n1 leads. n2 and n3 stop in turn, and a write must commit each time.",
		"Each node stops while it leads. The others must elect a leader and commit a write.",
		"Only n2 and n3 run, and both are candidates of one term. A later election must resolve the split vote.",
		"n3 has a stale log, and campaigns five times as often as n2. n2 must still become the leader.",
	},
	"random-timeouts": {
		"n2 and n3 lose their leader n1 at the same moment.",
		"raftsim measures when each campaigns, and repeats the test until the times differ. If they never do, it fails.",
		"n2 stays isolated and campaigns repeatedly. Equal intervals give a warning.",
	},
	"previous-entry": {
		"n3 misses some entries. A new leader sends it an append that begins beyond its log, which it must reject.",
		"n2 campaigns alone until the term exceeds the length of the log, unless it has PreVote or the log is long.",
		"n1 appends entries while it is isolated, and the others commit different entries at those indexes.",
		"n1 returns, and receives an append whose previous entry has another term than its own. It must reject that.",
		"After the repair, n1 must have dropped all its conflicting entries. It is elected, and every key is read from it.",
		"n2 must also reject an append if its own entry at the previous index has the later term.",
	},
	"late-appends": {
		"n1 leads, and one of its appends to n2 is delayed.",
		"n2 acknowledges later entries.",
		"The old append arrives, with no, one or several entries. n2 must not delete the later ones.",
		"n2 is isolated and campaigns. Its vote request shows where its log ends.",
	},
	"majority-commits": {
		"In a cluster of four, the leader n1 appends a write that reaches only n2.",
		"n3 and n4 first answer heartbeats, and then nothing.",
		"n2 acknowledges the entry, possibly several times. Two of four copies must not commit it.",
		"Without a client, an entry on all nodes must commit while the leader's later entries are delayed.",
	},
	"late-replies": {
		"In a cluster of five, the replies of n2 and n3 to the leader n1 are delayed.",
		"n1 appends another entry, which reaches no node.",
		"The replies arrive, some of them repeatedly. They must not commit the new entry.",
		"n2 acknowledges entries of n1 that another leader replaces. When n1 leads again, it must not count them.",
		"A new leader receives the same rejection many times. It must not step back beyond the start of its log.",
	},
	"own-term-commits": {
		"n1 appends writes in term 2 while it is isolated.",
		"n1 is elected again in a later term, and copies those entries to n2, which makes a bare majority.",
		"n1 must not commit them before an entry of its new term is on a majority (Figure 8 of the paper).",
	},
	"follower-commits": {
		"n1 commits a write, and announces the commit index to its followers.",
		"n1 is isolated, and n2 is elected. The new entries of n2 reach too few nodes to commit.",
		"The appends of n2 must carry the commit index that it learned from n1.",
		"n1 appends entries while it is isolated, and restarts. The others commit different entries at those indexes.",
		"A later leader sends n1 a higher commit index, in an append that ends before its conflicting entries.",
		"n1 must not commit those. It is elected, and every key is read from it.",
	},
	"durable-votes": {
		"n3 votes for n1, and loses power as it sends the reply.",
		"n3 restarts. n2 has not heard of the election, and asks for its vote in the same term. n3 must refuse.",
		"The test is repeated with the winner losing power, and with two restarts of the voter.",
		"n3 learns a new term from an append, and loses power as it replies. It must not return in an earlier term.",
	},
	"durable-entries": {
		"n2 loses power as it acknowledges an entry. After its restart, its log must have that entry.",
		"The test is repeated with a slow disk, and with entries that replace those of n2.",
		"The leader n1 loses power as it answers a client, when only n1 and n2 have the write.",
		"n1 and n3 then elect a leader, which must have the write.",
	},
	"power-failure": {
		"n1, n2 and n3 lose power as a write is acknowledged.",
		"They restart, and must still have that write.",
		"Clients write to the recovered logs, and the power fails again.",
	},
	"snapshots": {
		"n3 falls behind, and the snapshot that the leader n1 sends it is delayed.",
		"n3 catches up from another snapshot, and compacts its own log.",
		"The old snapshot arrives, and so does an append of compacted entries. n3 must keep its later entries.",
		"n3 has entries whose acknowledgements n1 never received. " +
			"n1 sends it a snapshot that ends before them, and n3 must keep those too.",
		"A snapshot reaches n3 after it has entered a later term, and must not be installed. " +
			"Its repetitions must not keep n3 from campaigning.",
		"A deposed leader gets a snapshot that conflicts with its longer log. It must discard that log.",
		"In a lab, the reader of n3's apply channel stalls within a batch, and snapshots arrive. All must come in order.",
		"If n3 compacts late, later entries overtake a snapshot that is newer than its own. n3 must keep their effects.",
		"n3 votes, and installs the winner's snapshot. Before the next append, it must refuse a rival.",
	},
	"answer-after-commit": {
		"The leader n1 is isolated, and clients send it writes.",
		"n2 is elected, and commits other entries at the same indexes.",
		"n1 returns and applies those entries. It must not report success to its waiting clients.",
		"Other writes wait at an isolated leader until they time out. They must not succeed either.",
	},
	"writes-once": {
		"n1 replicates a write, and is isolated before the acknowledgements arrive.",
		"n2 is elected, and commits that write.",
		"n1 returns. It must not retry the write, which a read would show as applied twice.",
		"The test is repeated with an append, an increment, and a write that was sent through a follower.",
		"A lab's service runs without snapshots. Its handlers on n1 must return after n2 has replaced their entries.",
	},
	"fresh-reads": {
		"The leader n1 is isolated. n2 is elected, and overwrites a key.",
		"A client reads that key at n1, which must not return the old value, even if delayed replies reach it meanwhile.",
		"A client reads at an isolated follower, which must not return an old value unless its reads may be stale.",
		"A client reads at a new leader that has not yet committed an entry. It must not miss the latest write.",
	},
	"identical-replicas": {
		"Clients write a set of keys.",
		"n1, n2 and n3 lead in turn, and every key is read from each. Their values must be equal.",
		"All nodes restart from their files, and are compared again.",
	},
	"snapshot-recovery": {
		"n3 is kept away while keys are overwritten, deleted and incremented, until it needs a snapshot.",
		"The disks are slow, so that writes are applied while a snapshot is being taken.",
		"n3 returns, and installs the snapshot over its older state. All nodes must then have the same data.",
		"Each node restarts, and they are compared again.",
		"If snapshots are sent in chunks, n3 gets a chunk twice. It also gets a part of one snapshot, and then another.",
		"The chunks arrive slowly, for longer than an election timeout. n3 must not campaign between them.",
		"n3 restarts between two chunks, and must catch up. A lab's state is enlarged until it takes several chunks.",
		"One clerk of a lab's service overwrites one key 300 times. The snapshots must not grow.",
		"If the threshold is low, all nodes lose their power directly after a compaction, and must recover.",
	},
	"only-voters": {
		"n4 joins as a learner, and the leader n1 reaches only n4. It must not commit a write or confirm a read.",
		"A candidate reaches only n4, and must not win. n4 itself must not be elected, after a timeout or a transfer.",
		"n4 becomes a voter. A majority now takes three nodes, and n4 must vote even if it has missed its promotion.",
		"n1 removes itself while it reaches one follower. It must not count itself toward the new majority.",
		"Once that removal has committed, another node must take over.",
		"A leader is deposed with its own removal in its log alone. The others need that log, so it must campaign.",
		"A follower is removed without learning of it, and times out. If it deposes the leader, that is a warning.",
	},
	"members-in-logs": {
		"The voters change while n3 is down. n3 catches up, is elected, and must use the new voters.",
		"A node restarts with a change in its log, such as its own join. As the leader, it must use the new voters too.",
		"An isolated leader appends a removal, which its successor replaces. It must return to the old voters.",
		"A removed node joins again with an empty disk. The leader must send it the log from the start.",
		"A server comes back at a new address, if it can: by joining again, and with its data. The leader must reach it.",
	},
	"members-in-snapshots": {
		"While n3 is down, the voters change, a learner joins, and the other nodes compact their logs.",
		"n3 installs a snapshot and is elected. It must use the snapshot's members, also after a restart.",
		"The leader n1 takes a snapshot while its log has an uncommitted removal, which is later replaced.",
		"That snapshot must not include the removal.",
	},
	"one-change": {
		"In a cluster of five, the leader n1 reaches only n2. It is asked to remove a node, which cannot commit.",
		"n1 is asked for a second removal, after which n1 and n2 would be a majority. It must refuse or wait.",
		"A new leader that has inherited an uncommitted change must do the same.",
		"A new leader is asked for a removal before its first commit. The removal must not let a minority commit.",
	},
	"transfers": {
		"The leader n1 is asked to transfer to n2, which lags. n2 must catch up before it campaigns.",
		"The successor never catches up, or its vote requests are delayed. The cluster must accept writes again.",
		"Those vote requests arrive after further commits, and must be refused.",
		"A TimeoutNow reaches n2 when it already follows a later leader. It must not start an election.",
		"Every voter receives the leadership in turn.",
	},
	"leases": {
		"The leader n1 serves a read, and is isolated.",
		"n2 is elected, and overwrites the key. A read at n1 must not return the old value.",
		"The test is repeated with n2 elected by a transfer, and while delayed replies keep reaching n1.",
		"The followers restart, and a candidate asks them at once. If it wins, the lease of n1 must have ended.",
	},
	"crash-recovery": {
		"n2 appends, leads, votes, campaigns, truncates, starts, installs a snapshot or compacts its log.",
		"Its power fails at a file operation, and leaves its files in a state that has not been tried.",
		"n2 must start, keep what it had acknowledged, rejoin, lead, and serve keys of all ages.",
		"Each activity is repeated until it has no new state.",
	},
}
