package mutation

import "slices"

// Score summarizes all trials of one mutant. `raftsim mutants --json` prints it, so fields are never removed.
type Score struct {
	Mutant string `json:"mutant"`
	// Caught reports whether every trial found a violation.
	Caught bool `json:"caught"`
	// Property is the property violated in the most trials, with ties broken by name, or "".
	Property string `json:"property"`
	Hunts    int    `json:"hunts"`
	// The Seeds fields describe the number of seeds that successful trials needed, or are 0. The median of an even
	// count is the lower middle value.
	SeedsMedian uint64 `json:"seeds_median"`
	SeedsMin    uint64 `json:"seeds_min"`
	SeedsMax    uint64 `json:"seeds_max"`

	// Expected is the property named in the mutant file. Missed counts the trials that found nothing.
	Expected string `json:"expected"`
	Missed   int    `json:"missed"`
	// RunsMedian is the median number of runs that successful trials needed.
	RunsMedian uint64 `json:"runs_median"`
	// Properties counts the trials by violated property.
	Properties map[string]int `json:"properties"`
	// Replay is the command that replays the first violation of Property.
	Replay string `json:"replay"`
	// Without is the result with Property disabled, and Shrunk the minimized first failure. Each is nil unless
	// requested.
	Without *Without `json:"without,omitempty"`
	Shrunk  *Shrunk  `json:"shrunk,omitempty"`
	// Errors counts the runs that ended in an internal error.
	Errors uint64 `json:"errors,omitempty"`
	// Alarms holds the replay commands of runs that also fail without the mutant.
	Alarms []string `json:"alarms,omitempty"`
	// drawn says that the first violation of Property was seen in a world that was drawn.
	drawn bool
}

// Sum aggregates trials into a Score, leaving the fields that describe the mutant empty.
func Sum(catches []Catch) Score {
	var seeds, runs []uint64
	s := Score{Hunts: len(catches), Properties: map[string]int{}}
	for k := range catches {
		c := &catches[k]
		s.Errors += c.Errors
		s.Alarms = append(s.Alarms, c.Alarms...)
		if !c.Caught {
			s.Missed++
			continue
		}
		seeds, runs = append(seeds, c.Seeds), append(runs, c.Runs)
		s.Properties[c.Property]++
	}
	s.Caught = s.Hunts > 0 && s.Missed == 0
	if len(seeds) == 0 {
		return s
	}
	for property, n := range s.Properties {
		if best := s.Properties[s.Property]; n > best || n == best && (s.Property == "" || property < s.Property) {
			s.Property = property
		}
	}
	first := firstOf(catches, s.Property)
	s.Replay, s.drawn = first.Replay, first.Drawn
	slices.Sort(seeds)
	slices.Sort(runs)
	s.SeedsMin, s.SeedsMax = seeds[0], seeds[len(seeds)-1]
	s.SeedsMedian, s.RunsMedian = seeds[(len(seeds)-1)/2], runs[(len(runs)-1)/2]
	return s
}

// firstOf is the first catch by a property, nil when there is none.
func firstOf(catches []Catch, property string) *Catch {
	for k := range catches {
		if catches[k].Caught && catches[k].Property == property {
			return &catches[k]
		}
	}
	return nil
}
