package sweep

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/model/script"
)

// Axis is one --vary flag: a key, or several keys that change together, and the values to try.
type Axis struct {
	Keys []string
	// Steps has one value per key in each element.
	Steps [][]string
}

// ParseAxis parses KEY=A,B,C, or KEY1+KEY2=A1+A2,B1+B2 for keys that change together.
func ParseAxis(text string) (Axis, error) {
	keys, values, ok := strings.Cut(text, "=")
	a := Axis{Keys: split(keys, '+')}
	if !ok || slices.Contains(a.Keys, "") {
		return Axis{}, errors.New("want KEY=A,B,C, as in cluster.heartbeat=20ms,50ms")
	}
	for _, value := range split(values, ',') {
		step := split(value, '+')
		switch {
		case slices.Contains(step, ""):
			return Axis{}, errors.New("a value is empty")
		case len(step) != len(a.Keys):
			return Axis{}, fmt.Errorf("%q does not have one value for each key of %s; join values with +", value, keys)
		case slices.ContainsFunc(a.Steps, func(s []string) bool { return slices.Equal(s, step) }):
			return Axis{}, fmt.Errorf("%q is given twice", value)
		}
		a.Steps = append(a.Steps, step)
	}
	return a, nil
}

// split splits text at the separators outside of YAML's brackets and quotes, and trims the parts.
func split(text string, separator rune) []string {
	var parts []string
	var quote rune
	depth, start := 0, 0
	for i, c := range text {
		switch {
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"' || c == '\'':
			quote = c
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		case c == separator && depth == 0:
			parts = append(parts, strings.TrimSpace(text[start:i]))
			start = i + 1
		}
	}
	return append(parts, strings.TrimSpace(text[start:]))
}

// Name returns the keys as they were given.
func (a Axis) Name() string { return strings.Join(a.Keys, " + ") }

// Label returns the values of a step.
func (a Axis) Label(step int) string { return strings.Join(a.Steps[step], " + ") }

func (a Axis) settings(step int) []script.Setting {
	settings := make([]script.Setting, len(a.Keys))
	for i, key := range a.Keys {
		settings[i] = script.Setting{Key: key, Value: a.Steps[step][i]}
	}
	return settings
}

// checkOverlap refuses keys of which one would overwrite another.
func checkOverlap(axes []Axis) error {
	dotted := strings.NewReplacer("[", ".", "]", "")
	var seen []string
	for _, a := range axes {
		for _, key := range a.Keys {
			for _, earlier := range seen {
				if strings.HasPrefix(dotted.Replace(earlier)+".", dotted.Replace(key)+".") {
					return fmt.Errorf("%s would overwrite %s; vary each key once", key, earlier)
				}
			}
			seen = append(seen, key)
		}
	}
	return nil
}
