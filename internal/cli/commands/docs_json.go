package commands

import (
	"fmt"
	"reflect"

	"github.com/google/jsonschema-go/jsonschema"

	"raftsim/internal/cli/reference"
	"raftsim/internal/cli/render"
	"raftsim/internal/cli/replay"
)

// jsonOutput describes the objects that one command prints with --json. A test compares its tables with its type.
type jsonOutput struct {
	command string
	record  reflect.Type
	tables  []reference.Table
}

func jsonOutputs() []jsonOutput {
	return []jsonOutput{
		{"run", reflect.TypeFor[render.Record](), []reference.Table{runFields}},
		{"replay", reflect.TypeFor[replay.Record](), []reference.Table{runFields, replayFields}},
		{"retest", reflect.TypeFor[retestRecord](), []reference.Table{retestFields}},
	}
}

// schema returns the JSON Schema of one object. It allows further fields, because later releases add them.
func (o jsonOutput) schema() (*jsonschema.Schema, error) {
	schema, err := jsonschema.ForType(o.record, nil)
	if err != nil {
		return nil, fmt.Errorf("cannot describe the JSON of %s: %w", o.command, err)
	}
	schema.Schema, schema.Title = "https://json-schema.org/draft/2020-12/schema", "raftsim "+o.command+" --json"
	allowFurtherFields(schema)
	for _, table := range o.tables {
		for _, row := range table.Rows {
			for _, name := range reference.Terms(row) {
				if property := schema.Properties[name]; property != nil {
					property.Description = row[1]
				}
			}
		}
	}
	return schema, nil
}

func allowFurtherFields(s *jsonschema.Schema) {
	if s == nil || s.Properties == nil && s.Items == nil {
		return
	}
	s.AdditionalProperties = nil
	allowFurtherFields(s.Items)
	for _, property := range s.Properties {
		allowFurtherFields(property)
	}
}

func fieldTable(name, title string, rows [][]string) reference.Table {
	return reference.Table{Name: name, Title: title, Header: []string{"field", "meaning"}, Rows: rows}
}

var runFields = fieldTable("json-run", "The JSON of a run, from run, fuzz and replay.", [][]string{
	{"scenario, seed, fingerprint", "Identify the run."},
	{"subject, arch, services", "The Raft under test, its architecture, and the names of n1, n2 and so on."},
	{"variant", "The declared name of the Raft under test and its departures from the paper, if it has any."},
	{"counters", "The name and value of each counter that the variant declares."},
	{"verdict", "pass, violation, inconclusive, error or stopped."},
	{"property, code, detail", "The failed check, its code and the message."},
	{"fields", "The message's data, such as node, term and index. An unmet expectation has file, line and expected."},
	{"availability", "For a written scenario: time_ns and down_ns of each service, the longest_wait, any lag, " +
		"and the counts of leaders and requests."},
	{"site", "The location of a panic."},
	{"known", "True if --known accepts every failure."},
	{"failures", "All failures, if there are several. Each also has id, event, at_s and after."},
	{"situations, faults", "What a failure may depend on, for retest."},
	{"deviations", "The warnings about your Raft, the first of each code, with the fields of failures."},
	{"path", "The scenario as the replay command names it."},
	{"scenario_text", "The text of a scenario file with a violation, for retest."},
	{"replay", "The command that replays the run."},
	{"assessment", "In the last record of a command that tests rules: lines, the outcome of each case, rule and " +
		"stage. A gap is partly, not provoked, not checkable, not tested or not run. " +
		"A default run adds not_tested and functions, which say what it left out, and counts the rules."},
	{"rules", "The rules that this run tested or broke: name, outcome, situations, missing, detail and remedy. " +
		"An outcome is never known or not run."},
	{"interruption", "The activity, backlog, step and fault of an interrupted run, and whether it was tested. " +
		"A run without a fault lists the steps."},
	{"checked, not_checked", "The checks that were made and skipped, if any was skipped."},
	{"not_exercised, exemptions, warnings", "Faults and settings without effect, weakened checks, and suspicious events."},
	{"gaps", "The obligations that the run has not shown: kind, name, line, state, required, reason and remedy."},
	{"all_gaps", "In the last record of run, unless a check failed: the gaps of all runs together. " +
		"hidden_by names a rule of hidden-gaps."},
	{"unmet", "In the last record: the gaps that some run had to close, which make the command inconclusive."},
	{"unreached", "In the last record: each sometimes state that no seed reached, which fails the command."},
	{"readings", "For each limit on a leader, a count or a measurement: the goal, its figure, and whether it was missed."},
	{"goals", "In the last record: each limit with a share of the seeds, its counts, and its outcome, which is met, " +
		"missed or undecided."},
	{"assertions", "The tallies of assertions and workload commands."},
	{"virtual_s, wall_s, events, commits, elections, term, ops, ops_unknown", "The size of the run."},
	{"first_leader_s, leaderless_s, failover_s, downtime_s, split_votes, unrecovered", "Outages, as in sweep."},
	{"latency_p50_s, latency_p99_s, latency_max_s, abandoned", "The clients' latency, and requests that they gave up."},
})

var replayFields = fieldTable("json-replay", "The fields that replay adds.", [][]string{
	{"explanation", "The summary, steps and sections of the text, and the cause: its name, rule and evidence " +
		"(event IDs), the accused node, and its trigger, action and earlier damage."},
	{"where", "For a native program: the steps and their source lines (all with --source), or why they are missing."},
	{"log", "With --log: at_s, node (0 for the scenario) and text of each line."},
	{"trace", "With --trace: event, at_s, cause, node, from and text of each event."},
	{"state", "With --at or --event: the nodes, with the state that the subject shows."},
	{"odds", "With --odds: reruns, points, certain_event, and the event with the largest rise and its description."},
	{"recorded", "If a saved seed has lost its failure: that failure and seed, the number of seeds searched, " +
		"and whether this run has reproduced it."},
})

var retestFields = fieldTable("json-retest", "The JSON of retest, for each failure.", [][]string{
	{"failure, outcome, reason", "The check and code; gone, still fails or inconclusive; and why it is inconclusive."},
	{"before, assumed_one_in", "The old build's failed runs and all its runs; the assumed rate, if those are too few."},
	{"variant", "The declared name of the Raft under test and its departures from the paper, if it has any."},
	{"build", "The build that failed, if it is known."},
	{"needed, runs, provoked", "The runs that would show a fix, those made, and the passes in which the situation arose."},
	{"known, not_exercised, all_gaps", "The runs with a known failure; the steps without effect; the gaps, as for run."},
	{"warnings", "The warnings for a scenario's own seeds."},
	{"detail, replay", "The run that failed, if any."},
	{"next, kept", "The command to run after an inconclusive answer; the files that --keep has written."},
	{"caveats, scenarios", "What the passes did not test; each scenario's outcome, if there are several."},
})
