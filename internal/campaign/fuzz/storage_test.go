package fuzz

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
)

func TestOneCodeWithSeveralCausesIsSeveralBugs(t *testing.T) {
	var r Report
	add := func(code string, class failure.StorageClass, losses verdict.LossTest) {
		r.Add(&Failure{
			Verdict: "violation", Property: "durable-promises", Code: code, Losses: losses, LostFiles: []string{"/log"},
			Fields: failure.Fields{Storage: failure.Storage{Class: class}},
		})
	}
	add("entry-forgotten", failure.AfterFileError, "")
	add("entry-forgotten", failure.AfterTornWrite, "")
	add("entry-forgotten", failure.NotRecovered, "")
	add("entry-forgotten", failure.UnsyncedName, verdict.LossesNeeded)
	add("term-forgotten", failure.UnsyncedData, verdict.LossesNeeded)
	add("term-forgotten", failure.UnsyncedName, verdict.LossesIrrelevant)
	counts := map[failure.StorageClass]uint64{}
	for _, b := range r.Bugs() {
		counts[b.Groups[0].storageBug()] = b.Count
	}
	require.Equal(t, map[failure.StorageClass]uint64{
		failure.AfterFileError: 1, failure.AfterTornWrite: 1, failure.NotRecovered: 2, "": 2,
	}, counts)
}
