package main

import "raftsim/.ci/typecheck"

// check returns an error unless the commands type-check for a system.
func check(goos, goarch string) error {
	var packages []string
	for _, command := range commands {
		packages = append(packages, "./cmd/"+command)
	}
	_, err := typecheck.Config{GOOS: goos, GOARCH: goarch, Bodies: true}.Load(packages...)
	return err
}
