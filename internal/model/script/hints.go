package script

import (
	"regexp"
	"strings"
)

// The places in a file that have hints. For an unknown key, the place is the description of its mapping.
const (
	inScenario = "a scenario"
	inEntry    = "a timeline entry"
	inNetwork  = "network"
	inLink     = "a link"
	inLatency  = "latency"
	// inClients is the value of `clients`, if that is no mapping.
	inClients = "the value of clients"
	inNode    = "a node"
	inRange   = "a range of times"
)

const halfRoundTrip = "latency, which is one way: half of the round trip"

// hints lists habitual spellings, and the text that raftsim wants instead. An unknown key is matched together
// with its value. The first matching row applies, so a row with an example follows those that reuse the user's value.
var hints = []struct {
	place   string
	typed   *regexp.Regexp
	instead string
}{
	{inEntry, regexp.MustCompile(`^kill: (.+)$`), "crash: $1"},
	{inEntry, regexp.MustCompile(`^kill:`), "crash: n1"},
	{inEntry, regexp.MustCompile(`^isolate: \[?(.+?)]?$`), "partition: [[$1], rest]"},
	{inEntry, regexp.MustCompile(`^isolate:`), "partition: [[n1], rest]"},
	{inEntry, regexp.MustCompile(`^start: (.+)$`), "restart: $1, or for a new node join: $1"},
	{inEntry, regexp.MustCompile(`^start:`), "restart: n1, or for a new node join: n4"},
	{inEntry, regexp.MustCompile(`^add: (.+)$`), "join: $1"},
	{inEntry, regexp.MustCompile(`^add:`), "join: n4"},
	{inNetwork, regexp.MustCompile(`^drop: ([0-9.]+%?)$`), "loss: $1"},
	{inNetwork, regexp.MustCompile(`^drop:`), "loss: 10%"},
	{inNetwork, regexp.MustCompile(`^rtt:`), halfRoundTrip},
	{inLink, regexp.MustCompile(`^rtt:`), halfRoundTrip},
	{inLatency, regexp.MustCompile(`^p999:`), "p99.9"},
	{inScenario, regexp.MustCompile(`^nodes: ([0-9]+)$`), "cluster: {nodes: $1}"},
	{inScenario, regexp.MustCompile(`^nodes:`), "cluster: {nodes: 3}, whose nodes are called n1 to n3"},
	{inScenario, regexp.MustCompile(`^events:`), "timeline: in its place"},
	{inClients, regexp.MustCompile(`^([0-9]+)$`), "clients: {count: $1}"},
	{inNode, regexp.MustCompile(`^0$`), "n1 for the first node"},
	{inNode, regexp.MustCompile(`^([1-9][0-9]*)$`), "n$1"},
	{inRange, regexp.MustCompile(`^([0-9.]+) ?[-–] ?([0-9.]+) ?(ns|us|ms|s|m|h)$`), "$1$3..$2$3"},
	{inRange, regexp.MustCompile(`^([0-9.]+[a-z]+) ?[-–] ?([0-9.]+[a-z]+)$`), "$1..$2"},
}

// hintFor returns the remedy for a text that is not valid in a place, or "" if there is none.
func hintFor(place, typed string) string {
	// A longer text is no habit, and would fill the message.
	const longest = 80
	for _, h := range hints {
		if h.place != place || len(typed) > longest {
			continue
		}
		if match := h.typed.FindStringSubmatchIndex(typed); match != nil {
			return "write " + visible(string(h.typed.ExpandString(nil, h.instead, typed, match)))
		}
	}
	return ""
}

// insteadOfKey returns the remedy for an unknown key of a mapping.
func insteadOfKey(place string, p pair, known []string) string {
	if hint := hintFor(place, p.key+": "+inline(p.value)); hint != "" {
		return hint
	}
	return instead(p.key, known)
}

// inline formats a scalar or a list of scalars, and returns "" for any other value.
func inline(n *node) string {
	if n.kind == scalar && n.is != null {
		return n.text
	}
	var items []string
	for _, item := range n.items {
		if item.kind != scalar {
			return ""
		}
		items = append(items, item.text)
	}
	if len(items) == 0 {
		return ""
	}
	return "[" + strings.Join(items, ", ") + "]"
}

// refuseHabit reports an error if a value has a hint, and returns whether it has. what describes a valid value.
func (r *reports) refuseHabit(n *node, place, what string) bool {
	hint := hintFor(place, inline(n))
	if hint != "" {
		r.on(n, "%s is not %s; %s", n, what, hint)
	}
	return hint != ""
}
