package commands

import "raftsim/scenarios"

// explain tells what led to the violation of a run, if there was one.
func explain(s Streams, r *scenarios.Replay) {
	x := r.Explain()
	if len(x.Lines) == 0 {
		return
	}
	s.Printf("%s\n", x.Summary)
	if x.Rule != "" {
		s.Printf("  %s\n", x.Rule)
	}
	s.Printf("what led to it:\n")
	for _, line := range x.Lines {
		s.Printf("%s  #%-6d %s\n", clock(line.At), line.Event, line.Text)
	}
	s.Printf("%s left out; --trace prints every one, --step goes through them, --open shows the run in the browser\n", left(x.LeftOut))
}

func left(n uint64) string {
	if n == 1 {
		return "1 other event is"
	}
	return Count(n, "other event") + " are"
}
