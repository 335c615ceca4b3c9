package cases

import (
	"cmp"
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
)

// Evidence is the part of a passing run's result that shows whether its case took place.
type Evidence struct {
	Capabilities capability.Set
	Scenario     *script.Scenario
	// Observed names the awaits whose events occurred, and Fired the kinds of fault that took effect.
	Observed, Fired []string
	// Reached reports whether the run reached one of [script.States].
	Reached func(state string) bool
	// Commits counts the entries that were seen to commit, and Answered the operations with a known outcome.
	Commits, Answered uint64
	// Elections counts the leaders that were seen.
	Elections uint64
	// CommitsHidden is set if neither the nodes nor their messages show commits.
	CommitsHidden bool
	// RolesHidden is set if neither the nodes nor their messages showed who leads.
	RolesHidden bool
	// Excused names the exemption under which the cluster was not required to recover, or is "".
	Excused string
}

const addClient = capability.AddClient

// Missing returns why a passing run was not an instance of the case, or the zero Gap if it was.
func (c *Case) Missing(e *Evidence) capability.Gap {
	if e.Excused != "" {
		return capability.Gap{Reason: "recovery was not checked, because of the exemption " + e.Excused}
	}
	return c.missing(e)
}

// Instance describes a run in which the case took place, if it has several forms, and otherwise returns "".
func (c *Case) Instance(e *Evidence) string {
	switch {
	case c.Name != lateJoiner:
		return ""
	case e.fired("join") || e.Capabilities.Cluster.Founder != 0:
		return "a new member joined after the election, and caught up"
	}
	return "a node started after the election, and caught up; no member was added"
}

// unseen returns the gap for an await whose event did not occur.
func (e *Evidence) unseen(await, reason string) capability.Gap {
	switch {
	case e.RolesHidden: // the node that acknowledges writes may only forward them
		remedy := e.Capabilities.Need(capability.Roles).Remedy
		return capability.Gap{Reason: "no message or log line shows elections", Remedy: remedy}
	case slices.Contains(e.Observed, await):
		return capability.Gap{}
	case await == awaitFirst && e.Capabilities.Commands != nil && e.Elections > 0:
		// The timeline of a run with workload commands begins once the cluster works.
		return capability.Gap{}
	}
	return capability.Gap{Reason: reason}
}

func (e *Evidence) fired(kinds ...string) bool {
	return slices.ContainsFunc(kinds, func(kind string) bool { return slices.Contains(e.Fired, kind) })
}

func (e *Evidence) tooSmall() bool { return e.Scenario.Cluster.Nodes < 3 }

var gapTooSmall = capability.Gap{
	Reason: "the cluster is too small to keep a majority when one node fails", Remedy: "run three nodes",
}

func (e *Evidence) election() capability.Gap { return e.unseen(awaitFirst, "no election was seen") }

func (e *Evidence) leaderFailure() capability.Gap {
	switch {
	case e.tooSmall():
		return gapTooSmall
	case !e.fired("crash", "pause"):
		return capability.Gap{Reason: "no leader was stopped"}
	}
	return e.unseen(awaitSuccessor, "no other node took over while the first leader was down")
}

func (e *Evidence) rapidTimeouts() capability.Gap {
	return e.unseen(awaitRapid, "too few nodes timed out")
}

func (e *Evidence) lateJoiner() capability.Gap {
	switch {
	case e.Scenario.Cluster.Late > 0 && e.tooSmall():
		return gapTooSmall
	case !e.fired("join", "restart") && (e.Capabilities.Cluster.Founder == 0 || !e.fired("pause")):
		return capability.Gap{Reason: "no node started late"}
	}
	if gap := e.unseen(awaitFirst, "no leader was elected until the last node had started"); gap.Open() {
		gap.Remedy = cmp.Or(gap.Remedy, "let the cluster start as soon as a majority of its nodes is up")
		return gap
	}
	return e.emptyLogs("the late node had nothing to catch up on")
}

// emptyLogs returns a gap if the run shows no entry. An answer to a client counts only if commits cannot be seen.
func (e *Evidence) emptyLogs(consequence string) capability.Gap {
	switch {
	case e.Commits > 0, e.CommitsHidden && e.Answered > 0:
		return capability.Gap{}
	case e.Answered > 0:
		return capability.Gap{
			Reason: "writes succeeded, but no entry was committed, so " + consequence,
			Remedy: "check that the client's write appends an entry, and that the leader replicates it",
		}
	}
	return e.noEntries("no entry was committed, so " + consequence)
}

func (e *Evidence) logInconsistency() capability.Gap {
	switch {
	case e.Reached("conflict-truncated"):
		return capability.Gap{}
	case e.tooSmall():
		return gapTooSmall
	case !e.fired("partition"):
		return capability.Gap{Reason: "no leader was isolated"}
	}
	if gap := e.emptyLogs("the logs could not diverge"); gap.Open() {
		return gap
	}
	if e.Capabilities.State("conflict-truncated").Open() {
		return capability.Gap{
			Reason: "leaders were isolated, but the messages do not show the logs",
			Remedy: "make the entries and their terms visible; see docs/reference/server-file.md",
		}
	}
	return e.noEntries("leaders were isolated, but no message showed a replaced entry")
}

func (e *Evidence) noEntries(reason string) capability.Gap {
	if e.Capabilities.Has(capability.Writes) {
		return capability.Gap{Reason: reason}
	}
	return capability.Gap{Reason: reason, Remedy: addClient}
}
