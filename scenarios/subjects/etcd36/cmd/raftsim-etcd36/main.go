// Command raftsim-etcd36 is raftsim with go.etcd.io/raft v3.6 under test.
package main

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subjects/etcd36"
)

func main() { cli.Main(etcd36.Sync) }
