// Package testname parses and formats the name of a test, such as "seed-7:rules/snapshots:skip=crash":
//
//	[seed-N:] [VARY:] SOURCE [@KEY=VALUE]... [:shape=] [:only=] [:skip=] [:knobs=]
//
// Other packages read the fields of a [Name] instead of searching its text.
package testname

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/scenarios/subject"
)

// The values of [Name].Vary.
const (
	Around     = "fuzz-around:"
	Deadlines  = "fuzz-deadlines:"
	TimeoutsOn = "fuzz-timeouts" + On
	WalksOn    = Walks + On
)

// Walks is the name of the generator of walks.
const Walks = "fuzz-walks"

// On follows the name of a generator that takes its cluster from the source.
const On = "-on:"

// Name is a scenario's source with its modifiers.
type Name struct {
	// Pin, if not nil, is the seed that generates the scenario of every run.
	Pin *uint64
	// Vary is a prefix such as [Around] for scenarios that derive from the source, or "".
	Vary string
	// Source is a file, a built-in scenario, a generator, or the path of a case, a rule or an interruption.
	Source   string
	Settings []script.Setting
	Shape    shape.Shape
	Faults   faultmodel.Selection
	// Knobs, if not nil, replaces the knobs that a generator chooses.
	Knobs *script.Knobs
}

// Parse splits a name. The path of an existing file is a source, even if a part of it looks like a modifier.
func Parse(text string) (Name, error) {
	n := Name{Source: text}
	for _, cut := range []func() error{n.cutPin, n.cutKnobs, n.cutFaults, n.cutShape, n.cutVary, n.cutSettings} {
		if !strings.ContainsAny(n.Source, ":@") {
			break
		}
		if _, err := os.Stat(n.Source); err == nil {
			break
		}
		if err := cut(); err != nil {
			return Name{}, fmt.Errorf("%s: %w", text, err)
		}
	}
	return n, nil
}

// Of returns the name of a scenario that has been loaded. A path that does not parse is a source without modifiers.
func Of(path string) Name {
	n, err := Parse(path)
	if err != nil {
		return Name{Source: path}
	}
	return n
}

// String returns the text that [Parse] accepts.
func (n Name) String() string {
	text := n.Vary + n.Source
	if n.Pin != nil {
		text = fmt.Sprintf("seed-%d:%s", *n.Pin, text)
	}
	for _, s := range n.Settings {
		text += "@" + strings.ReplaceAll(s.String(), "@", "@@")
	}
	text += n.Shape.Suffix() + n.Faults.Suffix()
	if n.Knobs != nil {
		text += script.KnobsSuffix + n.Knobs.String()
	}
	return text
}

// WithSource returns the name of another test with the same modifiers.
func (n Name) WithSource(source string) Name {
	n.Source = source
	return n
}

// Pinned returns the name of the scenario that a seed generates. A name that is pinned already stays as it is.
func (n Name) Pinned(seed uint64) Name {
	n.Pin = cmp.Or(n.Pin, &seed)
	return n
}

// SameModifiers reports whether two names differ at most in their sources.
func (n Name) SameModifiers(other Name) bool {
	return n.WithSource(other.Source).String() == other.String()
}

// HasModifiers reports whether n has every modifier of another name. It may have more.
func (n Name) HasModifiers(of Name) bool {
	of.Pin, of.Vary = cmp.Or(of.Pin, n.Pin), cmp.Or(of.Vary, n.Vary)
	of.Shape, of.Knobs = cmp.Or(of.Shape, n.Shape), cmp.Or(of.Knobs, n.Knobs)
	if of.Settings == nil {
		of.Settings = n.Settings
	}
	if of.Faults.Only == nil {
		of.Faults.Only = n.Faults.Only
	}
	return n.SameModifiers(of.Skipping(n.Faults.Skip...))
}

// Skipping returns the name with further faults ruled out.
func (n Name) Skipping(faults ...subject.Fault) Name {
	n.Faults.Skip = slices.Compact(slices.Sorted(slices.Values(slices.Concat(n.Faults.Skip, faults))))
	return n
}

// SetsExpectations reports whether a setting changes the scenario's expectations.
func (n Name) SetsExpectations() bool {
	return slices.ContainsFunc(n.Settings, func(s script.Setting) bool { return strings.HasPrefix(s.Key, "expect") })
}

var (
	pinned = regexp.MustCompile(`^seed-(\d+):(.+)$`)
	// settingStart also matches "@@", which stands for an @ in a value, so that its second half starts no setting.
	settingStart = regexp.MustCompile(`@@|@[\w.\[\]-]+=`)
)

func (n *Name) cutPin() error {
	match := pinned.FindStringSubmatch(n.Source)
	if match == nil {
		return nil
	}
	seed, err := strconv.ParseUint(match[1], 10, 64)
	if err != nil {
		return errors.New("the seed is too large")
	}
	if pinned.MatchString(match[2]) {
		return fmt.Errorf("%s is the same for every seed; remove the prefix", match[2])
	}
	n.Pin, n.Source = &seed, match[2]
	return nil
}

// cutKnobs accepts the knobs before other suffixes too.
func (n *Name) cutKnobs() error {
	base, rest, found := strings.Cut(n.Source, script.KnobsSuffix)
	if !found {
		return nil
	}
	if strings.Contains(rest, script.KnobsSuffix) {
		return errors.New("a name takes knobs only once")
	}
	text, _, _ := strings.Cut(rest, ":")
	knobs, err := script.ParseKnobs(text)
	n.Source, n.Knobs = base+rest[len(text):], &knobs
	return err
}

func (n *Name) cutFaults() (err error) {
	n.Source, n.Faults, err = faultmodel.CutSuffix(n.Source)
	return err
}

func (n *Name) cutShape() (err error) {
	n.Source, n.Shape, err = shape.CutSuffix(n.Source)
	return err
}

func (n *Name) cutVary() error {
	for _, prefix := range []string{Around, Deadlines, TimeoutsOn, WalksOn} {
		if source, found := strings.CutPrefix(n.Source, prefix); found {
			n.Vary, n.Source = prefix, source
			break
		}
	}
	return nil
}

func (n *Name) cutSettings() error {
	for _, match := range slices.Backward(settingStart.FindAllStringIndex(n.Source, -1)) {
		if key, isSetting := strings.CutSuffix(n.Source[match[0]+1:match[1]], "="); isSetting {
			value := strings.ReplaceAll(n.Source[match[1]:], "@@", "@")
			n.Settings = slices.Insert(n.Settings, 0, script.Setting{Key: key, Value: value})
			n.Source = n.Source[:match[0]]
		}
	}
	return nil
}
