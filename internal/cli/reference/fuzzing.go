package reference

// Strategies lists the values of fuzz --strategy.
func Strategies() Table {
	return Table{
		Name: "strategies", Title: "Strategies of raftsim fuzz.", Header: []string{"`--strategy`", "scenarios"},
		Rows: [][]string{
			{"swarm", "The default: half aimed, half random. Every 23rd seed is a walk, and every 29th has rare keys."},
			{"aimed", "Chains of faults that react to the cluster, with clients that probe for stale reads."},
			{"random", "A random subset of the faults in each run, to reach rare combinations."},
			{"priority", "Up to six delays, cuts, pauses, crashes or early timeouts in an otherwise fault-free run."},
			{"timeouts", "Activities whose timers expire just before, at or after the message that would stop them."},
			{"walks", "One busy cluster goes through many activities, for bugs that need an earlier one's leftovers."},
			{"guided", "Mutations of the scenarios in --corpus that reached new cluster states."},
		},
	}
}

// Shards lists the variables that select a shard.
func Shards() Table {
	return Table{
		Name: "shards", Title: "Variables that select the shard of raftsim fuzz; see docs/many-machines.md.",
		Header: []string{"system", "variables"},
		Rows: [][]string{
			{"any system", "RAFTSIM_SHARD_INDEX (from 0), RAFTSIM_SHARD_TOTAL; these take precedence"},
			{"Slurm", "SLURM_ARRAY_TASK_ID and the array's range; with --seed, only if --shard-total is set"},
			{"Kubernetes", "JOB_COMPLETION_INDEX, JOB_COMPLETIONS"},
			{"Bazel", "TEST_SHARD_INDEX, TEST_TOTAL_SHARDS; touches TEST_SHARD_STATUS_FILE"},
			{"GitLab, Heroku", "CI_NODE_INDEX, CI_NODE_TOTAL; not in a matrix of GitLab"},
			{"CircleCI", "CIRCLE_NODE_INDEX, CIRCLE_NODE_TOTAL"},
			{"Buildkite", "BUILDKITE_PARALLEL_JOB, BUILDKITE_PARALLEL_JOB_COUNT"},
			{"Semaphore", "SEMAPHORE_JOB_INDEX, SEMAPHORE_JOB_COUNT"},
			{"AWS Batch", "AWS_BATCH_JOB_ARRAY_INDEX, AWS_BATCH_JOB_ARRAY_SIZE"},
		},
	}
}

// Faults lists the values of --faults and --skip-faults, within and outside the fault model.
func Faults() []Table {
	header := []string{"fault", "meaning"}
	return []Table{{
		Name: "faults", Title: "Faults that Raft is designed to survive.", Header: header,
		Rows: [][]string{
			{"loss, duplicate, reorder, delay", "Messages are dropped, repeated, overtaken or held back."},
			{"partition", "Links are cut in one or both directions."},
			{"crash, pause", "Nodes crash and lose unsynced writes, or freeze."},
			{"clock, timeout", "Clocks drift and jump, within the bound if leases are on. Timers fire early or late."},
			{"slow-disk, slow-apply, disk-error", "Syncs or the state machine are slow. Disks fill up or fail syncs."},
			{"wipe", "A node loses its disk and returns with a new ID."},
			{"membership, transfer, snapshot", "Nodes join and leave, leaders hand over, and logs are compacted."},
			{"action, stop, upgrade", "An operator runs one of a server's actions, stops it, or changes its version."},
		},
	}, {
		Name: "opt-in-faults", Title: "Faults outside Raft's fault model. A subject has to opt in.", Header: header,
		Rows: [][]string{
			{"rollback", "A disk reverts to an older copy."},
			{"lying-sync", "A sync reports success and saves nothing."},
			{"corruption", "A bit flips in a stored file."},
			{"reused-id", "A removed node rejoins under its old ID. The built-in Raft opts in. " +
				"If a Go core does not, its node is wiped before it rejoins."},
		},
	}}
}
