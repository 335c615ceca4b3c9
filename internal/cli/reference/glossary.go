package reference

// Glossary defines the terms that results and the manual use.
func Glossary() Table {
	return Table{
		Name: "glossary", Title: "Terms of results and of the manual.", Header: []string{"term", "meaning"},
		Rows: [][]string{
			{"subject", "The Raft under test."},
			{"node", "One member of the cluster, called n1, n2 and so on. " +
				"A server's node is one or more hosts that fail together."},
			{"host", "A simulated computer, like a container: an address, files and processes."},
			{"service", "A host's name, as in a compose file. " +
				"In a server file, services lists the hosts that belong to no node."},
			{"scenario", "A file that describes a cluster, its faults and expectations."},
			{"tour", "A run of six built-in scenarios."},
			{"case", "A scenario that is generated to fit a subject, such as cases/leader-failure."},
			{"rule", "One of Raft's rules that has a scenario of its own, such as rules/late-appends."},
			{"situation", "A moment at which a node that breaks a rule would reveal it, " +
				"such as a second vote request in one term."},
			{"control", "The test that a situation could have failed: a copy of the checker gets the wrong answer."},
			{"habit", "A choice that Raft leaves to an implementation, such as a no-op entry after an election."},
			{"run, seed", "A run is one execution of a scenario. Its seed determines every random choice."},
			{"start-up check", "The trial in which raftsim learns a server's protocol, client and timeouts."},
			{"stage", "One part of a server's default run: cases and rules, the state machine, members and leases, " +
				"crash points, interruptions or generated runs."},
			{"activity, step", "An activity, such as a join, is interrupted at its messages and file operations. " +
				"The step leader-syncs-wal.2 is the leader's second sync of that file."},
			{"backlog", "The writes that an interrupted activity has to deal with."},
			{"effort", "The size of the default run: --effort quick, normal or thorough."},
			{"audit", "The last step of a run, which cuts the power of all nodes and checks what they have kept."},
			{"workload", "The source of a run's requests: key-value clients, etcd's API clients or your commands."},
			{"fault, bug, failure", "A fault is injected, a bug is in the code, " +
				"and a failure is a run that did not pass."},
			{"check", "One property that raftsim verifies, such as log-matching."},
			{"code", "One way in which a check fails, such as entries-differ."},
			{"exemption", "An untested guess about a subject that weakened a check."},
			{"not exercised", "A fault or setting had no effect in the run."},
			{"mutant", "The built-in Raft with one deliberate bug."},
		},
	}
}
