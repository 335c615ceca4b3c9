package capability

import (
	"cmp"
	"slices"
)

// Gap says why something does not apply to a subject. The zero value means that it applies.
type Gap struct {
	// Reason is a clause such as "nodes do not report their logs".
	Reason string
	// Remedy is an instruction that would close the gap, or "" if there is none.
	Remedy string
}

// Open reports whether something is missing.
func (g Gap) Open() bool { return g.Reason != "" }

const (
	observe = "let the nodes report that state; see raftsim docs 'state reports'"
	decode  = "use a peer protocol that raftsim decodes"
)

// general explains each capability that a check, an event or an expectation can need.
var general = []Hint{
	{Roles, Gap{"nodes do not report their roles", observe}},
	{Candidates, Gap{"nodes do not report when they campaign", observe}},
	{Terms, Gap{"nodes do not report their terms", observe}},
	{Indexes, Gap{"nodes do not report their votes and indexes", observe}},
	{Logs, Gap{"nodes do not report their logs", observe}},
	{Durability, Gap{"nodes do not report their durable state", "test the Raft through an adapter"}},
	{Store, Gap{"nodes do not report their stored data", observe}},
	{StateMachine, Gap{"raftsim does not run the subject's state machine", "test the Raft through an adapter"}},
	{Internals, Gap{"it is specific to the built-in Raft", ""}},
	{RPCs, Gap{"messages do not identify their RPC", "implement Explain in the adapter"}},
	{Sizes, Gap{"messages do not report their size", "give the message type a Size method"}},
	{WireElections, Gap{"votes are not decoded from the wire", decode}},
	{WireLogs, Gap{"log entries are not decoded from the wire", decode}},
	{WireCommits, Gap{"commit indexes are not decoded from the wire", decode}},
	{WireSnapshots, Gap{"snapshots are not decoded from the wire", decode}},
	{Writes, Gap{"the subject has no client", AddClient}},
	{Reads, Gap{"the subject's client cannot read",
		"describe a read under client, in the server file or in x-raftsim"}},
	{LeaderReads | FollowerReads, Gap{"the subject's reads may be stale", "configure linearizable reads"}},
	{CAS, Gap{"the subject's client has no compare-and-swap", "add a cas to the client"}},
	{Sessions, Gap{"the subject has no client sessions", "test the Raft through an adapter"}},
	{Sandboxed, Gap{"the subject is not a server", "describe it in a server file"}},
}

// Need returns the gap unless the subject has every capability of at least one alternative. The first alternative
// provides the reason.
func (s Set) Need(alternatives ...Capability) Gap {
	if len(alternatives) == 0 || slices.ContainsFunc(alternatives, s.Has) {
		return Gap{}
	}
	missing := alternatives[0] &^ s.Have
	// A hint's remedy is useless while something else is missing, so that comes first.
	unhinted := missing
	for _, h := range s.Hints {
		unhinted &^= h.For
	}
	missing = cmp.Or(unhinted, missing)
	missing &= -missing // the lowest flag is the most basic
	usual := explain(general, missing)
	own := explain(s.Hints, missing)
	for _, other := range alternatives[1:] {
		// A subject that cannot report its state may be one setting away from another source of evidence.
		if hint := explain(s.Hints, other&^s.Have); hint != (Gap{}) {
			reason := cmp.Or(own.Reason, usual.Reason)
			if hint.Open() && hint.Reason != reason {
				reason += ", and " + hint.Reason
			}
			return Gap{reason, cmp.Or(hint.Remedy, own.Remedy, usual.Remedy)}
		}
	}
	return Gap{cmp.Or(own.Reason, usual.Reason), cmp.Or(own.Remedy, usual.Remedy)}
}

func explain(hints []Hint, missing Capability) Gap {
	for _, h := range hints {
		if h.For&missing != 0 {
			return h.Gap
		}
	}
	return Gap{}
}

// Feature returns the gap if the Raft lacks an optional feature, which actions and cluster options need.
func (s Set) Feature(name string) Gap {
	if name == "" || s.Features.Has(name) {
		return Gap{}
	}
	clause := "lacks the feature " + name
	if subject, ok := s.Features.(interface{ WhyLacks(string) string }); ok {
		clause = subject.WhyLacks(name)
	}
	return Gap{"the subject " + clause, "remove it from the scenario, or list the feature under needs"}
}

// AddClient is the remedy for a server without a client.
const AddClient = "describe a write under client, in the server file or in x-raftsim"
