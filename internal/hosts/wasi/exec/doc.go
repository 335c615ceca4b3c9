// Package exec runs a WASI program in virtual time, with the host's files and a seeded clock and random source.
package exec
