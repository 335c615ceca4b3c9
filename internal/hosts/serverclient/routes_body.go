package serverclient

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/record"
)

var (
	// bodyField matches req.body.x, data["x"] and payload.get("x"), and queryField their like for a query.
	bodyField = regexp.MustCompile(
		`\b(?:body|data|json|payload|req|request)(?:\??\.get\(["'](\w+)|\[["'](\w+))|\bbody\??\.(\w+)\b[^(]`)
	queryField = regexp.MustCompile(
		`(?:(?:Query\(\)\.Get|Query|FormValue|args\.get)\(["']|(?:args|params|query)\[["']|\bquery\.)(\w+)`)
	// destructured matches { a, b } = req.body.
	destructured = regexp.MustCompile(`\{([\w\s,]+)\}\s*=\s*[\w.]*\bbody\b`)

	// recordType matches a struct of Go or Rust, or a model class of Python, with its name and its lines.
	recordType = regexp.MustCompile(
		`(\w+)(?: :=)? struct ?\{([^{}]*(?:\{\}[^{}]*)*)\}|struct (\w+) \{([^{}]*)\}|` +
			`class (\w+)\(BaseModel\):((?:\r?\n +.*)+)`)
	typedField = regexp.MustCompile(`(?m)(?:^|;)\s*(?:pub )?(\w+):?[ \t]+([^\s,;]+)(?:[^;\n]*json:"(\w+))?`)
)

// handlerFields returns the query and the JSON body with the fields that a handler reads. Either may be empty.
func handlerFields(handler string) (query, body string) {
	var fields []sourceField
	for _, m := range bodyField.FindAllStringSubmatch(handler, -1) {
		fields = append(fields, sourceField{name: m[1] + m[2] + m[3]})
	}
	for _, m := range destructured.FindAllStringSubmatch(handler, -1) {
		for name := range strings.FieldsSeq(strings.ReplaceAll(m[1], ",", " ")) {
			fields = append(fields, sourceField{name: name})
		}
	}
	for _, m := range queryField.FindAllStringSubmatch(handler, -1) {
		if name := m[1]; !strings.Contains(query, "&"+name+"=") && hasWord(name, optionWords) < 0 {
			query += "&" + name + "=" + textFor(name, "set")
		}
	}
	return strings.Replace(query, "&", "?", 1), bodyWith(fields)
}

// requestTypes returns a JSON body for each type whose name suggests a client's request.
func requestTypes(text string) (bodies []string) {
	for _, m := range recordType.FindAllStringSubmatch(text, -1) {
		name := m[1] + m[3] + m[5]
		var fields []sourceField
		for _, f := range typedField.FindAllStringSubmatch(m[2]+m[4]+m[6], -1) {
			fields = append(fields, sourceField{name: cmp.Or(f[3], f[1]), kind: f[2]})
		}
		isRaft := slices.ContainsFunc(fields, func(f sourceField) bool { return hasWord(f.name, "term") >= 0 })
		if hasWord(name, requestWords) >= 0 && hasWord(name, otherWords) < 0 &&
			!isRaft && fields != nil {
			bodies = append(bodies, bodyWith(fields))
		}
	}
	return bodies
}

// sourceField is a field of a request. kind is its type as the source writes it, or "".
type sourceField struct{ name, kind string }

var (
	numberKind = regexp.MustCompile(`^\*?(?:u?int\d*|float\d*|[uif](?:\d+|size))$`)
	textKind   = regexp.MustCompile(`(?i)^(?:\*?string|str|any|interface\{\}|Option(?:al)?[<[]str.*|)$`)
)

// bodyWith returns a JSON object in which each field has the value that its name and type suggest, or "".
func bodyWith(fields []sourceField) string {
	command := commands()[0]
	if slices.ContainsFunc(fields, func(f sourceField) bool { return hasWord(f.name, "key") >= 0 }) {
		command = "set"
	}
	var members []string
	for i, f := range fields {
		value := strconv.Quote(textFor(f.name, command))
		switch {
		case slices.Index(fields, f) < i || hasWord(f.name, optionWords) >= 0 || f.kind == "bool":
			continue
		case numberKind.MatchString(f.kind):
			value = "{number}"
		case f.kind == "[]byte":
			value = `"{value|base64}"`
		case strings.HasPrefix(f.kind, "[]") || hasWord(f.kind, "list vec") >= 0:
			value = "[]"
		case !textKind.MatchString(f.kind):
			value = "{}"
		}
		members = append(members, fmt.Sprintf("%q: %s", f.name, value))
	}
	if members == nil {
		return ""
	}
	return "{" + strings.Join(members, ", ") + "}"
}

// AddRequest adds a request that one of the project's own clients has sent. A guess is cached and printed, so it drops
// a request that has a credential or one of the private values.
func (r *Routes) AddRequest(path string, body record.Value, private []string) {
	path, _, _ = strings.Cut(path, "?")
	if body.Kind == record.Object && !strings.ContainsAny(path, "{}") && !pathReveals(path, private) &&
		!bodyReveals(body, private) {
		r.add(route{path: path, body: observedBody("", body), rank: -4})
	}
}

// observedBody returns a value as JSON, with placeholders for the fields that must differ between writes.
func observedBody(name string, v record.Value) string {
	var parts []string
	for _, f := range v.Fields {
		if v.Kind == record.Object {
			parts = append(parts, quote(f.Name)+": "+observedBody(f.Name, f.Value))
		} else {
			parts = append(parts, observedBody(name, f.Value))
		}
	}
	switch {
	case v.Kind == record.Object:
		return "{" + strings.Join(parts, ", ") + "}"
	case v.Kind == record.List:
		return "[" + strings.Join(parts, ", ") + "]"
	case v.Kind == record.Int && hasWord(name, "id seq sequence serial") >= 0:
		return "{number}"
	case v.Kind == record.Int:
		return strconv.FormatInt(v.Int, 10)
	case v.Kind == record.Bool:
		return strconv.FormatBool(v.Int != 0)
	case v.Kind == record.Text && hasWord(name, "key value id") >= 0:
		return strconv.Quote(textFor(name, ""))
	case v.Kind == record.Text:
		return quote(v.Text)
	}
	return "null"
}

// quote returns a template for a JSON string.
func quote(text string) string {
	quoted, err := json.Marshal(text)
	if err != nil {
		panic(err) // every string can be encoded
	}
	return serverfile.Escape(string(quoted))
}
