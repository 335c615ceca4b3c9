package serverclient

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/serverfile"
)

// Successes holds the responses to requests that have taken effect.
type Successes struct {
	// Alike answered the same operation as the refusal in question, and Others any other.
	Alike, Others []*Response
	// Names are the names of the nodes, which any response may mention.
	Names []string
}

var (
	// outcomeField matches the names of fields in which a number is an outcome, rather than an index or a node.
	outcomeField = regexp.MustCompile(`(?i)code|status|result|state|err|success|ok`)
	digits       = regexp.MustCompile(`\d+`)
	word         = regexp.MustCompile(`[\w.-]+|\\.`)
)

// Distinguish returns the descriptions that fit a response and none of the successes. It returns nil if the response
// differs from them only in numbers, names of nodes, or parts that differ among the successes too.
func (s Successes) Distinguish(response *Response) (refusals []serverfile.Match) {
	all := slices.Concat(s.Alike, s.Others)
	if !slices.ContainsFunc(all, func(r *Response) bool { return r.Status == response.Status }) {
		return []serverfile.Match{{Code: response.Status}}
	}
	// Other refusals may be worded differently, so each part that differs gets its most general pattern.
	addFirst := func(patterns ...string) {
		for _, text := range patterns {
			pattern, err := regexp.Compile(text)
			if err == nil && pattern.Match(response.Body) &&
				!slices.ContainsFunc(all, func(r *Response) bool { return pattern.Match(r.Body) }) {
				refusals = append(refusals, serverfile.Match{Pattern: pattern})
				return
			}
		}
	}
	fields := jsonFields(response)
	if len(fields) == 0 {
		body := func(r *Response) string { return strings.TrimSpace(string(r.Body)) }
		addFirst(s.valuePatterns(`^\s*`, `\s*$`, response, body, true)...)
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		key := `"` + regexp.QuoteMeta(name) + `":`
		value := func(r *Response) string { return string(jsonFields(r)[name]) }
		values := s.valuePatterns(key+` *`, `\s*[,}]`, response, value, outcomeField.MatchString(name))
		addFirst(append([]string{key}, values...)...)
	}
	return refusals
}

// valuePatterns returns patterns for the first words of a part of a response, and then for the whole part. If exact is
// set, a part that is only a number counts with its value.
func (s Successes) valuePatterns(
	before, after string, response *Response, part func(*Response) string, exact bool,
) (patterns []string) {
	const minWords, maxWords = 2, 12
	add := func(shape func(text string) string) {
		differs := func(r *Response) bool { return shape(part(r)) != shape(part(s.Alike[0])) }
		if !slices.ContainsFunc(s.Alike, differs) {
			patterns = append(patterns, before+shape(part(response)))
		}
	}
	for count := minWords; count <= maxWords; count++ {
		add(func(text string) string {
			if words := strings.Split(text, " "); len(words) > count {
				return s.general(strings.Join(words[:count], " "))
			}
			return s.general(text) + after
		})
	}
	if _, err := strconv.Atoi(part(response)); err == nil && exact {
		add(func(text string) string { return regexp.QuoteMeta(text) + after })
	}
	return patterns
}

// general returns a pattern for a text with any numbers and any names of nodes.
func (s Successes) general(text string) string {
	return word.ReplaceAllStringFunc(regexp.QuoteMeta(text), func(w string) string {
		if slices.Contains(s.Names, w) {
			return `[\w.-]+`
		}
		return digits.ReplaceAllLiteralString(w, `\d+`)
	})
}

// jsonFields returns the fields of a response, or nil if it is no JSON object.
func jsonFields(r *Response) map[string]json.RawMessage {
	var fields map[string]json.RawMessage
	if json.Unmarshal(r.Body, &fields) != nil {
		return nil
	}
	return fields
}
