package maelstrom

import (
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
)

// options returns which of a scenario's settings reach the program: those of its init message.
func (p *Profile) options() capability.Options {
	options := capability.Options{
		"election_timeout": {}, "heartbeat": {},
		capability.OtherOptions: {Reason: "the init message has no such field"},
		capability.ValueSize:    {Reason: "Maelstrom's values are small integers"},
	}
	for _, o := range []struct{ key, feature string }{
		{"pre_vote", subject.PreVote}, {"snapshot_every", subject.Snapshots}, {"snapshot_keep", subject.Snapshots},
	} {
		options[o.key] = capability.Gap{}
		if !p.has(o.feature) {
			options[o.key] = capability.Gap{Reason: "the program does not declare the feature " + o.feature}
		}
	}
	if p.POSIXDisk {
		options["disk"] = capability.Gap{Reason: "a flag selects the posix rules for every scenario"}
	}
	return options
}
