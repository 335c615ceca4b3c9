package main_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cputime"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// BenchmarkAudit measures how much CPU time the audit adds to the five cases. An iteration is one seed of each case,
// with and without the audit.
func BenchmarkAudit(b *testing.B) {
	under, err := server.Open(buildServer(b))
	require.NoError(b, err)
	cost := func(s *script.Scenario, seed uint64) time.Duration {
		f, err := scenarios.Parse(s.Name, script.Format(s))
		require.NoError(b, err)
		before := cpuTime()
		r := f.Run(seed, scenarios.Options{Subject: under})
		require.Equal(b, scenarios.Pass, r.Verdict, r.Line())
		return cpuTime() - before
	}
	cost(cases.All()[0].Scenario(under, 1, generate.Selection{}), 1) // the first run pays for the caches
	var audited, plain time.Duration
	for seed := uint64(1); b.Loop(); seed++ {
		for _, c := range cases.All() {
			s := c.Scenario(under, seed, generate.Selection{})
			audited += cost(s, seed)
			s.Expect = slices.DeleteFunc(s.Expect, func(e script.Expectation) bool {
				_, audit := e.Want.(script.Audit)
				return audit
			})
			plain += cost(s, seed)
		}
	}
	b.ReportMetric(plain.Seconds()/float64(b.N), "cpu-s/cases")
	b.ReportMetric(100*(audited-plain).Seconds()/plain.Seconds(), "%-added")
}

// cpuTime returns the CPU time of this process and of its children that have ended.
var cpuTime = cputime.Total
