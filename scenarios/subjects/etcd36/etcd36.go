// Package etcd36 is the adapter of package etcd, built against go.etcd.io/raft v3.6. Its sources are symbolic links, so
// on Windows it needs a clone with core.symlinks=true.
package etcd36

import "raftsim/scenarios/subjects/etcd36/internal/etcd"

// The subjects are those of package etcd.
var (
	Sync     = etcd.Sync
	Blocking = etcd.Blocking
	Async    = etcd.Async
	Early    = etcd.Early
)
