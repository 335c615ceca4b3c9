package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/generate"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// tailored is a generator that writes each scenario for the subject, and that can take the user's cluster.
type tailored struct {
	generate func(seed uint64, u generate.Setup) *script.Scenario
	// base, if not nil, holds the values of the keys in fixed. It is the user's scenario, or has only settings.
	base  *File
	fixed []string
}

// tailoredFile returns the generator with a name, on the fixed keys of base.
func tailoredFile(name string, base *File, fixed []string) File {
	t := &tailored{generate: generate.Expiries, base: base, fixed: fixed}
	if name == testname.Walks {
		t.generate = generate.Walk
	}
	f := File{Path: name, Scenario: generate.All(name), tailored: t, generated: true}
	f.Draw = func(seed uint64) *script.Scenario { return t.scenario(nil, seed, generate.Selection{}) }
	if base != nil {
		f.Scenario.Mutant, f.Scenario.Subject = base.Scenario.Mutant, base.Scenario.Subject
	}
	return f
}

func (t *tailored) scenario(under *subject.Subject, seed uint64, faults generate.Selection) *script.Scenario {
	u := generate.Setup{Fixed: t.fixed, Subject: under, Faults: faults}
	if t.base != nil {
		u.Base = t.base.For(under, seed)
	}
	return t.generate(seed, u)
}

// asClusterOf returns the generator that a prefix names, on the cluster, the network and the clients of f.
func (f File) asClusterOf(prefix string) File {
	fixed := []string{"cluster", "network", "knobs"}
	if f.Scenario.Clients.Count > 0 {
		fixed = append(fixed, "clients.count", "clients.rate", "clients.keys", "clients.mix", "clients.timeout",
			"clients.reads_anywhere")
	}
	for _, key := range f.written {
		if strings.HasPrefix(key.Path, "clients.") {
			fixed = append(fixed, key.Path)
		}
	}
	generator := tailoredFile(strings.TrimSuffix(prefix, testname.On), &f, fixed)
	generator.Path = prefix + f.Path
	return generator
}

// setTailored is [File.Set] for a tailored generator. The seed still chooses the keys that no setting names.
func (f File) setTailored(settings []script.Setting) (File, error) {
	name, base, fixed := f.Scenario.Name, f.tailored.base, slices.Clone(f.tailored.fixed)
	for _, s := range settings {
		if section, _, _ := strings.Cut(s.Key, "."); script.IsSection(section) && !slices.Contains(settable, section) {
			return File{}, fmt.Errorf("%s generates %s; its settings are those under %s",
				name, section, strings.Join(settable, ", "))
		}
		fixed = append(fixed, s.Key)
	}
	if base == nil {
		defaults, err := Parse(name, []byte("{name: defaults, duration: 1s}"))
		if err != nil {
			return File{}, err
		}
		base = &defaults
	}
	changed, err := base.Set(settings...)
	if err != nil {
		return File{}, err
	}
	generator, path := tailoredFile(name, &changed, fixed), testname.Of(f.Path)
	path.Settings = append(path.Settings, settings...)
	f.Path, f.tailored, f.Draw = path.String(), generator.tailored, generator.Draw
	return f, nil
}

// settable lists the sections that the settings of a tailored generator may change.
var settable = []string{"cluster", "network", "clients", "knobs"}
