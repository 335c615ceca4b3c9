package checker_test

import (
	"fmt"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
)

// Check the history of a counter, whose only operation adds its input and returns the sum.
func ExampleLinearizableModel() {
	counter := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, output any) (ok bool, next any) {
			sum := state.(int) + input.(int)
			return output == sum, sum
		},
	}
	history := []checker.ModelOperation{
		{Client: 1, Input: 1, Output: 3, Call: 0, Return: 30},
		{Client: 2, Input: 2, Output: 2, Call: 10, Return: 20},
	}
	fmt.Println(checker.LinearizableModel(counter, history, 0).Verdict)

	history[0].Return = 5 // now client 1 has seen an addition that had not started
	fmt.Println(checker.LinearizableModel(counter, history, 0).Verdict)
	// Output:
	// linearizable
	// not linearizable
}
