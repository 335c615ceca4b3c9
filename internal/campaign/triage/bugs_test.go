package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/scenarios"
)

func TestOneCodeWithSeveralCausesIsSeveralBugs(t *testing.T) {
	var all []*Finding
	add := func(code string, class failure.StorageClass, losses verdict.LossTest) {
		cause := Cause{Verdict: scenarios.Violation, Check: "durable-promises", Code: code, Storage: class}
		all = append(all, new(NewFinding(cause, 0, 1, losses, []string{"/log"})))
	}
	add("entry-forgotten", failure.AfterFileError, "")
	add("entry-forgotten", failure.AfterTornWrite, "")
	add("entry-forgotten", failure.NotRecovered, "")
	add("entry-forgotten", failure.UnsyncedName, verdict.LossesNeeded)
	add("term-forgotten", failure.UnsyncedData, verdict.LossesNeeded)
	add("term-forgotten", failure.UnsyncedName, verdict.LossesIrrelevant)
	counts := map[failure.StorageClass]uint64{}
	for _, b := range Bugs(all) {
		counts[b.Findings[0].storageBug()] = b.Runs
	}
	require.Equal(t, map[failure.StorageClass]uint64{
		failure.AfterFileError: 1, failure.AfterTornWrite: 1, failure.NotRecovered: 2, "": 2,
	}, counts)
}

func TestKeptConflictIsOneBugWithAndWithoutARestart(t *testing.T) {
	for class, want := range map[failure.StorageClass]int{failure.KeptConflict: 1, "": 2} {
		var all []*Finding
		for _, code := range []string{"entry-forgotten", "entry-deleted"} {
			cause := Cause{Verdict: scenarios.Violation, Check: "durable-promises", Code: code, Storage: class}
			all = append(all, &Finding{Cause: cause})
		}
		require.Len(t, Bugs(all), want)
	}
}

func TestDifferentFailuresToStartAreDifferentBugs(t *testing.T) {
	finding := func(check, code, reason, file string) *Finding {
		cause := Cause{Verdict: scenarios.Violation, Check: check, Code: code, Reason: reason}
		return new(NewFinding(cause, 0, 1, verdict.LossesNeeded, []string{file}))
	}
	torn := finding("no-panic", "halt", "bad checksum", "/log")
	gap := finding("no-panic", "halt", "log not found", "/log")
	empty := finding("no-panic", "halt", "empty snapshot", "/snapshot")
	unsynced := finding("durable-promises", "entry-forgotten", "", "/log")
	require.Len(t, Bugs([]*Finding{torn, gap, empty}), 3)
	require.Len(t, Bugs([]*Finding{torn, finding("no-panic", "boot-refused", "bad checksum", "/log")}), 1)
	require.Len(t, Bugs([]*Finding{unsynced, torn}), 1, "a missing sync explains its own file")
	require.Len(t, Bugs([]*Finding{unsynced, torn, empty}), 2)
}
