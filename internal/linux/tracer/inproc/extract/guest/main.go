//go:build linux && (amd64 || arm64)

// Guest is the program from which extract takes the machine code. It is never run.
package main

import "raftsim/internal/linux/tracer/inproc"

func main() { inproc.Schedule(nil) }
