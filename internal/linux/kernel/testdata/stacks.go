// Stacks reaches lines and file operations through calls of several kinds. A comment names each line for the test.
package main

import "os"

var vote int

func inlined(v int) {
	vote = v // step inlined
}

func inlinedToo(v int) {
	inlined(v) // step middle
}

//go:noinline
func frameless(v int) {
	vote += v // step frameless
}

//go:noinline
func save(path string) {
	if os.WriteFile(path+".tmp", []byte("x"), 0o600) != nil { // step write
		os.Exit(1)
	}
	if os.Rename(path+".tmp", path) != nil { // step rename
		os.Exit(1)
	}
}

func main() {
	inlinedToo(len(os.Args)) // step first
	frameless(2)             // step second
	save(os.Args[1])         // step third
}
