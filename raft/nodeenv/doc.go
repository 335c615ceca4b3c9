// Package nodeenv defines the interface between a node and its environment. A node implements [Process], starts with
// [Options], and does all its I/O through an [Env], which the simulator and the real server provide.
//
// Package [raftsim/raft/replica], the built-in node, has an alias for each of these names.
package nodeenv
