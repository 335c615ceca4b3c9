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

// Refusal recognizes the responses with which a server declines a request although their status means success. It is an
// item of client.unknown: a pattern, or else a status.
type Refusal struct {
	Status  int
	Pattern string
}

// String returns the refusal as YAML.
func (r Refusal) String() string {
	if r.Pattern == "" {
		return strconv.Itoa(r.Status)
	}
	return "'" + strings.ReplaceAll(r.Pattern, "'", "''") + "'"
}

// Match returns the refusal as a parsed server file holds it.
func (r Refusal) Match() (serverfile.Match, error) {
	if r.Pattern == "" {
		return serverfile.Match{Code: r.Status}, nil
	}
	pattern, err := regexp.Compile(r.Pattern)
	return serverfile.Match{Pattern: pattern}, err
}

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

// Distinguish returns a description that fits a response and none of the successes. It reports false if the response
// differs from them only in numbers, names of nodes, or parts that differ among the successes too.
func (s Successes) Distinguish(response *Response) (Refusal, bool) {
	all := slices.Concat(s.Alike, s.Others)
	if !slices.ContainsFunc(all, func(r *Response) bool { return r.Status == response.Status }) {
		return Refusal{Status: response.Status}, true
	}
	for _, text := range s.patterns(response) {
		pattern, err := regexp.Compile(text)
		if err == nil && pattern.Match(response.Body) &&
			!slices.ContainsFunc(all, func(r *Response) bool { return pattern.Match(r.Body) }) {
			return Refusal{Pattern: text}, true
		}
	}
	return Refusal{}, false
}

// patterns returns patterns for a response. The most general come first, because other refusals may be worded a little
// differently.
func (s Successes) patterns(response *Response) []string {
	fields := jsonFields(response)
	if len(fields) == 0 {
		body := func(r *Response) string { return strings.TrimSpace(string(r.Body)) }
		return s.valuePatterns(`^\s*`, `\s*$`, response, body, true)
	}
	var present, values []string
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		key := `"` + regexp.QuoteMeta(name) + `":`
		value := func(r *Response) string { return string(jsonFields(r)[name]) }
		present = append(present, key)
		values = append(values, s.valuePatterns(key+` *`, `\s*[,}]`, response, value, outcomeField.MatchString(name))...)
	}
	return append(present, values...)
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
