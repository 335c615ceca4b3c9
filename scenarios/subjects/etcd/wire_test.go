package etcd

import (
	"flag"
	"testing"

	"raftsim/internal/selftest/wiretrial"
	"raftsim/scenarios/subject"
)

var (
	wireRuns = flag.Int("wire-runs", 25, "runs per subject in TestNoFalseAlarmOnTheWire")
	wireFrom = flag.Uint64("wire-from", 1, "the first seed in TestNoFalseAlarmOnTheWire")
)

func TestNoFalseAlarmOnTheWire(t *testing.T) {
	for _, under := range []*subject.Subject{Sync, Blocking, Async} {
		t.Run(under.Name, func(t *testing.T) {
			summary, err := wiretrial.Trial{Subject: under}.Campaign(*wireFrom, *wireRuns, 20)
			t.Log(summary)
			if err != nil {
				t.Fatal(err)
			}
			if len(summary.Violations) > 0 || summary.Messages == 0 {
				t.Error("want messages and no violation")
			}
		})
	}
}
