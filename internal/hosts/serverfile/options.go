package serverfile

import (
	"slices"

	"raftsim/internal/model/capability"
)

// Options returns which of a scenario's settings reach the server: those whose placeholders start its nodes.
func (f *File) Options() capability.Options {
	templates := f.launchTemplates()
	gap := func(placeholder string) capability.Gap {
		if slices.ContainsFunc(templates, func(t Template) bool { return t.Uses(placeholder) }) {
			return capability.Gap{}
		}
		return capability.Gap{
			Reason: "the server does not receive it",
			Remedy: "use {" + placeholder + "} in its command, environment or files",
		}
	}
	options := capability.Options{
		"heartbeat": gap("heartbeat_ms"), "pre_vote": gap("pre_vote"), "snapshot_every": gap("snapshot_every"),
		"election_timeout": {},
		capability.OtherOptions: {
			Reason: "a server does not receive this option", Remedy: "set it in the server's own configuration",
		},
	}
	switch lower, upper := gap("election_ms"), gap("election_max_ms"); {
	case lower.Open() && upper.Open():
		options["election_timeout"] = lower
	case lower.Open():
		lower.Reason = "the server receives only the upper end of the range"
		options[capability.ElectionRange] = lower
	case upper.Open():
		upper.Reason = "the server receives only the lower end of the range"
		options[capability.ElectionRange] = upper
	}
	return options
}

// MinHeartbeats returns how many heartbeat intervals must fit into the server's election timeout, or 0 if there is no
// such limit. etcd refuses to start with fewer than five.
func (f *File) MinHeartbeats() int {
	isEtcdFlag := func(t Template) bool { return t.Text == "--heartbeat-interval={heartbeat_ms}" }
	if f.Client.Etcd != nil && slices.ContainsFunc(f.launchTemplates(), isEtcdFlag) {
		return 5
	}
	return 0
}
