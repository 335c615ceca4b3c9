package shrink

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// certify sees that the minimum is one, and that it fails the same each time.
func (s *shrinker) certify() (*Minimum, error) {
	m := &Minimum{}
	seeds, err := s.needed(m)
	if err != nil {
		return nil, err
	}
	s.seed = seeds[0]
	m.Seeds = ranges(seeds)
	const times = 3
	for k := range times {
		res, ok := s.fails(s.now, s.seed)
		if s.memo != nil && k == times-1 { // the others came from the memo
			q := about(askRepeat, s.now, s.seed)
			res = remembered(s, q, func() scenarios.Result { return s.now.Run(s.seed, s.o.Run) })
			s.count(q, res.Events)
		}
		if !ok || k > 0 && (res.Fingerprint != s.result.Fingerprint || res.Detail != s.result.Detail) {
			return nil, fmt.Errorf("the minimal scenario is not deterministic with seed %d; "+
				"investigate with raftsim run --check-determinism", s.seed)
		}
		s.result = res
	}
	if s.brief && !s.needsCauses(s.now, s.seed) { // the candidates were not tested for that
		s.causes = nil
	}
	if !s.spent() {
		m.Neighbour = s.neighbour(seeds)
	}
	m.Runs, m.Result = s.runs, s.result
	verdict.Relocate(&m.Result, func(string, int) (string, int) { return "", 0 }) // the candidate is in no file
	return m, nil
}

// needed sees that every entry is needed, drops those that are not, and returns the seeds for which that is so.
func (s *shrinker) needed(m *Minimum) ([]uint64, error) {
	seeds := []uint64{s.seed}
	if len(s.every) > 0 {
		seeds = seeds[:0]
		for seed := uint64(1); seed <= goodSeeds; seed++ {
			if _, ok := s.fails(s.now, seed); ok {
				seeds = append(seeds, seed)
			}
		}
	}
	m.Minimal, m.scene = true, false
	for i := len(s.now.Scenario.Timeline) - 1; i >= 0; i-- {
		if len(seeds) == 0 {
			return nil, fmt.Errorf("the run violates %s only intermittently; "+
				"investigate with raftsim run --check-determinism", s.want.property)
		}
		if s.expired() || s.spent() && len(s.now.Scenario.Timeline) > 2*mostEntries {
			m.Minimal = false
			break
		}
		c := s.changed()
		c.Timeline = slices.Delete(c.Timeline, i, i+1)
		f, err := s.parseCandidate(c, script.Format(c))
		if err != nil {
			continue // what is left is no scenario
		}
		needed := false
		for _, seed := range seeds {
			if _, ok := s.fails(f, seed); !ok {
				needed = true
				break
			}
		}
		switch {
		case needed:
		case !s.sound(f, seeds[0]):
			m.scene = true
		default:
			s.now, m.scene = f, false
			i = len(s.now.Scenario.Timeline)
		}
	}
	if len(s.every) > 0 && len(seeds) < goodSeeds {
		seeds = seeds[:1] // it does depend on the seed, so that one is as good as some
		s.every, s.seed = nil, seeds[0]
		return s.needed(m)
	}
	return seeds, nil
}

// ranges writes ascending seeds as a file does.
func ranges(seeds []uint64) script.Seeds {
	var all script.Seeds
	for _, seed := range seeds {
		if n := len(all); n > 0 && all[n-1].Last+1 == seed {
			all[n-1].Last = seed
		} else {
			all = append(all, script.SeedRange{First: seed, Last: seed})
		}
	}
	return all
}

// neighbour names an entry without which the run passes.
func (s *shrinker) neighbour(seeds []uint64) string {
	entries := s.now.Scenario.Timeline
	for i := len(entries) - 1; i >= 0; i-- {
		c := s.changed()
		c.Timeline = slices.Delete(c.Timeline, i, i+1)
		if s.allPass(c, seeds) {
			return fmt.Sprintf("It passes without %q.", script.FormatEntry(&entries[i]))
		}
	}
	return ""
}

// allPass says whether a changed scenario shows nothing wrong, with each of the seeds.
func (s *shrinker) allPass(c *script.Scenario, seeds []uint64) bool {
	f, err := s.parseCandidate(c, script.Format(c))
	if err != nil || s.spent() {
		return false
	}
	for _, seed := range seeds {
		if res, _ := s.fails(f, seed); !s.passes(&res) {
			return false
		}
	}
	return true
}

// write makes the file, and reads it again to see that it is one.
func (m *Minimum) write(now scenarios.File) error {
	sc := clone(now.Scenario)
	sc.Seeds = m.Seeds
	m.Scenario, m.entries = sc, len(sc.Timeline)
	m.text = append([]byte(m.head()), script.Format(sc)...)
	f, err := scenarios.Parse(shrunkPath, m.text)
	if err != nil {
		return fmt.Errorf("the minimal scenario cannot be written as a file: %w", err)
	}
	m.Scenario = f.Scenario
	return nil
}

// Format returns the scenario file, with a header comment on the failure and its origin. The result must not be
// modified.
func (m *Minimum) Format() []byte { return m.text }

// needsServer reports whether only a real server can carry out an entry.
func needsServer(e script.Entry) bool {
	await, _ := e.Action.(script.Await)
	return await.Event.Inside() || capability.Set{}.Action(e.Action).Open()
}

// head is the comment that the file begins with.
func (m *Minimum) head() string {
	from := fmt.Sprintf("Shrunk from %s with seed %d", m.from, m.seed)
	if m.mutant != "" {
		from += ", mutant " + m.mutant
	}
	sentences := []string{m.Result.Property + ": " + m.Result.Detail + ".", from + "."}
	if m.Seeds.Len() > 1 {
		sentences = append(sentences, "It fails with every seed that was tried.")
	} else {
		sentences = append(sentences, fmt.Sprintf("It fails with seed %v.", m.Seeds))
	}
	removal := "Removing any timeline entry avoids that"
	if m.guarded { // an entry that ends a fault stays, although the run also fails without it
		removal = "Removing any timeline entry makes a fault harsher, changes the cause, or avoids that"
	}
	switch {
	case !m.Minimal:
		sentences = append(sentences, "The search ran out of budget, so a smaller scenario may exist.")
	case m.entries == 0:
	case m.Seeds.Len() == 1:
		sentences = append(sentences, removal+", perhaps only by changing the timing.")
	case m.guarded:
		sentences = append(sentences, removal+".")
	default:
		sentences = append(sentences, "Every timeline entry is necessary for this failure.")
	}
	if labels := script.Activities(m.Scenario.Timeline); len(labels) > 0 {
		sentences = append(sentences, "Activities that remain: "+strings.Join(labels, ", ")+".")
	}
	sentences = append(sentences, m.cause...)
	sound := "The unmutated Raft passes it"
	if m.Scenario.Subject != "" {
		sound = "raftsim's own Raft passes it"
	}
	switch {
	case slices.ContainsFunc(m.Scenario.Timeline, needsServer): // the built-in Raft passes by skipping the entry
	case m.Result.Property == script.Assertion, m.Result.Property == script.Workload: // it runs no such program
	case m.scene:
		sentences = append(sentences, sound+"; some entries are needed only for that.")
	case m.Sound:
		sentences = append(sentences, sound+".")
	}
	if m.Neighbour != "" && !m.Minimal {
		sentences = append(sentences, m.Neighbour)
	}
	var b strings.Builder
	for _, one := range sentences {
		b.WriteString(comment(one))
	}
	if steps := m.Result.Fields.Steps; steps != "" {
		b.WriteString(comment("These steps, for suite.Steps, fail without Raft and the generator:"))
		b.WriteString("#   " + strings.ReplaceAll(steps, "\n", "\n#   ") + "\n")
	}
	return b.String() + formatSituations(m.Result)
}

// comment wraps a text into lines of a comment.
func comment(text string) string {
	const width = 100
	var b strings.Builder
	line := "#"
	for _, word := range strings.Fields(text) {
		if len(line)+1+len(word) > width && line != "#" {
			b.WriteString(line + "\n")
			line = "#"
		}
		line += " " + word
	}
	return b.String() + line + "\n"
}
