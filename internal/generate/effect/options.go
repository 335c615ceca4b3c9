// Package effect decides which keys of a scenario can take effect with a subject. A run itself reports the actions,
// workloads and expectations that did not. This package covers the settings, whose absence no run would show.
package effect

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// optionFeatures names the feature without which a Raft has no use for an option.
var optionFeatures = map[string]string{
	"pre_vote": subject.PreVote, "check_quorum": subject.CheckQuorum,
	"lease": subject.LeaseReads, "clock_drift": subject.LeaseReads,
}

// Option returns the gap if the subject's nodes are not given an option, a key of cluster. An option that is unknown
// here reaches only the built-in Raft.
func Option(under *subject.Subject, key string) capability.Gap {
	caps := under.Capabilities()
	timeout := key == "election_timeout" || key == "heartbeat"
	switch feature := optionFeatures[key]; {
	case key == "nodes" || key == "late" || key == "disk" || key == "disk_sync": // the simulator applies them
		return capability.Gap{}
	case key == script.OwnTimeouts && !OffersOwnTimeouts(under):
		return capability.Gap{Reason: "the subject has only one way to draw its timeouts"}
	case caps.Has(capability.Internals):
		return capability.Gap{}
	case timeout && under.Timing.Fixed():
		return capability.Gap{Reason: "the subject has fixed timeouts", Remedy: caps.Options[key].Remedy}
	case caps.Options != nil && !caps.Options.Gap(key).Open():
		return capability.Gap{}
	case feature != "" && !under.Has(feature):
		return capability.Gap{Reason: "the subject lacks the feature " + feature}
	case caps.Options != nil:
		return caps.Options.Gap(key)
	case timeout || feature != "" || slices.Contains(under.Options, key):
		return capability.Gap{}
	case under.Ticks():
		return steppedOption(under, key)
	}
	return undeclared(key)
}

// OffersOwnTimeouts reports whether a scenario can choose between the core's random timeouts and raftsim's.
func OffersOwnTimeouts(under *subject.Subject) bool {
	return under != nil && slices.Contains(under.Options, script.OwnTimeouts)
}

// steppedOption covers the options that the host of a stepped core applies itself.
func steppedOption(under *subject.Subject, key string) capability.Gap {
	switch key {
	case "session_ttl":
		return capability.Gap{}
	case "snapshot_every", "snapshot_keep":
		return capability.Gap{Reason: under.Capabilities().Feature(subject.Snapshots).Reason}
	case "reads":
		if !under.ConfirmsReads() {
			return capability.Gap{Reason: subject.NoMethod + "ReadIndex"}
		}
		return capability.Gap{}
	}
	return undeclared(key)
}

func undeclared(key string) capability.Gap {
	return capability.Gap{
		Reason: "the adapter does not declare that it applies this option",
		Remedy: "if it does, add " + strconv.Quote(key) + " to the subject's Options",
	}
}

// optionValue returns the gap unless the subject's nodes run with this value of an option, be it their only one.
func optionValue(under *subject.Subject, key, value string) capability.Gap {
	gap, caps := Option(under, key), under.Capabilities()
	if caps.Has(capability.Internals) && key != "disk" {
		return gap
	}
	switch key {
	case "pre_vote", "check_quorum":
		if strings.EqualFold(value, strconv.FormatBool(under.Has(key))) {
			return capability.Gap{}
		}
	case "reads":
		if value == script.ReadsLease.String() {
			return cmp.Or(gap, Option(under, "lease"))
		}
		if value == script.ReadsLog.String() && under.Ticks() {
			return capability.Gap{}
		}
	case "disk":
		if value != "posix" && caps.Options == nil {
			return capability.Gap{Reason: "the subject has no file system of its own, and always gets the posix rules"}
		}
		if value != "posix" {
			return caps.Options[key]
		}
	case "heartbeat":
		if heartbeat, _ := parseRange(value); gap.Open() && heartbeat == under.Timing.Heartbeat {
			return capability.Gap{}
		}
	case "election_timeout":
		return electionTimeout(under, gap, value)
	}
	return gap
}

// electionTimeout also checks the ends of the range. A Raft that takes only one end usually waits up to twice as long
// as the lower one.
func electionTimeout(under *subject.Subject, gap capability.Gap, value string) capability.Gap {
	low, high := parseRange(value)
	switch t := under.Timing; {
	case t.Fixed() && low == t.ElectionMin && high == cmp.Or(t.ElectionMax, 2*t.ElectionMin):
		return capability.Gap{}
	case gap.Open() || high == 2*low:
		return gap
	case under.Ticks():
		return capability.Gap{Reason: "the subject counts ticks, and ignores the upper end of the range"}
	}
	return under.Capabilities().Options[capability.ElectionRange]
}

// parseRange parses a duration or a range of durations from a valid scenario. It returns zeros for other text.
func parseRange(text string) (low, high time.Duration) {
	first, second, _ := strings.Cut(text, "..")
	low, lowErr := time.ParseDuration(first)
	high, highErr := time.ParseDuration(cmp.Or(second, first))
	if lowErr != nil || highErr != nil {
		return 0, 0
	}
	return low, high
}

// Configure returns the gap of the first option of an action that the subject does not apply.
func Configure(under *subject.Subject, a script.Configure) capability.Gap {
	for _, s := range a.Settings() {
		if gap := optionValue(under, s.Key, s.Value); gap.Open() {
			gap.Reason = s.Key + " is ignored, because " + gap.Reason
			return gap
		}
	}
	return capability.Gap{}
}
