// Package guess finds the requests that a server file does not describe: a write, further operations, and member
// commands. It keeps a guess only if a trial shows the right effect. It tests the declared operations in the same way.
package guess

import "raftsim/internal/hosts/serverclient"

// outcome is the result of trying a guessed request.
type outcome uint8

const (
	// refused: the server has answered with an error, which costs nothing.
	refused outcome = iota
	// noRoute: the method or URL is missing or of no use, so the route's other guesses fail too.
	noRoute
	// wrongEffect: the request has succeeded, but has failed its test. That costs several heartbeats.
	wrongEffect
	// unanswered: the request has got no response. A handler may panic, or wait, on a request that it does not expect.
	unanswered
	// hopeless: the port speaks another protocol, or the cluster has stopped working.
	hopeless
	// confirmed: the request has passed its test.
	confirmed
)

// disproved returns the outcome of a request that has not passed its test.
func disproved(reply serverclient.Reply) outcome {
	switch {
	case reply.Err == nil:
		return wrongEffect
	case reply.Raw == nil:
		return unanswered
	case isNoSuchRoute(reply.Raw.Status):
		return noRoute
	}
	return refused
}

// guessBudget bounds the guesses of one search that have the wrong effect. An unanswered one counts silenceCost times.
const guessBudget, silenceCost = 24, 6

// tryGuesses tries the guesses of each route in order, and reports whether one was confirmed.
func tryGuesses[Guess any](routes [][]Guess, try func(Guess) outcome) bool {
	spent := 0
	for _, route := range routes {
		for _, guess := range route {
			result := try(guess)
			switch result {
			case confirmed, hopeless:
				return result == confirmed
			case wrongEffect:
				spent++
			case unanswered:
				spent += silenceCost
			}
			if spent >= guessBudget {
				return false
			}
			if result == noRoute {
				break
			}
		}
	}
	return false
}
