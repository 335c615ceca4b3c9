//go:build !unix

package worker

import "os"

// takeStdout reserves stdout for replies, and points os.Stdout at stderr.
func takeStdout() (*os.File, error) {
	out := os.Stdout
	os.Stdout = os.Stderr
	return out, nil
}
