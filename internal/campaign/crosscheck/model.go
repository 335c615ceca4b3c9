package crosscheck

import (
	"hash/maphash"
	"math"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/raft/kv"
)

// Operations converts operations for [Model]. An operation with an unknown outcome never returns.
func Operations(ops []checker.Operation) []porcupine.Operation {
	out := make([]porcupine.Operation, len(ops))
	for i := range ops {
		o := &ops[i]
		out[i] = porcupine.Operation{ClientId: i, Input: o, Call: int64(o.Call), Return: int64(o.Return)}
		if o.Unknown {
			out[i].Return = math.MaxInt64
		}
	}
	return out
}

// Model is a map of registers, partitioned by key. It shares no code with the checker, so that it shares no bugs.
func Model(initial string) porcupine.Model {
	seed := maphash.MakeSeed()
	return porcupine.Model{
		Partition: func(ops []porcupine.Operation) [][]porcupine.Operation {
			places := map[string]int{}
			var keys [][]porcupine.Operation
			for _, o := range ops {
				key := o.Input.(*checker.Operation).Key
				p, ok := places[key]
				if !ok {
					p = len(keys)
					places[key] = p
					keys = append(keys, nil)
				}
				keys[p] = append(keys[p], o)
			}
			return keys
		},
		Init: func() any { return initial },
		Step: func(state, input, _ any) (bool, any) {
			value, o := state.(string), input.(*checker.Operation)
			switch o.Op {
			case kv.Get:
				return o.Unknown || o.Result.Value == value, state
			case kv.Put:
				return true, o.Value
			case kv.Append:
				return true, value + o.Value
			case kv.Delete:
				return true, ""
			}
			holds := value == o.Expect
			if !o.Unknown && (o.Result.Swapped != holds || !o.Untold && o.Result.Value != value) {
				return false, state
			}
			if holds {
				return true, o.Value
			}
			return true, state
		},
		Hash: func(state any) uint64 { return maphash.String(seed, state.(string)) },
	}
}
