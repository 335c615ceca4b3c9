package guard

import "runtime/debug"

// A job receives the ID of its goroutine.
type job func(goroutine string)

// idle holds the inputs of goroutines whose stacks have already grown to the size of a run.
var idle = make(chan chan job, 256)

// start executes a job in a new goroutine, or in an idle one if reuse is set.
func start(j job, reuse bool) {
	if reuse {
		select {
		case input := <-idle:
			input <- j
			return
		default:
		}
	}
	go func() {
		id, input := goroutineID(string(debug.Stack())), make(chan job, 1)
		j(id)
		for reuse {
			select {
			case idle <- input:
				(<-input)(id)
			default:
				return
			}
		}
	}()
}
