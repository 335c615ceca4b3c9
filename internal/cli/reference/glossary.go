package reference

// Glossary defines the main terms of the guides and of results. A test keeps it short.
func Glossary() Table {
	return Table{
		Name: "glossary", Title: "Terms of results and of the guides.", Header: []string{"term", "meaning"},
		Rows: [][]string{
			{"subject", "The Raft under test."},
			{"node", "One member of the cluster, called n1, n2 and so on."},
			{"server file", "A YAML file that says how to start a program as a node, and how to write and read a key."},
			{"Go core", "A Raft in Go without threads, timers or I/O, which raftsim calls through an adapter."},
			{"mutant", "The built-in Raft with one deliberate bug."},
			{"scenario", "A YAML file that describes a cluster, its faults and what to expect."},
			{"timeline", "A scenario's list of faults and other actions, each with its time or trigger."},
			{"run", "One execution of a scenario."},
			{"seed", "The number that determines every random choice of a run."},
			{"fault", "An event that raftsim injects, such as a crash, a partition or a slow disk."},
			{"check", "One property that raftsim verifies, such as log-matching."},
			{"failure", "One way in which a run failed a check. Its cause is a bug, or an expectation that is too strict."},
			{"code", "The name of a kind of failure, such as entries-differ."},
			{"known failure", "A failure that you have accepted with --known. It does not affect the exit code."},
			{"default run", "The tests that raftsim run makes if it gets no scenario."},
			{"stage", "One part of the default run. A failure skips the later stages."},
			{"start-up check", "A first simulation without faults, in which raftsim learns a server's protocol, " +
				"client and timeouts."},
			{"rule", "One of Raft's rules that has a test of its own, such as rules/late-appends."},
			{"situation", "A moment at which a node that breaks a rule would reveal it, " +
				"such as a second vote request in one term."},
			{"generated run", "A run of a scenario that raftsim has generated from the seed, as raftsim fuzz does."},
			{"strategy", "The way in which raftsim fuzz generates scenarios, such as swarm or timeouts."},
			{"campaign", "All runs of one search with raftsim fuzz. A node campaigns when it starts an election."},
			{"shard", "One process's share of the seeds of a campaign. raftsim merge combines the results."},
			{"trace", "Every event of a run, as replay --trace prints it. A saved trace can be replayed."},
			{"report", "An HTML page that shows a run. replay --report writes it, and --open shows it in a browser."},
		},
	}
}

// FurtherTerms defines the terms of single topics, the reference and detailed output.
func FurtherTerms() Table {
	return Table{
		Name: "terms", Title: "Further terms.", Header: []string{"term", "meaning"},
		Rows: [][]string{
			{"case", "One of five basic scenarios that are fitted to the subject, such as cases/leader-failure."},
			{"settle, settled", "After its duration, a run continues without the clients until the cluster is quiet, or " +
				"until the bound of progress has passed. The expectations of the end are checked then."},
			{"goal", "One limit of an expectation on a leader, a count or a measurement."},
			{"obligation", "Something that a pass requires, such as the evidence for an expectation."},
			{"audit", "The end of a run, at which all nodes lose power and must show that they have kept their data."},
			{"crash point", "A moment between two file operations at which raftsim cuts a node's power."},
			{"interruption", "A run with one fault in the middle of an activity such as a join or a write."},
			{"trial", "One attempt of a test: an interruption at one step, one situation of a rule, or one sequence of " +
				"calls to a state machine without Raft."},
			{"workload", "The source of a run's requests: key-value clients, etcd's API clients or your commands."},
			{"exemption", "A named reason for which a check was limited in a run, such as no-quorum."},
			{"raftd", "The built-in Raft as a real key-value server, with gRPC and files on a real disk."},
			{"knob", "A setting that raftsim varies, such as a segment size. A server file or a variant lists its values."},
			{"variant", "A Raft in Go that declares its knobs and how it departs from the paper, as in raft/variant.go."},
			{"activity", "An operation of the cluster that raftsim interrupts or delays, such as a join."},
			{"step", "An activity is interrupted at its steps: its messages, file operations and locks. " +
				"The step leader-syncs-wal.2 is the leader's second sync of that file. " +
				"In source lines, a step is a node's work on one event. " +
				"In a state machine's test, it is one action, such as a command or a wait."},
			{"warning", "A finding that fails no check. Replay it, or accept it with --known."},
			{"gap", "Something that a result lists as not tested. See also raftsim docs hidden-gaps."},
			{"walk", "A generated run that takes one busy cluster through many activities."},
			{"target", "The node that an activity involves besides the leader, such as the one that joins."},
			{"backlog", "The writes that are pending during an interrupted activity."},
			{"shape", "An even cluster size, or one odd node that differs from the others for a whole run."},
			{"trait", "One way in which the odd node differs, such as compacts-early or syncs-slowly."},
			{"last result", "The failures that raftsim remembers of a subject. Without a scenario, replay, shrink and retest " +
				"use them, and run --last prints the result again."},
			{"digest", "A hash of a node's data, which a server reports so that raftsim can compare replicas."},
			{"effort", "The size of the default run: --effort quick, normal or thorough."},
			{"evidence", "What a subject shows to the checks: its state, messages, log lines or answers to clients."},
			{"habit", "A choice that Raft leaves to an implementation, such as a no-op entry after an election."},
			{"host", "A simulated computer, like a container. A server's node is one or more hosts that fail together."},
			{"service", "A host's name, as in a compose file. " +
				"In a server file, services lists the hosts that belong to no node."},
			{"primary group", "In a server with several Raft groups, the group that takes the client's writes."},
			{"wire check", "A check that uses only the messages between nodes."},
		},
	}
}
