package where

import (
	"regexp"
	"slices"
)

// variable is a part of Raft's state. Its pattern matches the usual names of its fields, in lower case and without
// underscores, also with the prefix of a member or an atomic value.
type variable struct{ pattern *regexp.Regexp }

func named(pattern string) variable { return variable{regexp.MustCompile("^[mv]?(" + pattern + ")$")} }

var (
	voteState     = named(`(last)?vote|voted|voted?(for|to)\w*`)
	termState     = named(`(cur\w*|my)?term`)
	roleState     = named(`(cur\w*|raft|server|node|peer)?(role|state|status|identity)(addr)?|isleader`)
	logState      = named(`(raft)?logs?|(log)?(entries|entrys|ents)|lastlogindex`)
	commitState   = named(`(last)?commit(t?ed)?(index|idx)?`)
	appliedState  = named(`(last)?appl(ied|y|ying)(index|idx)?`)
	nextState     = named(`next(index|idx|indices|indexe?s)?`)
	matchState    = named(`match(ed)?(index|idx|indices|indexe?s)?`)
	snapshotState = named(`\w*(included?|snap(shot)?|base|start|first)(last|log)*(index|idx|term)|(log)?offset`)
	timerState    = named(`timer|deadline|heard(at)?|ticks|elapsed|\w*elect\w*(time\w*|deadline|elapsed|alarm)|` +
		`last\w*(heard|heartbeat|contact|rec(ei)?v|active|reset)\w*`)
	memberState = named(`members|voters|learners|peers|config(uration)?|latest`)
	// sessionState is the table of each client's latest request. previousIndex is a field of an append.
	sessionState  = named(`(last|latest|max|client)\w*(seq|req|op|command|cmd)\w*|dup\w*|sessions?|history\w*`)
	previousIndex = named(`prev(ious)?(log)?(index|idx)`)

	variables = []variable{
		voteState, termState, roleState, logState, commitState, appliedState, nextState, matchState, snapshotState,
		timerState, memberState, sessionState, previousIndex,
	}
)

func (v variable) has(field string) bool { return v.pattern.MatchString(plain(field)) }

func isVariable(field string) bool {
	return slices.ContainsFunc(variables, func(v variable) bool { return v.has(field) })
}
