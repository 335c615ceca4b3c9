// Apicheck compares the Go API of a module with that of an earlier release:
//
//	apicheck [-closed] RELEASE_DIR CURRENT_DIR
//
// It prints every change that could break a program written against the release, and then exits with code 1. With
// -closed, a new public package is an error too, and so is an internal type that only the current API exposes.
//
// It matches types by their use and not by their package, so a type may move behind an alias. apidiff reports such a
// move in every signature that mentions the type, and does not look inside the internal types that a program can reach.
package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	closed := flag.Bool("closed", false, "reject new public packages and newly exposed internal types")
	flag.Parse()
	if flag.NArg() != 2 {
		fmt.Fprintln(os.Stderr, "usage: apicheck [-closed] RELEASE_DIR CURRENT_DIR")
		os.Exit(2)
	}
	var modules [2]*module
	for i := range modules {
		var err error
		if modules[i], err = load(flag.Arg(i)); err != nil {
			fmt.Fprintln(os.Stderr, "apicheck:", err)
			os.Exit(2)
		}
	}
	c := compare(modules[0], modules[1], *closed)
	for _, problem := range c.problems {
		fmt.Println(problem)
	}
	fmt.Printf("%s: %d commands, %d packages, %d names, fields and methods; %d problems\n",
		modules[0].path, len(modules[0].commands), len(modules[0].public), c.checked, len(c.problems))
	if len(c.problems) > 0 {
		os.Exit(1)
	}
}
