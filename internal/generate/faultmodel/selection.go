package faultmodel

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Selection is the user's choice of faults. The zero value selects the subject's fault model.
type Selection struct {
	// Only, if not empty, replaces the subject's fault model.
	Only []subject.Fault
	// Skip removes faults from it.
	Skip []subject.Fault
}

// Allows reports whether a fault may be injected into a subject.
func (s Selection) Allows(under *subject.Subject, f subject.Fault) bool {
	if slices.Contains(s.Skip, f) {
		return false
	}
	if len(s.Only) > 0 {
		return slices.Contains(s.Only, f)
	}
	return under.Survives(f)
}

// Rejects reports whether the user has ruled out a fault, regardless of the subject.
func (s Selection) Rejects(f subject.Fault) bool {
	return slices.Contains(s.Skip, f) || len(s.Only) > 0 && !slices.Contains(s.Only, f)
}

// featureOfFault lists the faults that cannot be injected without an optional feature.
var featureOfFault = map[subject.Fault]string{
	subject.FaultWipe:       subject.Membership,
	subject.FaultMembership: subject.Membership,
	subject.FaultTransfer:   subject.Transfer,
	subject.FaultSnapshot:   subject.Snapshots,
	subject.FaultSlowApply:  subject.SlowApply,
}

// Check returns an error if the selection asks for a fault that would never be injected.
func (s Selection) Check(under *subject.Subject) error {
	for _, f := range s.Only {
		feature, needed := featureOfFault[f]
		switch {
		case slices.Contains(s.Skip, f):
			return fmt.Errorf("fault %s is both selected and skipped", f)
		case needed && !under.Has(feature):
			return fmt.Errorf("cannot inject %s: %v %s", f, under, under.WhyLacks(feature))
		case operatorGap(under, f).Open():
			gap := operatorGap(under, f)
			return fmt.Errorf("cannot inject %s: %s", f, gap.Reason)
		case f == subject.FaultReusedID && !under.Survives(f):
			return fmt.Errorf("cannot inject %s: %v does not list it in Tolerates", f, under)
		case f == subject.FaultReusedID && s.Rejects(subject.FaultMembership):
			return fmt.Errorf("fault %s requires %s; select both", f, subject.FaultMembership)
		case f == subject.FaultLyingSync && s.Rejects(subject.FaultCrash):
			return fmt.Errorf("fault %s has no effect without %s; select both", f, subject.FaultCrash)
		}
	}
	return nil
}

// operatorGap returns the reason why an operator cannot inject a fault into a subject, if it takes an operator.
func operatorGap(under *subject.Subject, f subject.Fault) capability.Gap {
	switch caps := under.Capabilities(); {
	case f == subject.FaultMembership:
		return caps.Cluster.Members.AmidFaults(script.Join{})
	case f == subject.FaultWipe:
		return caps.Cluster.Members.AmidFaults(script.Wipe{})
	case f == subject.FaultUpgrade:
		return caps.Action(script.Upgrade{})
	case f == subject.FaultAction && caps.Has(capability.Operated) && len(caps.Operator.Actions) == 0:
		return capability.Gap{Reason: "the server file has no actions"}
	case f == subject.FaultAction, f == subject.FaultStop:
		return caps.Operable()
	}
	return capability.Gap{}
}

// Suffix encodes the selection for the name of a generator, as in "fuzz:skip=crash", so that replay commands carry it.
func (s Selection) Suffix() string {
	suffix := ""
	if len(s.Only) > 0 {
		suffix += ":only=" + Join(s.Only, ",")
	}
	if len(s.Skip) > 0 {
		suffix += ":skip=" + Join(s.Skip, ",")
	}
	return suffix
}

// CutSuffix splits a name into a generator's name and the selection that [Selection.Suffix] appended, if any.
func CutSuffix(name string) (base string, s Selection, err error) {
	base, skip, found := strings.Cut(name, ":skip=")
	if found {
		if s.Skip, err = Parse(skip); err != nil {
			return "", Selection{}, err
		}
	}
	base, only, found := strings.Cut(base, ":only=")
	if found {
		if s.Only, err = Parse(only); err != nil {
			return "", Selection{}, err
		}
	}
	return base, s, nil
}

// faultOfKey holds the faults that scenarios and server files call by another name.
var faultOfKey = map[string]string{"rot": string(subject.FaultCorruption), "run": string(subject.FaultAction)}

// Parse reads a comma-separated list of faults. The result is sorted and has no duplicates.
func Parse(list string) ([]subject.Fault, error) {
	var faults []subject.Fault
	known := Names(subject.AllFaults())
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		if slices.Contains(known, name) {
			faults = append(faults, subject.Fault(name))
			continue
		}
		if near := cmp.Or(faultOfKey[name], script.Nearest(name, known)); name != "" && near != "" {
			return nil, fmt.Errorf("unknown fault %q; did you mean %s?", name, near)
		}
		return nil, fmt.Errorf("unknown fault %q; want any of %s", name, strings.Join(known, ", "))
	}
	slices.Sort(faults)
	return slices.Compact(faults), nil
}

// Names converts faults to strings.
func Names(faults []subject.Fault) []string {
	names := make([]string, len(faults))
	for i, f := range faults {
		names[i] = string(f)
	}
	return names
}

// Join concatenates the names of faults.
func Join(faults []subject.Fault, separator string) string {
	return strings.Join(Names(faults), separator)
}
