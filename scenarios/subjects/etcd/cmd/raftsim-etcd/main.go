// Command raftsim-etcd is raftsim with go.etcd.io/raft under test.
package main

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subjects/etcd"
)

func main() { cli.Main(etcd.Sync) }
