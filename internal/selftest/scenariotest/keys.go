package scenariotest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// CheckKeys verifies that each key of the scenario language takes effect with a subject, or that the result says that
// it did not. It runs the keys whose paths match a pattern, and fails if any key lacks an example. unused
// lists the keys that reach the subject, but that cannot change its runs.
func CheckKeys(t *testing.T, under *subject.Subject, pattern string, unused ...string) {
	examples := keyExamples()
	for _, path := range SchemaKeys(t) {
		require.NotEmpty(t, examples[path], "add an example of %s to keyExamples", path)
	}
	selected := regexp.MustCompile(pattern)
	for _, path := range slices.Sorted(maps.Keys(examples)) {
		if examples[path] != descriptive && selected.MatchString(path) && !slices.Contains(unused, path) {
			t.Run(path, func(t *testing.T) { checkKey(t, under, path, examples[path]) })
		}
	}
}

// CheckFuzzedKeys verifies that each key reaches the variations that `fuzz FILE` runs, or that a warning names it.
func CheckFuzzedKeys(t *testing.T, under *subject.Subject) {
	examples := keyExamples()
	for _, path := range slices.Sorted(maps.Keys(examples)) {
		if examples[path] != descriptive {
			t.Run(path, func(t *testing.T) { checkFuzzedKey(t, under, path, examples[path]) })
		}
	}
}

func checkFuzzedKey(t *testing.T, under *subject.Subject, path, example string) {
	before, after := loadExample(t, under, scenarios.FuzzAround, example)
	if warnings := after.Ignored(under); strings.HasPrefix(path, "expect.") && len(warnings) > 0 {
		require.Contains(t, warnings[0], " is not checked")
		return
	}
	for seed := range uint64(5) {
		with := script.Format(after.For(under, seed))
		// Every variation has some expectations, whether or not the file does.
		if strings.HasPrefix(path, "expect.") && hasKey(with, path) ||
			!bytes.Equal(script.Format(before.For(under, seed)), with) {
			return
		}
	}
	require.Fail(t, "the variations lack the key, and nothing says so")
}

// loadExample loads both versions of an example. prefix precedes the file's path.
func loadExample(t *testing.T, under *subject.Subject, prefix, example string) (before, after scenarios.File) {
	name := filepath.Join(t.TempDir(), "key.yaml")
	load := func(choice string) scenarios.File {
		text := alternatives.ReplaceAllString(example, choice) + "\n"
		for _, section := range usualSections {
			if key, _, _ := strings.Cut(section, " "); !strings.Contains("\n"+text, "\n"+key) {
				text += section + "\n"
			}
		}
		require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
		f, err := scenarios.LoadFor(under, prefix+name)
		require.NoError(t, err)
		return f
	}
	return load("$1"), load("$2")
}

func checkKey(t *testing.T, under *subject.Subject, path, example string) {
	before, after := loadExample(t, under, "", example)
	require.True(t, hasKey(after.Source, path), "the example lacks its key")
	section, _, _ := strings.Cut(path, ".")
	for _, warning := range slices.Concat(before.Ignored(under), after.Ignored(under)) {
		if strings.Contains(warning, " "+path+" has no effect") || strings.Contains(warning, " "+section+" has no") {
			t.Log(warning)
			return
		}
	}
	o := scenarios.Options{Subject: under}
	changed := after.Run(1, o)
	if section == "expect" && changed.Verdict == scenarios.Inconclusive {
		t.Log(changed.Line())
		return
	}
	for _, note := range changed.Omissions {
		// A partition has had its effect even if no client got through, so that note does not count.
		if aboutEntry(note) && section == "timeline" && !strings.Contains(note.Reason, "acknowledged") {
			t.Log(note)
			return
		}
	}
	same := outcome(t, new(before.Run(1, o))) == outcome(t, &changed)
	require.False(t, same, "the key has no effect, and nothing says so: %s", changed.Line())
}

func hasKey(source []byte, path string) bool {
	return slices.ContainsFunc(script.Written(source, nil), func(key script.Key) bool { return key.Path == path })
}

func aboutEntry(note noeffect.Note) bool { return note.Line > 0 || note.Topic == "messages" }

// outcome is what a user can see of a run, less the notes on the timeline, because examples start from an idle entry.
func outcome(t *testing.T, r *scenarios.Result) string {
	var history strings.Builder
	if r.History != nil {
		require.NoError(t, checker.WriteHistory(&history, r.History))
	}
	notes := slices.DeleteFunc(slices.Clone(r.Omissions), aboutEntry)
	return fmt.Sprint(r.Fingerprint, r.Verdict, r.Property, r.At, r.Checked, r.NotJudged, r.Reached, notes,
		history.String())
}

// SchemaKeys returns the paths, as in [script.Key], of the keys that have no keys within.
func SchemaKeys(t *testing.T) []string {
	var root jsonschema.Schema
	require.NoError(t, json.Unmarshal(script.Schema(), &root))
	paths := map[string]bool{}
	var walk func(s *jsonschema.Schema, prefix string)
	walk = func(s *jsonschema.Schema, prefix string) {
		if name, ok := strings.CutPrefix(s.Ref, "#/$defs/"); ok {
			walk(root.Defs[name], prefix)
		}
		for _, form := range append(slices.Clip(s.AnyOf), s.Items) {
			if form != nil {
				walk(form, prefix)
			}
		}
		for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
			if prefix+key != "timeline.timeline" { // the entries of a repeat are like all others
				delete(paths, strings.TrimSuffix(prefix, "."))
				paths[prefix+key] = true
				walk(s.Properties[key], prefix+key+".")
			}
		}
	}
	walk(&root, "")
	require.Contains(t, paths, "timeline.disk.sync")
	return slices.Sorted(maps.Keys(paths))
}
