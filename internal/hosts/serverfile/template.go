package serverfile

import (
	"encoding/base64"
	"regexp"
	"strconv"
	"strings"

	"raftsim/internal/model/script"
)

// Template is text with placeholders: {name}, {name|filter}, {name/N}, {id+N} or {id-N}. {{name}} is a literal {name}.
type Template struct {
	script.Position
	Text string
}

// Vars holds the values of placeholders.
type Vars map[string]string

var placeholder = regexp.MustCompile(`\{\{[a-z_]+\}\}|\{([a-z_]+)([|/]\w*)?\}|\{(id|member_id)([+-]\d{1,5})\}`)

// HereDir is the value of {here}: the path at which guests see the directory of the server file.
const HereDir = "/app"

// openBrace stands for "{" where doubled braces do not, as before a filter.
const openBrace = "{open_brace}"

// Escape returns a template that expands to the text.
func Escape(text string) string {
	text = placeholder.ReplaceAllStringFunc(text, func(match string) string {
		if strings.ContainsAny(match, "|/+-") {
			return openBrace + match[1:]
		}
		return "{" + match + "}"
	})
	return variable.ReplaceAllStringFunc(text, func(match string) string { return openBrace + match[1:] })
}

// nameAndFilter splits a match of placeholder. The name is empty for a literal.
func nameAndFilter(match []string) (name, filter string) {
	return match[1] + match[3], match[2] + match[4]
}

// argsFilter turns a list into one argument per element.
const argsFilter = "|args"

func listFilters() []string { return []string{"|lines", "|spaces", argsFilter} }

// SetList defines a placeholder whose value is a list. Without a filter, commas join its elements.
func (v Vars) SetList(name string, elements []string) {
	v[name] = strings.Join(elements, ",")
	v[name+"|lines"], v[name+"|spaces"] = strings.Join(elements, "\n"), strings.Join(elements, " ")
	v[name+argsFilter] = strings.Join(elements, "\n")
}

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
		if match == openBrace {
			return "{"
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
		if i := strings.IndexAny(inner, "+-"); i >= 0 {
			return strconv.Itoa(number(vars[inner[:i]]) + number(inner[i:]))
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
		if used, _ := nameAndFilter(match); used == name {
			return true
		}
	}
	return false
}

// ExpandAll expands a command line. Each template gives one argument, except for a list with the filter args.
func ExpandAll(templates []Template, vars Vars) []string {
	args := make([]string, 0, len(templates))
	for _, t := range templates {
		if arg := t.Expand(vars); !strings.HasSuffix(t.Text, argsFilter+"}") {
			args = append(args, arg)
		} else if arg != "" {
			args = append(args, strings.Split(arg, "\n")...)
		}
	}
	return args
}
