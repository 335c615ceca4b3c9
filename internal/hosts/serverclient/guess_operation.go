package serverclient

import (
	"cmp"
	"encoding/base64"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/framing"
)

// A store's other requests resemble its write. This file derives them from the write, the read and the source.

// derivation collects the guesses for one operation.
type derivation struct {
	name serverfile.OperationName
	// verbs are the usual words for the operation, and methods its usual HTTP methods.
	verbs, methods []string
	kind           string
	guesses        []*Guess
	seen           map[string]bool
}

// GuessOperation returns likely requests for an operation that a client lacks, the likeliest first. Each holds only the
// keys that are to be added to the client.
func GuessOperation(
	name serverfile.OperationName, client *serverfile.Client, schema *framing.Schema, routes *Routes,
) []*Guess {
	words := map[serverfile.OperationName][2]string{
		serverfile.OpRead:      {"get read query fetch lookup", "GET"},
		serverfile.OpDelete:    {"delete del remove", "DELETE POST"},
		serverfile.OpAppend:    {"append", "POST PATCH PUT"},
		serverfile.OpIncrement: {"increment incr inc counter counters add", "POST PUT"},
		serverfile.OpCounter:   {"get counter counters count", "GET"},
	}[name]
	d := &derivation{
		name: name, verbs: strings.Fields(words[0]), methods: strings.Fields(words[1]), kind: client.Kind(),
		seen: map[string]bool{},
	}
	operations := client.Operations()
	models := []*serverfile.Operation{operations[serverfile.OpWrite], operations[serverfile.OpRead]}
	if name == serverfile.OpCounter {
		models = []*serverfile.Operation{operations[serverfile.OpIncrement]}
	}
	for _, model := range models {
		switch {
		case model == nil:
		case model.HTTP != nil:
			d.fromHTTP(model.HTTP)
		case model.Call != nil:
			d.fromCall(model.Call, schema)
		case model.Message != nil:
			d.fromMessage(model.Message, &routes.api)
		default:
			for _, verb := range d.verbs {
				for _, text := range d.withValues(model.Line.Text) {
					d.add(withVerb(text, verb), text != withVerb(text, verb))
				}
			}
		}
	}
	if d.kind == "http" {
		d.fromRoutes(models[0].HTTP, routes)
	}
	return d.guesses
}

// add keeps a request if it is new, has the placeholders that the operation needs, and is plausible.
func (d *derivation) add(request any, plausible bool) {
	text := compactJSON(request)
	if plausible && !d.seen[text] && strings.Contains(text, "{key") &&
		strings.Contains(text, "{value") == (d.name == serverfile.OpAppend) {
		d.seen[text] = true
		d.guesses = append(d.guesses, guessOf(d.kind, object{string(d.name): request}))
	}
}

var (
	valuePlaceholder = regexp.MustCompile(`\{value(\|base64)?\}`)
	// valueMember matches the member of a JSON object or a query that holds the value, and valueWord any other use.
	valueMember = regexp.MustCompile(
		`"[\w.]+": *"\{value(\|base64)?\}", *|(, *)?"[\w.]+": *"\{value(\|base64)?\}"|\w+=\{value\}&|[?&]\w+=\{value\}`)
	valueWord = regexp.MustCompile(`[ /=]?\{value(\|base64)?\}`)
	amount    = regexp.MustCompile(`(?i)("(?:delta|amount|by|step|value|n)[.\w]*": *"?)\{number\}`)
)

// withValues returns the text of a write with the values that the operation may take.
func (d *derivation) withValues(text string) []string {
	if d.name == serverfile.OpAppend {
		return []string{text}
	}
	text = amount.ReplaceAllString(text, "${1}1")
	texts := []string{valueWord.ReplaceAllString(valueMember.ReplaceAllString(text, ""), "")}
	if d.name == serverfile.OpIncrement {
		texts = append(texts, valuePlaceholder.ReplaceAllString(text, "1"))
	}
	return texts
}

// withVerb replaces the words that name an operation, and keeps their case.
func withVerb(text, verb string) string {
	return camelWord.ReplaceAllStringFunc(text, func(word string) string {
		switch {
		case hasWord(word, "set put write insert get read increment incr inc") < 0:
			return word
		case word == strings.ToLower(word):
			return verb
		case word == strings.ToUpper(word):
			return strings.ToUpper(verb)
		}
		return strings.ToUpper(verb[:1]) + verb[1:]
	})
}

// splitURL returns the scheme with the host, the path, and the query with its question mark.
func splitURL(url string) (origin, path, query string) {
	if i := strings.IndexByte(url, '?'); i >= 0 {
		url, query = url[:i], url[i:]
	}
	scheme, rest, _ := strings.Cut(url, "://")
	host, _, _ := strings.Cut(rest, "/")
	return scheme + "://" + host, rest[len(host):], query
}

// addHTTP adds a request for each method. A key that is in the body may also belong in the URL.
func (d *derivation) addHTTP(methods []string, url, body string) {
	for _, method := range methods {
		if !strings.Contains(url, "{key") && !strings.Contains(url, "?") && d.name != serverfile.OpAppend {
			d.add(object{"method": method, "url": url + "?key={key}"}, true)
			d.add(object{"method": method, "url": strings.TrimSuffix(url, "/") + "/{key}"}, true)
		}
		request := object{"method": method, "url": url}
		if body != "" && body != "{}" && (method != http.MethodGet || !strings.Contains(url, "{key")) {
			request["body"] = body
		}
		d.add(request, true)
	}
}

func (d *derivation) fromHTTP(model *serverfile.Request) {
	origin, path, query := splitURL(model.URL.Text)
	method, body := cmp.Or(model.Method.Text, http.MethodGet), ""
	if model.Body != nil {
		method, body = cmp.Or(model.Method.Text, http.MethodPost), model.Body.Text
	}
	targets := d.withValues(path + query)
	for i, body := range d.withValues(body) {
		target := targets[i]
		if d.name != serverfile.OpIncrement { // only the HTTP method differs
			d.addHTTP(d.methods[:1], origin+target, body)
		}
		if d.name == serverfile.OpAppend {
			d.addHTTP([]string{http.MethodPatch}, origin+target, body)
		}
		for _, verb := range d.verbs {
			if withVerb(target+body, verb) != target+body {
				d.addHTTP(addOnce(slices.Clone(d.methods), method), origin+withVerb(target, verb), withVerb(body, verb))
				continue
			}
			path, query, hasQuery := strings.Cut(target, "?")
			if hasQuery {
				query = "?" + query
			}
			dir, hasKey := strings.CutSuffix(path, "/{key}")
			key, parent := path[len(dir):], dir[:max(0, strings.LastIndexByte(dir, '/'))]
			paths := []string{parent + "/" + verb + key, dir + "/" + verb + key}
			if hasKey {
				paths = append(paths, path+"/"+verb)
			}
			for _, path := range paths {
				d.addHTTP(d.methods, origin+path+query, body)
			}
		}
		if d.name == serverfile.OpRead { // a write without a value
			d.addHTTP([]string{method}, origin+target, body)
		}
	}
}

// fromRoutes adds the routes in the source whose words or method suggest the operation.
func (d *derivation) fromRoutes(model *serverfile.Request, routes *Routes) {
	origin, _, _ := splitURL(model.URL.Text)
	for _, prefix := range routes.mounts() {
		for _, r := range routes.all {
			byMethod := r.method == d.methods[0] && r.method != http.MethodPost
			if !byMethod && !d.names(r.path) {
				continue
			}
			methods := d.methods
			if r.method != "" {
				methods = []string{r.method}
			}
			for _, path := range fillPath(mounted(prefix, r.path)) {
				for _, target := range d.withValues(path + r.query) {
					for _, body := range []string{r.body, pairBody, "{value}"} {
						for _, body := range d.withValues(body) {
							d.addHTTP(methods, origin+target, body)
						}
					}
				}
			}
		}
	}
}

// names reports whether the name of a route or a method suggests the operation.
func (d *derivation) names(name string) bool {
	return hasWord(name, strings.Join(d.verbs, " ")) >= 0 && hasWord(name, clusterWords) < 0
}

func (d *derivation) fromCall(model *serverfile.Call, schema *framing.Schema) {
	add := func(m protoreflect.MethodDescriptor, request string, plausible bool) {
		d.add(object{"method": framing.Path(m)[1:], "request": request}, plausible)
	}
	for _, m := range clientMethods(schema, d.names) {
		for _, request := range d.withValues(compactJSON(fill(m.Input(), d.verbs[0]+" {key}", 3))) {
			add(m, request, true)
		}
	}
	if m, err := schema.Method(model.Method.Text); err == nil {
		for _, verb := range d.verbs {
			for _, request := range d.withValues(model.Request.Text) {
				add(m, withVerb(request, verb), request != withVerb(request, verb) || d.name == serverfile.OpRead)
			}
		}
	}
}

func (d *derivation) fromMessage(model *serverfile.Message, api *goAPI) {
	add := func(method, args string, plausible bool) {
		message := object{"args": args}
		if method != "" {
			message["method"] = method
		}
		d.add(message, plausible)
	}
	method := model.Method.Text
	for _, verb := range d.verbs {
		for _, args := range d.withValues(model.Args.Text) {
			add(withVerb(method, verb), withVerb(args, verb), method+args != withVerb(method+args, verb))
			add(method, withVerb(args, verb), args != withVerb(args, verb))
		}
	}
	for _, route := range api.calls(func(name string) bool { return method != "" && d.names(name) }) {
		method, _ := route[0]["method"].(string)
		text := "{key}"
		if fields, isStruct := route[0]["args"].(object); isStruct {
			text = withVerb(compactJSON(fields), d.verbs[0])
		}
		for _, args := range d.withValues(text) {
			add(method, args, true)
		}
	}
}

// withResponseKey returns a copy of a guess in which a key describes the response to an operation.
func (g *Guess) withResponseKey(name serverfile.OperationName, key string, value any) *Guess {
	other := g.replace("", "")
	keys, _ := other.client[g.Protocol()].(object)
	if request, ok := keys[string(name)].(object); ok {
		keys = request
	}
	keys[key] = value
	return other
}

// Locate returns a guess for each place at which the response to a read of a key has the value that it should have.
func (g *Guess) Locate(name serverfile.OperationName, r *Response, key, value string) (located []*Guess) {
	body := strings.TrimSpace(string(r.Body))
	if r.value != nil && *r.value == value || r.protocol != "line" && body == value {
		return []*Guess{g}
	}
	if before, _, found := strings.Cut(body, value); r.protocol == "line" && found && name == serverfile.OpRead {
		// The group takes only values of the workload, because a line may also be an error.
		pattern := "^" + general(strings.ReplaceAll(before, key, "\x00")) + `((?:c\d+-\d+\.*)+|alive|\d+|)(?:"|\s*$)`
		return []*Guess{g.withResponseKey(name, "value", strings.ReplaceAll(pattern, "\x00", `\w+`))}
	}
	var visit func(path string, node any)
	visit = func(path string, node any) {
		switch node := node.(type) {
		case object:
			for _, field := range slices.Sorted(maps.Keys(node)) {
				visit(path+"."+strings.ReplaceAll(field, key, "{key}"), node[field])
			}
		case []any:
			for i, element := range node {
				visit(path+"."+strconv.Itoa(i), element)
			}
		default:
			at := g.withResponseKey(name, "value", cmp.Or(strings.TrimPrefix(path, "."), "."))
			if text := lookup(node, ""); text == value {
				located = append(located, at)
			} else if text == base64.StdEncoding.EncodeToString([]byte(value)) {
				located = append(located, at.withResponseKey(name, "base64", true))
			}
		}
	}
	if document, err := decodeJSON(r.Body); err == nil && r.protocol != "line" {
		visit("", document)
	}
	return located
}

// Describe names the request of an operation, without the parts that may hold credentials.
func (g *Guess) Describe(name serverfile.OperationName) string {
	keys, _ := g.client[g.Protocol()].(object)
	request, _ := keys[string(name)].(object)
	method, _ := request["method"].(string)
	if url, ok := request["url"].(string); ok {
		_, path, _ := splitURL(url)
		return method + " " + path
	}
	if line, ok := keys[string(name)].(string); ok && g.Protocol() == "redis" {
		return "the Redis command " + line
	} else if ok {
		return "the line " + line
	}
	args, isText := request["args"].(string)
	if !isText {
		args = compactJSON(request["args"])
	}
	return cmp.Or(method, "the gob value "+args)
}

// Respell returns the client's write with other words for its command, and with the other usual forms of a JSON body.
// A state machine may ignore a command that it does not know, or take a field's name for a key, so an entry does not
// prove that the request is right.
func Respell(client *serverfile.Client) (writes []*Guess) {
	var key, text string
	switch write := client.Operations()[serverfile.OpWrite]; {
	case write.HTTP != nil && write.HTTP.Body != nil:
		key, text = "body", write.HTTP.Body.Text
	case write.Call != nil:
		key, text = "request", write.Call.Request.Text
	case write.Message != nil:
		key, text = "args", write.Message.Args.Text
	case write.Line != nil:
		text = write.Line.Text
	}
	for verb := range strings.FieldsSeq("set SET Set put PUT Put") {
		var other any = writeVerb.ReplaceAllLiteralString(text, verb)
		if other == text {
			continue
		}
		if key != "" {
			other = object{key: other}
		}
		writes = append(writes, guessOf(client.Kind(), object{"write": other}))
	}
	bodies := []string{valueBody, mapBody, pairBody, "{value}"} // a state machine that parses JSON may die of the last
	if key == "body" && slices.Contains(bodies, text) {
		for _, body := range slices.DeleteFunc(bodies, func(body string) bool { return body == text }) {
			writes = append(writes, guessOf(client.Kind(), object{"write": object{key: body}}))
		}
	}
	return writes
}

var writeVerb = regexp.MustCompile(`(?i)\b(set|put)\b`)
