package serverclient

import (
	"regexp"
	"strconv"

	"raftsim/internal/hosts/serverfile"
)

// Learned is what trials have shown about a server's responses, beyond the keys of its client. It is cached as JSON.
type Learned struct {
	// Refusals look like the success of a request that changes a key, and ReadRefusals like the result of a read. They
	// are separate so that the refusal of a write cannot hide a stale read.
	Refusals, ReadRefusals []serverfile.Match
	// OnlyNumbers is set if each value is sent as a number.
	OnlyNumbers bool
}

var writtenValue = regexp.MustCompile(`^(c\d+-\d+|alive)`)

// IsValue reports whether a text is a value that the workload may have written.
func IsValue(text string) bool { return writtenValue.MatchString(text) }

// Numbers generates the numbers of a run's requests, and remembers those that stand for values.
type Numbers struct {
	last int64
	// values is keyed by number, and numbers by value.
	values, numbers map[string]string
}

// Next returns a number that no other request of the run has.
func (n *Numbers) Next() int64 {
	n.last++
	return n.last
}

// Sent returns the number that was last sent for a value, or else the value.
func (n *Numbers) Sent(value string) string {
	if number, ok := n.numbers[value]; ok {
		return number
	}
	return value
}

// assign is like [Numbers.Sent], but gives a new value a number.
func (n *Numbers) assign(value string) string {
	if value != "" && n.numbers[value] == "" {
		n.bind(strconv.FormatInt(n.Next(), 10), value)
	}
	return n.Sent(value)
}

func (n *Numbers) bind(number, value string) {
	if n.values == nil {
		n.values, n.numbers = map[string]string{}, map[string]string{}
	}
	n.values[number], n.numbers[value] = value, number
}
