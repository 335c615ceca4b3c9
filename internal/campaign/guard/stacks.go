package guard

import (
	"runtime"
	"strings"
)

// goroutineID returns the number in the header of a stack trace.
func goroutineID(stack string) string {
	id, _, _ := strings.Cut(strings.TrimPrefix(stack, "goroutine "), " ")
	return id
}

// runnable reports whether the goroutine of a stack trace needs a CPU, as opposed to being blocked.
func runnable(stack string) bool {
	header, _, _ := strings.Cut(stack, "\n")
	return strings.Contains(header, "[run") || strings.Contains(header, "[GC")
}

// stackOfRun returns the stack of a run's goroutine, or of the descendant that is calling a state machine for it.
func stackOfRun(id string) (found string) {
	buffer := make([]byte, 16<<20)
	stacks := strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n")
	parents := map[string]string{}
	for _, stack := range stacks {
		_, creator, _ := strings.Cut(stack, " in goroutine ")
		parents[goroutineID(stack)], _, _ = strings.Cut(creator, "\n")
	}
	for _, stack := range stacks {
		ancestor := goroutineID(stack)
		for ancestor != id && ancestor != "" {
			ancestor = parents[ancestor]
		}
		if ancestor == id && strings.Contains(stack, "statemachine/calls.go") {
			return stack
		}
		if goroutineID(stack) == id {
			found = stack
		}
	}
	return found
}
