package script

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/stretchr/testify/require"
)

// reference is the page that users look things up in.
const reference = "../../../docs/reference/scenarios.md"

// TestReferenceIsCurrent compares the generated tables of the page with the schema. `go generate` writes them.
func TestReferenceIsCurrent(t *testing.T) {
	had, err := os.ReadFile(reference)
	require.NoError(t, err)
	want := string(had)
	schema := fileSchema()
	action, expectation := schema.Defs["entry"].AnyOf[0], schema.Defs["expectation"]
	except := func(s *jsonschema.Schema, keys ...string) *jsonschema.Schema {
		some := *s
		some.PropertyOrder = slices.DeleteFunc(slices.Clone(s.PropertyOrder), func(key string) bool { return slices.Contains(keys, key) })
		return &some
	}
	only := func(s *jsonschema.Schema, keys ...string) *jsonschema.Schema {
		some := *s
		some.PropertyOrder = keys
		return &some
	}
	for name, table := range map[string]string{
		"file":         keys(schema),
		"cluster":      keys(schema.Properties["cluster"]),
		"network":      keys(schema.Properties["network"]),
		"clients":      keys(schema.Properties["clients"]),
		"triggers":     keys(only(action, "at", "during", "when", "after", "delay", "for", "until")),
		"actions":      keys(except(action, "at", "during", "when", "after", "delay", "for", "until")),
		"repeat":       keys(schema.Defs["entry"].AnyOf[1]),
		"expectations": keys(except(expectation, metricNames...)),
		"counts":       keys(only(expectation, metricNames...)),
	} {
		begin, end := "<!-- generated: "+name+" -->\n", "<!-- end -->\n"
		before, rest, ok := strings.Cut(want, begin)
		require.True(t, ok, "%s has no mark %s", reference, begin)
		_, after, ok := strings.Cut(rest, end)
		require.True(t, ok, "%s: no %s follows %s", reference, end, begin)
		want = before + begin + "\n" + table + "\n" + end + after
	}
	if flag.Lookup("update").Value.String() == "true" {
		require.NoError(t, os.WriteFile(reference, []byte(want), 0o644))
		return
	}
	require.True(t, want == string(had), "%s is not what the schema and the files say: run go generate ./internal/model/script", reference)
}

// What the tables do not list is explained in words.
func TestReferenceNamesEverything(t *testing.T) {
	page, err := os.ReadFile(reference)
	require.NoError(t, err)
	for _, word := range slices.Concat(selectorWords, []string{"random(2)"}, MessageNames()) {
		require.Contains(t, string(page), "`"+word+"`", "%s does not explain it", reference)
	}
}

// keys is a table of a mapping's keys. Those of a mapping within stand below it, as in network.loss.
func keys(s *jsonschema.Schema) string {
	var b strings.Builder
	defaults := slices.ContainsFunc(s.PropertyOrder, func(key string) bool { return s.Properties[key].Default != nil })
	if defaults {
		b.WriteString("| key | value | default | meaning |\n|---|---|---|---|\n")
	} else {
		b.WriteString("| key | value | meaning |\n|---|---|---|\n")
	}
	row := func(key string, p *jsonschema.Schema) {
		about := strings.ReplaceAll(p.Description, "|", `\|`)
		value := strings.Join(values(p), ", ")
		if len(value) > 120 || key == "expect" {
			value = sections[key[strings.LastIndex(key, ".")+1:]]
		}
		if !defaults {
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", key, value, about)
			return
		}
		standard := ""
		if p.Default != nil {
			standard = "`" + strings.Trim(strings.ReplaceAll(string(p.Default), `"`, ""), "{}") + "`"
			standard = strings.NewReplacer(":", ": ", ",", ", ").Replace(standard)
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", key, value, standard, about)
	}
	for _, key := range s.PropertyOrder {
		p := s.Properties[key]
		row(key, p)
		if key == "cluster" || key == "network" && s.Title != "" || key == "clients" {
			continue // these have tables of their own
		}
		for _, within := range append(p.AnyOf, p) {
			for _, sub := range within.PropertyOrder {
				if key != "when" && key != "latency" && key != "configure" { // their keys are listed elsewhere
					row(key+"."+sub, within.Properties[sub])
				}
			}
		}
	}
	return b.String()
}

// sections are where the words stand that would be too many for a table.
var sections = map[string]string{
	"always":    "`safety`, [checks](checks.md)",
	"violates":  "a [check](checks.md)",
	"expect":    "list of [expectations](#expectations)",
	"rule":      "a [rule](rules.md)",
	"interrupt": "an [activity](interruptions.md#activities)",
	"fault":     "a [fault](interruptions.md#steps-and-faults)",
	"sometimes": "[states](#states)",
	"never":     "[states](#states)",
	"needs":     "[features](../go-core.md#what-your-raft-implements)",
	"of":        "an [action](#actions)",
	"messages":  "[messages](#messages)",
	"event":     "an [event](#reacting-to-events)",
}

// forms tell what a pattern means.
var forms = map[string]string{
	aTime().Pattern:    "time",
	aWindow().Pattern:  "window",
	times().Pattern:    "time or range",
	percents().Pattern: "share",
	sizePattern:        "size",
	ratePattern:        "rate",
	namePattern:        "name",
	mutantPattern:      "name or file",
	awaitedPattern:     "`node(NAME)`",
	nodePattern:        "node",
	namedPattern:       "node",
	countPattern:       "number",
	actionNamePattern:  "name",
	filesPattern:       "pattern",
	comparisonFormat:   "comparison",
	milestoneFormat:    "`\">= N\"`, `\"> N\"`",
	lagFormat:          "`\"< N\"`, `\"<= N\"`",
	countLimitFormat:   "count limit",
	timeLimitFormat:    "time limit",
	bandwidthPattern:   "bandwidth",
}

// values says what a key may be given.
func values(s *jsonschema.Schema) []string {
	var all []string
	add := func(words ...string) {
		for _, w := range words {
			if !slices.Contains(all, w) {
				all = append(all, w)
			}
		}
	}
	switch {
	case strings.HasPrefix(s.Ref, "#/$defs/"):
		switch name := strings.TrimPrefix(s.Ref, "#/$defs/"); name {
		case "selector":
			add("nodes")
		default:
			add(name)
		}
	case len(s.Enum) > 0:
		for _, w := range s.Enum {
			add(fmt.Sprintf("`%v`", w))
		}
	case s.Pattern != "":
		form := forms[s.Pattern]
		switch {
		case strings.HasPrefix(s.Pattern, "^-?"):
			form = forms["^"+strings.TrimPrefix(s.Pattern, "^-?")] + ", may be negative"
		case form == "":
			form = "text"
		}
		add(form)
	case s.Type == "boolean":
		add("`true`", "`false`")
	case s.Type == "integer" && s.Maximum != nil:
		add(fmt.Sprintf("%.0f to %.0f", *s.Minimum, *s.Maximum))
	case s.Type == "integer":
		add("number")
	case s.Type == "array":
		add("list of " + plural(strings.Join(values(s.Items), ", ")))
	case s.Type == "object" && len(s.PropertyOrder) > 0 && len(s.PropertyOrder) <= 5:
		add("`{" + strings.Join(s.PropertyOrder, ", ") + "}`")
	case s.Type == "object":
		add("mapping")
	case s.Type == "string" || slices.Contains(s.Types, "string"):
		add("text")
	}
	for _, of := range s.AnyOf {
		if of.Type != "array" || len(s.AnyOf) == 1 || of.Items.Enum == nil {
			add(values(of)...)
		} else {
			add("a list of these")
		}
	}
	if k := slices.Index(all, "a list of these"); k >= 0 {
		all = append(slices.Delete(all, k, k+1), "a list of these")
	}
	return all
}

func plural(word string) string {
	switch word {
	case "entry":
		return "entries"
	case "nodes":
		return "nodes"
	}
	return word + "s"
}

func TestReportsNameTheirSource(t *testing.T) {
	for _, file := range BuiltInFiles(t, "reports/*.yaml") {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Regexp(t, reportSource, string(text), "%s names no issue or pull request as its source", file)
	}
}

var reportSource = regexp.MustCompile(`(?m)^# Source: (https://github\.com/([^/\s]+/[^/\s]+)/(?:issues|pull)/(\d+))\.$`)
