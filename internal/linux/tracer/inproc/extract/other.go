//go:build !(linux && amd64)

package main

// main does nothing, because the code can only be extracted on the platform on which it runs.
func main() {}
