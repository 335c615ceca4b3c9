package triage

import (
	"strings"

	"raftsim/internal/failure"
)

// Earlier releases reported a program's retry loop as a stall, whose message has an opening and a symptom. These texts
// are frozen, because known-failure entries quote them.

var loopOpenings = []string{
	"{peer} has sent {node} {count} packets within {duration}, in a tight loop: ",
	"the quorum {node} was healed but did not recover within {duration}: ",
	"the quorum {node} was healthy and connected for {duration}, but ",
	"{duration} after the last fault ended, ",
}

const repeatedSnapshot = " the snapshot of index {index} from {peer} {count} times, and "

// loopSymptoms is indexed by the former code.
var loopSymptoms = map[string][]string{
	"livelock":         {"no request has been answered"},
	"follower-rejects": {"{node} rejects the appends of {peer}, which leads term {term}"},
	"follower-behind":  {"{node} has acknowledged {last} of the {other_last} entries of leader {peer}"},
	"follower-stuck-at-snapshot": {
		"{node} has accepted" + repeatedSnapshot + "rejected the next append each time",
		"{node} has accepted" + repeatedSnapshot + "{peer} sends it again instead of the next entry",
	},
	"follower-needs-snapshot": {
		"{node} has received" + repeatedSnapshot + "replies that it has not installed it",
		"{node} has received" + repeatedSnapshot + "never acknowledged it",
	},
}

// releasedLoops returns was, the former symptom of s, with each message that it may have had if s is a retry loop.
func releasedLoops(s, was Symptom) (all []Symptom) {
	if s.kind() != failure.MessageStorm || was.kind() == nil {
		return nil
	}
	for _, opening := range loopOpenings {
		for _, symptom := range loopSymptoms[was.Code] {
			f := &was.Fields
			f.OtherText, f.Text, f.ReasonWas = f.Expand(opening), f.Expand(symptom), ""
			was.Detail = strings.Replace(s.detail(), s.kind().Message(s.Fields), was.kind().Message(*f), 1)
			all = append(all, was)
		}
	}
	return all
}
