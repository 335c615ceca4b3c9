package reference

import (
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/interruption"
)

// Cases lists the cases by name and title.
func Cases() Table {
	t := Table{
		Name: "cases", Title: "Cases. raftsim run cases/NAME runs one. Each is tested if:",
		Header: []string{"case", "tested if"},
	}
	for _, c := range cases.All() {
		terms := c.Name
		if c.Title != c.Name {
			terms += ", " + c.Title
		}
		t.Rows = append(t.Rows, []string{terms, c.Happened})
	}
	return t
}

// Interruptions lists the activities that the default run interrupts.
func Interruptions() Table {
	t := Table{
		Name: "interruptions", Title: "Activities that a stage of the default run interrupts with faults, step by step.",
		Header: []string{"scenario", "activity"},
	}
	for _, name := range interruption.Names() {
		c := cases.At(interruption.Trial{Activity: name}.Path())
		t.Rows = append(t.Rows, []string{c.Name + ", " + c.Title, interruption.Named(name).About})
	}
	return t
}

// Labels explains the headings and phrases of results and reports that no other table defines.
func Labels() Table {
	return Table{
		Name: "labels", Title: "Labels in results and reports.", Header: []string{"label", "meaning"},
		Rows: [][]string{
			{"violation, failed", "A check failed. The exit code is 1."},
			{"as expected, expected violation", "The scenario asks for this failure with violates, so the run passes."},
			{"unequal nodes", "The stage in which one node differs from the others, or their number is even; see shapes."},
			{"walks", "The stage that takes one busy cluster through many elections, repairs, snapshots and restarts."},
			{"state reports", "How a node shows its state: a Go core in its adapter's output, a Maelstrom node in " +
				"messages of the type state, and a server through the patterns under log, which give only roles and terms."},
			{"new addresses", "A member comes back at another address; see members.move."},
			{"gone", "retest made enough runs in the failure's situation, and none had the failure."},
			{"still fails", "A run of retest failed with the same check and code."},
			{"also as", "Another code with which the same broken rule has shown."},
			{"checked", "The checks that were made. --unchecked lists the others, each with its reason and a step."},
			{"cannot apply", "The run has shown that this situation cannot arise in your Raft, so the rule omits it."},
			{"warning", "Your Raft departs from the paper without failing a check, or a setting had no effect. The " +
				"exit code is unaffected."},
			{"tested", "The parts of Raft, or the scenarios, whose tests took place and found no failure."},
			{"five safety properties", "Those of the paper's Figure 3: election-safety, leader-append-only, " +
				"log-matching, leader-completeness and state-machine-safety."},
			{"linearizable", "Each operation seems to take effect at one moment between its request and its response."},
			{"met, missed", "A limit that only a share of the seeds must meet, and how many have missed it."},
			{"available", "What a written scenario's cluster did since its first leader. Each figure is from the run in " +
				"which it was worst, and t= marks a moment."},
			{"longest without a write", "The longest time in which clients waited and no write was acknowledged. " +
				"Expectations call it downtime."},
			{"slowest request, longest wait", "The longest time from a request to its response, with retries, or until " +
				"its client gave up."},
			{"entries behind, out of service", "A running member had not applied so many committed entries. A member is " +
				"out of service if it is stopped, paused or wiped at the end."},
			{"given up, answered, refused", "The requests that a client abandoned, those that got a response, and the " +
				"writes that the store rejected."},
			{"measured", "A count or a deadline of a built-in file that another Raft has missed, with its value. It " +
				"fails nothing."},
			{"outage", "The cluster did not work, and the scenario does not expect that, so the result is incomplete."},
			{"seeds, continue", "The seeds that a campaign has run, and the command that runs the next ones."},
			{"generator, fuzz-aimed, fuzz-random, fuzz-priority, fuzz-timeouts, fuzz-walks", "In place of a scenario, " +
				"the name fuzz-STRATEGY stands for the scenario that this strategy generates from the seed. The default " +
				"strategy's generator is fuzz."},
			{"fuzz-batches", "The scenarios of fuzz, in which the built-in Raft logs and batches its inputs, as in raftd."},
			{"counters", "The total of each counter that a variant declares. One that stayed 0 is listed as not tested."},
			{"fuzz-around, fuzz-deadlines", "Before a scenario's name, the variation of it that fuzz SCENARIO generates " +
				"from the seed, without or with --deadlines."},
			{"fuzz-timeouts-on, fuzz-walks-on", "Before a scenario's name, a timeout schedule or a walk on its cluster."},
			{"timeout schedule", "A scenario of fuzz --strategy timeouts, in which messages arrive just before, at or " +
				"after the deadlines of timers. raftsim docs strategies lists its activities."},
			{"lasting settings", "A timeline's entries at 0s that set options, timeouts, links, speeds or drift for the " +
				"whole run."},
			{"worst outage, also", "The longest time for which a healthy quorum had no leader, relative to the election " +
				"timeout, among the runs that passed. A replay lists its run's other notable outages under also."},
			{"worst, worst seed", "In sweep, the command that replays the worst run of a row, and the seed with the " +
				"highest value of a measurement."},
			{"messages, bytes, syncs", "In sweep, the traffic between nodes and the syncs of their disks, from 0s to " +
				"the scenario's duration."},
			{"unrecovered", "The runs that ended without a leader, with overdue clients, or early in a safety " +
				"violation."},
			{"difference, interval", "In sweep, the mean difference from the first row over runs with the same seed, " +
				"and its confidence interval."},
			{"lower, higher", "In sweep, the measurements whose difference from the first row has an interval that " +
				"excludes 0."},
			{"limits", "The exemptions that have limited a check, with their numbers of runs. --details adds those that " +
				"the scenario has asked for."},
			{"required", "A test that you asked for did not take place, so the result is inconclusive."},
			{"also fails", "The further failures of a run."},
			{"look closer", "The ways to see more of a failed run, or to reduce its scenario."},
			{"after a fix, test more", "The command that verifies a fix, and one that searches for rarer bugs."},
			{"outside the fault model", "The run had a fault that Raft does not promise to survive, such as a lying sync."},
			{"later stages, later-stage tests", "The parts of a default run that a failure skips, except with --keep-going."},
			{"the state machine and snapshots", "The stage that compares the replicas after restarts and snapshots."},
			{"crash points, disk state, site", "The stage that cuts the power between file operations. A site is such " +
				"an operation, and a disk state is one content of the files that the power failure can leave."},
			{"limit of system calls", "The bound on a stage's work. It is a count, so that all machines agree."},
			{"injected", "The faults that took effect, in all runs together. --coverage counts every kind."},
			{"corrupt files, damaged file", "The effect of the action disk.rot."},
			{"isolate-leader, isolate-target, isolate-both", "At a step of an interrupted activity, the leader, the other " +
				"node of the activity, or both are cut off."},
			{"crash-leader, crash-target, crash-all", "At a step of an interrupted activity, these nodes lose their power."},
			{"file-error, short-write", "At a step of an interrupted activity, a file operation fails or stores only a part."},
			{"no-space, read-only", "At a step of an interrupted activity, a sync fails with ENOSPC, or all changes of " +
				"files fail with EROFS until the node restarts."},
			{"lock site", "A place in your program that acquires a mutex. A race shows only if a thread stalls there."},
			{"lose", "At a step of an interrupted activity, the message is lost, and its TCP connection is reset."},
			{"outage-leader, outage-target", "That node is cut off at a step for 12 s or more, so that calls time out."},
			{"transient-error", "At a step of an interrupted activity, one sync fails, and later ones succeed."},
			{"overtake, overtake-restart", "The reply to a follower's ReadIndex or forwarded request arrives during a " +
				"later one, without or after a restart."},
			{"thread races, thread stall, thread-stall", "Stalls of a thread just before it acquires a mutex. " +
				"Where raftsim finds no mutex, a Go server from raftsim go build is still preempted at random."},
			{"message lost, message repeated, message overtaken", "Messages dropped, duplicated or delayed for reordering."},
			{"never ran", "Functions of your program that no run has called. --cover FILE writes the line coverage."},
			{"never, not visible", "In --coverage, states that no run reached, and states that the subject cannot show."},
			{"never true, never reached", "An assertion that was false every time, or was never evaluated."},
			{"protocol, library", "The encoding of the messages between nodes, and the Raft library, as the start-up " +
				"check has recognized them."},
			{"busiest", "In a progress line, the node that does the most work. t is the run's virtual time."},
			{"replication, durability, log compaction", "Groups of rules. A default run that tests no rule of a group " +
				"is at best incomplete."},
			{"situations", "A rule's line counts the situations that arose: the moments at which a node that breaks " +
				"the rule would reveal it. raftsim docs rules/NAME lists them."},
			{"probe, alive", "A client that checks progress once the faults end. It writes alive to the key probe, and " +
				"reads it back. The probes of an interruption are the reads, writes and restarts after its fault."},
			{"steps tried, possible faults", "An activity can get several faults at each of its steps. A run injects " +
				"one of them, and --effort thorough tries more."},
			{"resembles", "The failure looks like a known bug of your Raft library, but the version or the messages " +
				"do not confirm that, so it counts as yours."},
			{"premise, missing evidence", "Two kinds of names under exemptions: a part of a check's definition, and " +
				"something that the run did not show."},
			{"stall", "A period in which the cluster makes no progress. As a fault, a delay of a thread or a sync."},
			{"healthy quorum", "A majority of the voters that is running and connected, with working disks and " +
				"little loss or clock drift. For the worst outage, it has no fault at all."},
			{"healed quorum", "The random majority whose faults the expectation liveness ends. It must make progress."},
			{"next", "Commands that explain a failure, check a fix or test more."},
			{"replay, shrink, retest", "The commands that explain a run, reduce its scenario, and verify a fix."},
			{"minimal scenario, minimal file", "The result of shrink: a reduced scenario that has the same failure."},
			{"NOT REPRODUCED", "Neither the saved seed nor a search has shown the saved failure. Only retest verifies a " +
				"fix."},
			{"event", "One step of the simulation, such as a message's arrival. A replay prints its ID after #."},
			{"what led to it", "The main events before a failure, each with its time, its ID and the state that it changed."},
			{"state at, what repeats", "If the cluster was stuck, what each node waited for just before that time, " +
				"and the log lines and failed calls that recurred."},
			{"onset", "The last progress of a stuck cluster, and the nodes that have been silent since."},
			{"experiments", "Whether a stuck cluster recovers in repetitions of the run that each change one thing."},
			{"needs", "The faults without which this seed no longer misses the expectation, and others seldom do. " +
				"A failure that few seeds have gets no such line."},
			{"after comparing runs", "The finding again, refined by repeating the run with a change."},
			{"numbering", "How the indexes in an explanation differ from those in the server's messages."},
			{"lost in power failures", "The unsynced changes that crashes undid, and whether the run fails without that."},
			{"activities before the failure", "The labelled steps of the timeline that had begun, necessary or not."},
			{"other faults and actions before the failure", "Everything else that was injected, necessary or not."},
			{"advice", "A setting or a call of your Raft library that may account for the failure."},
			{"where", "The source lines that the accused node ran. They show what ran, not which line is wrong."},
			{"virtual time, cluster time", "Time in the simulation, which does not depend on the machine."},
			{"tour", "Six scenarios that introduce the built-in Raft's default run."},
			{"obligation", "One thing that a test is to show, such as an expectation, a fault's effect or a situation."},
			{"stepped core", "A Go core. The name comes from its adapter, subject.Stepped."},
			{"control", "For an experiment, the repetition that changes nothing. For a situation, the test that it " +
				"could have failed: a copy of the checker gets the wrong answer."},
			{"fingerprint", "The hash of all events of a run."},
			{"unknown outcome", "A client got no definite response, so its operation may or may not have taken effect."},
			{"inferred", "A server has only acknowledged this entry, or may have changed it since it last sent it."},
			{"non-member, incoming, outgoing", "A node outside the committed configuration, and the voters that are " +
				"only in the new or the old half of a joint one."},
			{"witness, zones, search", "The algorithms that check a history: by a known order, for unique values, " +
				"and by a search that --budget bounds."},
		},
	}
}
