// Command raftsim-etcd-blocking tests go.etcd.io/raft with a host that blocks while it writes.
package main

import (
	"raftsim/scenarios/command"
	"raftsim/scenarios/subjects/etcd"
)

func main() { command.Main(etcd.Blocking) }
