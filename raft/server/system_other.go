//go:build !unix

package server

import (
	"fmt"
	"runtime"
)

// checkSystem says why this system cannot run a node.
func checkSystem() error {
	return fmt.Errorf("a node cannot run on %s, which cannot sync directories: use Linux, WSL or a container; "+
		"the client commands work here", runtime.GOOS)
}
