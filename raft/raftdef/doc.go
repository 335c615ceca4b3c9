// Package raftdef defines the vocabulary that the testbed shares with every Raft under test: IDs, entries, messages,
// configurations and a node's status. It contains no consensus logic, so an edit of the built-in Raft does not
// recompile the packages that import it.
//
// Package [raftsim/raft] has an alias for each of these names.
package raftdef
