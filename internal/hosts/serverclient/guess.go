package serverclient

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
)

type object = map[string]any

// Guess is a client whose write might make a server append an entry. It reaches the server at {ip}:{port}.
type Guess struct {
	client  object
	unknown []string
	// response describes the response of a gRPC method.
	response protoreflect.MessageDescriptor
}

// JSON returns the guess as the value of a server file's key client.
func (g *Guess) JSON() string {
	client := maps.Clone(g.client)
	if g.unknown != nil {
		client["unknown"] = g.unknown
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(client); err != nil {
		panic(err) // the value holds only what JSON can express
	}
	return strings.TrimSpace(text.String())
}

// WithNewKeys returns a guess that writes to another key each time, or nil if g does so or has no key.
func (g *Guess) WithNewKeys() *Guess {
	const newKey = "{key}-{number}"
	text := g.JSON()
	if !strings.Contains(text, "{key}") || strings.Contains(text, newKey) {
		return nil
	}
	other := &Guess{response: g.response}
	if err := json.Unmarshal([]byte(strings.ReplaceAll(text, "{key}", newKey)), &other.client); err != nil {
		panic(err) // only the contents of strings have changed
	}
	return other
}

// Family holds the guesses of one protocol, the likeliest first. The guesses of a route differ only in their bodies.
type Family [][]*Guess

// GuessWrites returns likely writes for a port of a server whose Raft messages have the protocol. ofPeers says that
// other nodes connect to the port, which a request in another protocol could then upset.
func GuessWrites(schema *framing.Schema, routes *Routes, protocol record.Protocol, ofPeers bool) []Family {
	switch {
	case protocol == record.Raftd:
		return []Family{{{BuiltinClient("raftd")}}}
	case protocol == record.Etcd:
		return []Family{{{BuiltinClient("etcd")}}}
	case !ofPeers:
		return []Family{guessGRPC(schema), guessHTTP(), routes.Family()}
	case protocol == record.GRPC:
		return []Family{guessGRPC(schema)}
	case protocol == record.HTTP:
		return []Family{guessHTTP(), routes.Family()}
	}
	return nil
}

// BuiltinClient returns the client of a built-in server file, for any port.
func BuiltinClient(name string) *Guess {
	client, _ := serverfile.BuiltinSettings(name)["client"].(object)
	return NewGuess(client)
}

// NewGuess returns a guess with the value of a server file's key client.
func NewGuess(client map[string]any) *Guess { return &Guess{client: client} }

// Protocol returns the guess's key in client, if that is http or grpc, and otherwise "".
func (g *Guess) Protocol() string {
	for _, key := range []string{"http", "grpc"} {
		if g.client[key] != nil {
			return key
		}
	}
	return ""
}

const address = "{ip}:{port}"

// commands are the usual spellings of a write for a server that takes text.
func commands() []string { return []string{"SET {key} {value}", "PUT {key} {value}", "{key}={value}"} }

const pairBody, pairQuery = `{"key": "{key}", "value": "{value}"}`, "?key={key}&value={value}"

// httpRoute returns a guess for each body, which may be empty.
func httpRoute(method, path string, bodies ...string) (route []*Guess) {
	for _, body := range bodies {
		write := object{"method": method, "url": "http://" + address + path}
		if body != "" {
			write["body"] = body
		}
		if strings.HasPrefix(body, `{"`) {
			write["headers"] = object{"Content-Type": "application/json"}
		}
		route = append(route, &Guess{client: object{"http": object{"write": write}}})
	}
	return route
}

func guessHTTP() Family {
	var family Family
	add := func(method, path string, bodies ...string) {
		family = append(family, httpRoute(method, path, bodies...))
	}
	const pair, query = pairBody, pairQuery
	for _, prefix := range []string{"", "/kv", "/api", "/client", "/api/v1", "/v1", "/raft"} {
		for noun := range strings.FieldsSeq("kv key keys store data") {
			add("PUT", prefix+"/"+noun+"/{key}", `{"value": "{value}"}`, "{value}")
			add("POST", prefix+"/"+noun+"/{key}", `{"value": "{value}"}`, "{value}")
			add("POST", prefix+"/"+noun, pair, `{"{key}": "{value}"}`)
			add("PUT", prefix+"/"+noun, pair)
		}
		for verb := range strings.FieldsSeq("set put write") {
			add("POST", prefix+"/"+verb, pair)
			add("PUT", prefix+"/"+verb, pair)
			add("POST", prefix+"/"+verb+query, "")
			add("GET", prefix+"/"+verb+query, "")
		}
		for verb := range strings.FieldsSeq("command submit propose execute request client_request append log") {
			add("POST", prefix+"/"+verb, `{"command": "`+commands()[0]+`"}`,
				`{"op": "set", "key": "{key}", "value": "{value}"}`, `{"operation": "`+commands()[0]+`"}`, commands()[0])
		}
	}
	add("PUT", "/{key}", "{value}")
	return family
}

// writeVerbs are parts of the names of methods that write, the likeliest first. Methods with one of otherWords in their
// name change the cluster, or belong to Raft itself.
const (
	writeVerbs = "put set write submit propose command execute operation client request broadcast append add insert " +
		"store create update apply send"
	otherWords = "vote entries heartbeat snapshot timeout join leave remove member peer node server leader config " +
		"learner get read status state health metrics info sync replicate delete clear " + disruptiveWords
	// disruptiveWords rule a route out wherever they appear in its path.
	disruptiveWords = "shutdown stop kill crash suspend pause partition isolate disconnect fail fault chaos reset " +
		"restart transfer admin debug appendentries requestvote installsnapshot"
	// optionWords mark the fields that a write does better without.
	optionWords = "term ttl lease timeout deadline leader expected expect prev version revision forwarded hops"
)

var camelWord = regexp.MustCompile(`[A-Z]+[a-z0-9]*|[a-z0-9]+`)

// wordsOf splits a name in camel case or snake case into lower-case words.
func wordsOf[Name ~string](name Name) []string {
	return strings.Fields(strings.ToLower(strings.Join(camelWord.FindAllString(string(name), -1), " ")))
}

// hasWord returns the position of the first of the space-separated words that is in the name, or -1.
func hasWord[Name ~string](name Name, words string) int {
	own := wordsOf(name)
	return slices.IndexFunc(strings.Fields(words), func(word string) bool { return slices.Contains(own, word) })
}

func guessGRPC(schema *framing.Schema) Family {
	var methods []protoreflect.MethodDescriptor
	for _, path := range schema.Methods() {
		m, err := schema.Method(path)
		if err == nil && !m.IsStreamingClient() && !m.IsStreamingServer() && m.Input().Fields().ByName("term") == nil &&
			hasWord(m.Name(), otherWords) < 0 && !isToolService(m) {
			methods = append(methods, m)
		}
	}
	// A method without a verb, such as PlaceBid, has the rank -1, and so comes last.
	slices.SortStableFunc(methods, func(a, b protoreflect.MethodDescriptor) int {
		return cmp.Compare(uint(hasWord(a.Name(), writeVerbs)), uint(hasWord(b.Name(), writeVerbs)))
	})
	var family Family
	for _, m := range methods {
		var route []*Guess
		for _, command := range commands() {
			write := object{"method": framing.Path(m)[1:], "request": fill(m.Input(), command, 3)}
			g := &Guess{client: object{"grpc": object{"address": address, "write": write}}, response: m.Output()}
			if len(route) == 0 || route[0].JSON() != g.JSON() {
				route = append(route, g)
			}
		}
		family = append(family, route)
	}
	return family
}

// isToolService reports whether a method belongs to a library that programs link, rather than to the project.
func isToolService(m protoreflect.MethodDescriptor) bool {
	root, _, _ := strings.Cut(string(m.FullName()), ".")
	return slices.Contains([]string{"grpc", "google", "opentelemetry", "envoy", "xds"}, root)
}

// fill returns a request in which each field has the value that its name suggests. Other fields keep their defaults.
func fill(message protoreflect.MessageDescriptor, command string, depth int) object {
	request, fields := object{}, message.Fields()
	for i := range fields.Len() {
		if verb, _, ok := strings.Cut(command, " "); ok && hasWord(fields.Get(i).Name(), "key") >= 0 {
			command = verb // the key and the value have fields of their own
		}
	}
	for i := range fields.Len() {
		f := fields.Get(i)
		isBatch := f.IsList() && f.Message() != nil && fields.Len() == 1
		if f.IsList() && !isBatch || f.IsMap() || !chosen(f) {
			continue
		}
		switch value := fieldValue(f, command, depth); {
		case value != nil && isBatch:
			request[f.TextName()] = []any{value}
		case value != nil:
			request[f.TextName()] = value
		}
	}
	return request
}

// chosen reports whether a field is outside any oneof, or is the member that writes, or else is the first.
func chosen(f protoreflect.FieldDescriptor) bool {
	oneof := f.ContainingOneof()
	if oneof == nil {
		return true
	}
	for i := range oneof.Fields().Len() {
		if member := oneof.Fields().Get(i); hasWord(member.Name(), "put set write") >= 0 {
			return member == f
		}
	}
	return oneof.Fields().Get(0) == f
}

func fieldValue(f protoreflect.FieldDescriptor, command string, depth int) any {
	has := func(words string) bool { return hasWord(f.Name(), words) >= 0 }
	if has(optionWords) {
		return nil
	}
	switch f.Kind() {
	case protoreflect.MessageKind:
		if depth > 1 && f.Message().ParentFile().Package() != "google.protobuf" {
			return fill(f.Message(), command, depth-1)
		}
	case protoreflect.EnumKind:
		for i := range f.Enum().Values().Len() {
			if name := f.Enum().Values().Get(i).Name(); hasWord(name, "put set write") >= 0 {
				return string(name)
			}
		}
	case protoreflect.BytesKind:
		if has("key") {
			return "{key|base64}"
		}
		return "{value|base64}"
	case protoreflect.StringKind:
		return textFor(string(f.Name()), command)
	case protoreflect.BoolKind, protoreflect.GroupKind:
	default:
		return "{number}"
	}
	return nil
}

// textFor returns the text that the name of a field suggests.
func textFor(name, command string) string {
	switch {
	case hasWord(name, "key") >= 0:
		return "{key}"
	case hasWord(name, "id client session") >= 0:
		return "c{number}"
	case hasWord(name, "command cmd operation op request action type") >= 0:
		return command
	}
	return "{value}"
}

var number = regexp.MustCompile(`\d+`)

// Exclude makes the guess treat a refusal that has the status of a success as an unknown outcome. It reports false if
// nothing in the refusal tells it from the success.
func (g *Guess) Exclude(success, refusal *Response) bool {
	if success == nil || refusal == nil {
		return false
	}
	general := func(text string) string { return number.ReplaceAllLiteralString(regexp.QuoteMeta(text), `\d+`) }
	var patterns []string
	var fields map[string]json.RawMessage
	if json.Unmarshal(refusal.Body, &fields) != nil {
		patterns = []string{general(strings.TrimSpace(string(refusal.Body)))}
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		patterns = append(patterns, fmt.Sprintf(`"%s": ?%s`, regexp.QuoteMeta(name), general(string(fields[name]))))
	}
	before := len(g.unknown)
	for _, text := range patterns {
		pattern, err := regexp.Compile(text)
		if err == nil && pattern.Match(refusal.Body) && !pattern.Match(success.Body) {
			g.unknown = append(g.unknown, text)
		}
	}
	return len(g.unknown) > before
}

// ExcludeOtherOutcomes makes the guess treat a gRPC response as an unknown outcome if one of its enums has another
// value than in a success.
func (g *Guess) ExcludeOtherOutcomes(success *Response) {
	var fields object
	if g.response == nil || json.Unmarshal(success.Body, &fields) != nil {
		return
	}
	for i := range g.response.Fields().Len() {
		f := g.response.Fields().Get(i)
		var others []string
		for j := 0; f.Enum() != nil && !f.IsList() && j < f.Enum().Values().Len(); j++ {
			if name := string(f.Enum().Values().Get(j).Name()); fields[f.TextName()] != name {
				others = append(others, name)
			}
		}
		if others != nil {
			g.unknown = append(g.unknown, fmt.Sprintf(`"%s":"(%s)"`, f.TextName(), strings.Join(others, "|")))
		}
	}
}
