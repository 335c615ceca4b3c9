// Package kv is the state machine of the built-in Raft and of Go cores: a key-value [Store] with client sessions, the
// encoding of its requests, and its snapshots.
package kv
