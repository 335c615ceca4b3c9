package failure

import "fmt"

// RuleOneBootstrap is broken by a node that bootstraps a cluster and also joins another.
const RuleOneBootstrap = "only one node bootstraps a cluster, and the others join it with empty logs; " +
	"Raft takes the entries of two clusters for the same if they have the same index and term"

// OwnCluster returns a clause about [Fields].Joiner.
func (f *Fields) OwnCluster() string {
	return fmt.Sprintf("%v was meant to join, but has led a cluster of its own (%s)", f.Joiner, f.JoinerSign)
}
