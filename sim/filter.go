package sim

import "slices"

// filter is the state of a link that has cuts or holds. Keeping it per link makes the cost of a message independent of
// the faults on other links.
type filter struct {
	cuts []*cut
	// kept lists the held messages in order of arrival.
	kept []queued
}

// severs reports whether a cut drops every message.
func (c *cut) severs() bool { return !c.hold && c.names == "" }

// attach applies a partition, cut or hold to a link.
func (l *link) attach(c *cut) {
	if c.severs() {
		l.severed++
	}
	if c.groups != nil {
		return
	}
	if l.filter == nil {
		l.filter = &filter{}
	}
	l.filter.cuts = append(l.filter.cuts, c)
}

// detach undoes attach, and releases the messages that no other hold applies to.
func (w *World) detach(l *link, c *cut) {
	if c.severs() {
		l.severed--
	}
	if c.groups != nil {
		return
	}
	l.filter.cuts = without(l.filter.cuts, c)
	if c.hold {
		w.release(l.filter)
	}
	if len(l.filter.cuts) == 0 {
		l.filter = nil
	}
}

func without(cuts []*cut, c *cut) []*cut {
	return slices.DeleteFunc(cuts, func(other *cut) bool { return other == c })
}

// matches reports whether one of a link's holds, or else of its cuts, applies to a message. It marks all that do.
func (w *World) matches(f *filter, m Message, hold bool) (found bool) {
	for _, c := range f.cuts {
		if c.hold == hold && (c.names == "" || w.named(m, c.names)) && (c.match == nil || c.match(m)) {
			w.hit(c)
			found = true
		}
	}
	return found
}
