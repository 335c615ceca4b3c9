package subject_test

import (
	"fmt"
	"log"

	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// Stepped wraps a core in a complete node, with a disk, a key-value store and clients.
func ExampleStepped() {
	underTest := subject.Stepped[*small.Message]{Name: "small", New: small.New, Batches: true}.Subject()

	file, err := scenarios.Load("leader-failure")
	if err != nil {
		log.Fatal(err)
	}
	result := file.Run(1, scenarios.Options{Subject: underTest})
	fmt.Println(result.Verdict)
	// Output: pass
}
