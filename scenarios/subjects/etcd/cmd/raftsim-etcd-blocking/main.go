// Command raftsim-etcd-blocking tests go.etcd.io/raft with a host that blocks while it writes.
package main

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subjects/etcd"
)

func main() { cli.Main(etcd.Blocking) }
