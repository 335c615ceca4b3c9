package scenarios

import (
	"slices"

	"raftsim/internal/generate"
	"raftsim/internal/generate/effect"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Ignored returns a warning for each key that the user has written or [File.Set], and that cannot take effect with a
// subject. For a [FuzzAround] generator, it also names the expectations that the variations leave out. Every run's
// Result has the former among its Warnings, and the latter among its Obligations.
func (f File) Ignored(under *subject.Subject) []string {
	warnings, unused := f.ignored(under)
	return append(warnings, unused.Lines...)
}

// ignored separates the keys that cannot take effect with a subject from those that a generator leaves out.
func (f File) ignored(under *subject.Subject) (warnings []string, unused effect.Unused) {
	if f.knobs != nil && len(*f.knobs) > 0 { // those of the name
		keys := []script.Key{{Path: "knobs"}}
		for _, k := range *f.knobs {
			keys = append(keys, script.Key{Path: "knobs." + k.Name})
		}
		suffix := script.KnobsSuffix[1:] + f.knobs.String() // the tests of a group then share one warning
		f.knobs = nil
		warnings, unused = f.ignored(under)
		return append(warnings, effect.Ignored(under, suffix, keys)...), unused
	}
	if f.tailored != nil {
		if base := f.tailored.base; base != nil {
			return base.Ignored(under), effect.Replaced(under, base.sourcePath(), base.replaceable())
		}
		return nil, unused
	}
	if base := f.around; base != nil {
		return base.Ignored(under), effect.Dropped(under, base.sourcePath(), base.written, f.deadlines)
	}
	warnings = effect.Ignored(under, f.sourcePath(), f.written)
	return append(warnings, effect.LongHeartbeats(under, f.sourcePath(), f.written, f.Scenario)...), unused
}

// replaceable returns the written keys, without the timeline if a generator that takes the cluster keeps all of it.
func (f File) replaceable() []script.Key {
	if slices.ContainsFunc(f.Scenario.Timeline, func(e script.Entry) bool { return !generate.DescribesCluster(e) }) {
		return f.written
	}
	return slices.DeleteFunc(slices.Clone(f.written), func(k script.Key) bool { return k.Path == "timeline" })
}

// sourcePath is the path of the text to which the lines of the written keys refer.
func (f File) sourcePath() string {
	if f.original != nil {
		return f.original.path
	}
	return f.Path
}

// warnIgnored adds the file's ignored keys to a result. A result from a worker process may have them already.
func (f File) warnIgnored(r *Result, under *subject.Subject) {
	warnings, unused := f.ignored(under)
	for _, gap := range unused.Gaps {
		if r.Obligations != nil { // otherwise the run was not made
			r.Obligations.Of(gap.Kind, gap.Name).Miss(gap.Reason, gap.Remedy)
		}
	}
	for _, warning := range warnings {
		if !slices.Contains(r.Warnings, warning) {
			r.Warnings = append(slices.Clip(r.Warnings), warning)
		}
	}
}

// withSettings returns the written keys of a file whose source is changed by settings.
func withSettings(written []script.Key, changed *original) []script.Key {
	set := slices.DeleteFunc(script.Written(changed.source, changed.settings), func(k script.Key) bool {
		return k.Line != 0
	})
	kept := slices.DeleteFunc(slices.Clone(written), func(old script.Key) bool {
		return slices.ContainsFunc(set, func(k script.Key) bool { return k.Path == old.Path })
	})
	return append(kept, set...)
}
