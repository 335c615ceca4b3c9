package mutation

import "context"

// Without is the result of a trial with the catching check disabled.
type Without struct {
	// Property is the disabled check.
	Property string `json:"property"`
	// Next is the check that caught the mutant instead, or "" if it survived.
	Next string `json:"next"`
	// Seeds is the number of seeds tried.
	Seeds uint64 `json:"seeds"`
}

// A hunt without the check has at least leastWithout seeds, and more than the longest hunt with it had, by this factor. That many
// show nothing where only that check can, and a hunt of a thousand would take hours to say the same.
const (
	leastWithout  = 20
	factorWithout = 2
)

// without hunts once more, from the first seed on, without the property of most hunts.
func (h *Hunter) without(ctx context.Context, raftsim string, m *Mutant, s *Score) (*Without, error) {
	q := quarry{first: 1, without: s.Property, worlds: h.Worlds}
	q.most = min(max(leastWithout, factorWithout*s.SeedsMax), h.seeds())
	if s.drawn {
		q.worlds, q.most = h.Drawn, min(max(leastWithout, factorWithout*s.SeedsMax), h.DrawnSeeds)
	}
	c, err := h.once(ctx, raftsim, m, q)
	return &Without{Property: s.Property, Next: c.Property, Seeds: c.Seeds}, err
}
