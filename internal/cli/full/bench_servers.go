//go:build !mutated

package full

import (
	"context"
	"fmt"

	"raftsim/internal/campaign/serverbench"
)

func serverBenchmarks() (all []benchmark) {
	const heading = "server\tCPU s/run\tvirtual s/CPU s\tin guests\tevents/run"
	for _, w := range serverbench.Workloads() {
		all = append(all, benchmark{
			name: w.Name, about: w.About, heading: heading, missing: w.Missing,
			run: func(ctx context.Context) (any, string, error) {
				f, err := w.Run(ctx)
				row := fmt.Sprintf("%.2f\t%.0f\t%.0f%%\t%.0f",
					f.CPUSPerRun, f.VirtualSPerCPUS, f.GuestPercent, f.EventsPerRun)
				return f, row, err
			},
		})
	}
	return all
}
