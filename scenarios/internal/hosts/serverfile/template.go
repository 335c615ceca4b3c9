package serverfile

import (
	"encoding/base64"
	"regexp"
	"strconv"
	"strings"

	"raftsim/scenarios/script"
)

// Template is text with placeholders: {name}, {name|base64}, {name|onoff} or {name/N}. {{name}} is a literal {name}.
type Template struct {
	script.Position
	Text string
}

// Vars holds the values of placeholders.
type Vars map[string]string

var placeholder = regexp.MustCompile(`\{\{[a-z_]+\}\}|\{([a-z_]+)([|/]\w*)?\}`)

// Expand substitutes the placeholders.
func (t *Template) Expand(vars Vars) string {
	return t.ExpandEscaped(vars, func(value string) string { return value })
}

// ExpandEscaped substitutes the placeholders, passing each value through escape.
func (t *Template) ExpandEscaped(vars Vars, escape func(string) string) string {
	return placeholder.ReplaceAllStringFunc(t.Text, func(match string) string {
		inner := match[1 : len(match)-1]
		if inner[0] == '{' {
			return inner
		}
		if name, ok := strings.CutSuffix(inner, "|base64"); ok {
			return escape(base64.StdEncoding.EncodeToString([]byte(vars[name])))
		}
		if name, ok := strings.CutSuffix(inner, "|onoff"); ok {
			return strings.NewReplacer("true", "on", "false", "off").Replace(vars[name])
		}
		if name, divisor, ok := strings.Cut(inner, "/"); ok {
			return strconv.Itoa(max(1, number(vars[name])/max(1, number(divisor))))
		}
		return escape(vars[inner])
	})
}

// number returns the value of a decimal integer, or 0 for any other text.
func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0
	}
	return n
}

// Uses reports whether the template contains the named placeholder.
func (t *Template) Uses(name string) bool {
	for _, match := range placeholder.FindAllStringSubmatch(t.Text, -1) {
		if match[1] == name {
			return true
		}
	}
	return false
}

// ExpandAll expands a command line, one argument per template.
func ExpandAll(templates []Template, vars Vars) []string {
	args := make([]string, len(templates))
	for i := range templates {
		args[i] = templates[i].Expand(vars)
	}
	return args
}
