//go:build !unix

package child

import "os/exec"

// These systems have no process groups, so a program that a child's set-up starts outlives it.

func isolate(*exec.Cmd) {}

func killGroup(int) {}
