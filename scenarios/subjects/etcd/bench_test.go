package etcd

import (
	"testing"

	"raftsim/internal/util/collector"
	"raftsim/scenarios"
)

// BenchmarkRun runs in this process, so that it can be profiled.
func BenchmarkRun(b *testing.B) {
	defer collector.Seldom()()
	for _, name := range []string{"leader-failure", "fuzz"} {
		f, err := scenarios.Load(name)
		if err != nil {
			b.Fatal(err)
		}
		for _, under := range safeSubjects {
			b.Run(name+"/"+under.Name, func(b *testing.B) {
				b.ReportAllocs()
				for seed := uint64(1); b.Loop(); seed++ {
					if r := f.Run(seed, scenarios.Options{Subject: under}); r.Verdict == scenarios.Error {
						b.Fatal(r.Line())
					}
				}
			})
		}
	}
}
