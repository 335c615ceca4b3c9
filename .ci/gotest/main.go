// Gotest runs go test, and keeps track of skipped tests across several runs:
//
//	gotest run DIR [go test arguments]    runs tests, prints what go test would, and records the results in DIR
//	gotest skips DIR                      fails if a test was skipped, passed in no other run, and is not in allowed.go
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) >= 2 && args[0] == "run":
		err = run(args[1], args[2:])
	case len(args) == 2 && args[0] == "skips":
		err = skips(args[1])
	default:
		err = errors.New("usage: gotest run DIR [go test arguments], or gotest skips DIR")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "gotest:", err)
		os.Exit(1)
	}
}

func run(dir string, args []string) error {
	cmd := exec.Command("go", append([]string{"test", "-json"}, args...)...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	results, readErr := readEvents(events, os.Stdout)
	testErr := cmd.Wait()
	if testErr == nil && len(results) == 0 {
		testErr = errors.New("no test ran; check the packages and the -run pattern")
	}
	return errors.Join(readErr, testErr, save(dir, results))
}

func save(dir string, results []result) error {
	f, err := os.CreateTemp(dir, "*.json")
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(f).Encode(results), f.Close())
}

func skips(dir string) error {
	files, err := filepath.Glob(filepath.Join(dir, "*.json"))
	if err != nil {
		return err
	}
	var all []result
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		var results []result
		if err := json.Unmarshal(text, &results); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		all = append(all, results...)
	}
	return checkSkips(all, allowed(os.Geteuid() == 0), os.Stdout)
}
