// Package etcd is the built-in workload for etcd's v3 API. Each member's host runs a client inside the simulation's
// event loop. The clients share what they have learned, and record one history for package check.
//
// docs/reference/etcd-api.md lists the activities, and `raftsim docs api` the guarantees.
package etcd

import "raftsim/internal/model/capability"

// activity is a part of the workload that a scenario selects under clients.api.
type activity string

const (
	transactions    activity = "transactions"
	pastReads       activity = "past-reads"
	bursts          activity = "bursts"
	watches         activity = "watches"
	pastWatches     activity = "past-watches"
	futureWatches   activity = "future-watches"
	slowWatches     activity = "slow-watches"
	progress        activity = "progress"
	leases          activity = "leases"
	keepAlives      activity = "keep-alives"
	compaction      activity = "compaction"
	eagerCompaction activity = "eager-compaction"
	defragmentation activity = "defragmentation"
	backlog         activity = "backlog"
)

// Activities describes the workload to the engine. The defaults are everyday use by a careful application. Costly
// activities get a smaller share of the generated scenarios.
func Activities() []capability.Activity {
	return []capability.Activity{
		{Name: string(transactions), Percent: 70, Default: true},
		{Name: string(pastReads), Percent: 35},
		{Name: string(bursts), Percent: 30},
		{Name: string(watches), Percent: 50, Default: true},
		{Name: string(pastWatches), Percent: 45},
		{Name: string(futureWatches), Percent: 35},
		{Name: string(slowWatches), Percent: 20},
		{Name: string(progress), Percent: 30},
		{Name: string(leases), Percent: 40, Default: true},
		{Name: string(keepAlives), Percent: 45},
		{Name: string(compaction), Percent: 25, Default: true},
		{Name: string(eagerCompaction), Percent: 45},
		{Name: string(defragmentation), Percent: 20},
		{Name: string(backlog), Percent: 15, NeedsLag: true},
	}
}
