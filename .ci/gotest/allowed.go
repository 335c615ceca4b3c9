package main

// allowed lists the skips that do not fail CI. A test that -short skips needs no entry, because another step runs it.
func allowed(root bool) []allowance {
	all := []allowance{
		{`/mutation Test\w+/`, `-every`, "a case of the matrix that make mutation runs"},
		{
			`/scenarios TestRules/`, `not tested: \d+ of \d+ situations`,
			"the built-in Raft avoids a situation of the rule; the others ran",
		},
		{`/scenarios TestRules/crash-recovery$`, `not programs with files`, "the rule applies only to programs"},
		{
			`/scenarios/suite Test(Example|Outsider|StoppingMachine)$`, `run by other tests`,
			"other tests run it in a subprocess",
		},
		{
			`/subjects/etcd TestShipped/`, `lacks the feature|is outside the fault model`,
			"the scenario needs a feature or a fault that etcd's Raft does not support",
		},
		{
			`/subjects/etcd TestShipped/.*/slow-timers`, `only for the built-in Raft`,
			"Raft permits an activity to wait for a heartbeat",
		},
		{
			`/subjects/etcd TestShipped/.*/messages-that-overtake-each-other$`, `can take minutes`,
			"TestReorderedAppendsAreAmplified runs the scenario instead",
		},
		{
			`/hosts/server TestSuiteRunsAComposeProject/`,
			`not tested: |not applicable: |lacks the feature|is outside the fault model`,
			"its client cannot read; the suite fails if it cannot test replication",
		},
		{
			`/campaign/live Test`, `the machine has no time for it`,
			"real nodes cannot keep their timeouts while the machine stalls",
		},
		{
			`/cli/commands Test`, `the time limit passed before the first run`,
			"the test races a real time limit, and a busy machine loses",
		},
		{`/hosts/compose FuzzLoad/`, `would read other files`, "the fuzz test leaves out inputs that include other files"},
		{`/hosts/server TestEtcdBugs$`, `those of etcd 3\.4\.23`, "the distribution decides which etcd is installed"},
		{`/(cli/full|mutation) Test`, `-trimpath`, "the step readme runs them without -trimpath, and records nothing"},
	}
	if root {
		return append(all, allowance{`/cli/commands TestUnreadableScenario$`, `may read everything`, "CI runs as root"})
	}
	return append(all, allowance{`/cmd/raftd Test`, `which takes root`, "only root can mount a file system"})
}
