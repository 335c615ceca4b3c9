package serverclient

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/hosts/serverfile"
)

// A Go project's source shows the methods that it serves with net/rpc, and the structs that it may read with gob.

// goAPI is what the Go files of a project declare.
type goAPI struct {
	methods []rpcMethod
	structs []goStruct
	// transports holds values of client.rpc.transport, and services the names that are given to RegisterName.
	transports, services []string
	readsGob             bool
}

type rpcMethod struct{ receiver, name, args string }

type goStruct struct {
	name   string
	fields []sourceField
}

// maxGoDeclarations bounds the methods that are kept, and the structs.
const maxGoDeclarations = 500

var (
	rpcSignature = regexp.MustCompile(
		`func \((?:\w+ )?\*?(\w+)\) ([A-Z]\w*)\(\w+(?: \*?(?:\w+\.)?(\w+))?, \w+ \*(?:\w+\.)?(\w+)\) \(?(?:\w+ )?error`)
	registeredName = regexp.MustCompile(`RegisterName\("(\w+)"`)
	structType     = regexp.MustCompile(`(\w+) struct ?\{([^{}]*(?:\{\}[^{}]*)*)\}`)
	// structField matches the exported fields of one type, as in "Key, Value string".
	structField = regexp.MustCompile(`(?m)(?:^|;)\s*([A-Z]\w*(?:, *\w+)*)[ \t]+([^\s,;/]+)`)
)

func addOnce[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) || len(list) >= maxGoDeclarations {
		return list
	}
	return append(list, item)
}

func (a *goAPI) scan(text string) {
	for _, m := range rpcSignature.FindAllStringSubmatch(text, -1) {
		a.methods = addOnce(a.methods, rpcMethod{m[1], m[2], cmp.Or(m[3], m[4])})
	}
	for _, m := range registeredName.FindAllStringSubmatch(text, -1) {
		a.services = addOnce(a.services, m[1])
	}
	for _, m := range structType.FindAllStringSubmatch(text, maxGoDeclarations) {
		s := goStruct{name: m[1]}
		for _, f := range structField.FindAllStringSubmatch(m[2], -1) {
			for name := range strings.FieldsSeq(strings.ReplaceAll(f[1], ",", " ")) {
				s.fields = append(s.fields, sourceField{name, f[2]})
			}
		}
		if s.fields != nil && len(a.structs) < maxGoDeclarations {
			a.structs = append(a.structs, s)
		}
	}
	a.readsGob = a.readsGob || strings.Contains(text, "gob.NewDecoder(")
	for _, use := range [][2]string{
		{`"net/rpc"`, serverfile.TransportTCP}, {".HandleHTTP(", serverfile.TransportHTTP},
		{"rpc.DialHTTP(", serverfile.TransportHTTP}, {`"net/rpc/jsonrpc"`, serverfile.TransportJSON},
	} {
		if strings.Contains(text, use[0]) {
			a.transports = addOnce(a.transports, use[1])
		}
	}
}

// goCommands are the usual values of a field that names the operation, or of one that holds the whole command.
func goCommands() []string {
	return append(commands(), "set {key} {value}", "Put {key} {value}", "put {key} {value}")
}

// args returns the likely values of a type in a write. It returns none for an unknown type, and for one of Raft's.
func (a *goAPI) args(kind string) (values []any) {
	var texts []string
	for _, command := range goCommands() {
		value := a.fill(kind, command, 2)
		if text := compactJSON(value); value != nil && !slices.Contains(texts, text) {
			values, texts = append(values, value), append(texts, text)
		}
	}
	return values
}

func (a *goAPI) fill(kind, command string, depth int) any {
	kind = strings.TrimPrefix(kind[strings.LastIndexByte(kind, '.')+1:], "*")
	i := slices.IndexFunc(a.structs, func(s goStruct) bool { return s.name == kind })
	has := func(word string) bool {
		return slices.ContainsFunc(a.structs[i].fields, func(f sourceField) bool { return hasWord(f.name, word) >= 0 })
	}
	switch {
	case kind == "string":
		return command
	case i < 0 || depth == 0 || has("term"):
		return nil
	case has("key"):
		command, _, _ = strings.Cut(command, " ")
	}
	fields := object{}
	for _, f := range a.structs[i].fields {
		text := textFor(f.name, command)
		switch {
		case hasWord(f.name, optionWords) >= 0:
		case f.kind == "string":
			fields[f.name] = text
		case f.kind == "[]byte":
			fields[f.name+".bytes"] = text
		case f.kind == "any" || f.kind == "interface{}":
			fields[f.name+".any"] = text
		case strings.HasPrefix(f.kind, "uint"):
			fields[f.name+".uint"] = "{number}"
		case strings.HasPrefix(f.kind, "int"):
			fields[f.name+".int"] = "{number}"
		default:
			if inner := a.fill(f.kind, command, depth-1); inner != nil {
				fields[f.name] = inner
			}
		}
	}
	if len(fields) == 0 {
		return nil
	}
	return fields
}

// calls returns the likely requests to each method that is accepted, the likeliest write first.
func (a *goAPI) calls(accept func(name string) bool) (routes [][]object) {
	methods := slices.DeleteFunc(slices.Clone(a.methods), func(m rpcMethod) bool { return !accept(m.name) })
	slices.SortStableFunc(methods, func(a, b rpcMethod) int { return compareWrites(a.name, b.name) })
	for _, m := range methods[:min(len(methods), maxRoutes)] {
		for _, service := range addOnce(slices.Clone(a.services), m.receiver) {
			var route []object
			for _, args := range a.args(m.args) {
				route = append(route, object{"method": service + "." + m.name, "args": args})
			}
			if route != nil {
				routes = append(routes, route)
			}
		}
	}
	return routes
}

// rpcFamilies returns the guesses for each transport of net/rpc that the source uses.
func (a *goAPI) rpcFamilies() (families []Family) {
	for _, transport := range slices.Sorted(slices.Values(a.transports)) {
		var family Family
		for _, calls := range a.calls(func(name string) bool { return hasWord(name, otherWords) < 0 }) {
			var route []*Guess
			for _, write := range calls {
				route = append(route, guessOf("rpc", object{"address": address, "transport": transport, "write": write}))
			}
			family = append(family, route)
		}
		if family != nil {
			families = append(families, family)
		}
	}
	return families
}

// gobFamilies returns the guesses for each struct whose name suggests a client's request. A server drops the connection
// for the wrong struct, as it does for the wrong protocol, so each is a family of its own.
func (a *goAPI) gobFamilies() (families []Family) {
	for _, s := range a.structs {
		if !a.readsGob || hasWord(s.name, requestWords+" op message msg") < 0 || hasWord(s.name, otherWords) >= 0 {
			continue
		}
		var route []*Guess
		for _, args := range a.args(s.name) {
			route = append(route, guessOf("gob", object{"address": address, "write": object{"args": args}}))
		}
		if route != nil && len(families) < maxBodies {
			families = append(families, Family{route})
		}
	}
	return families
}
