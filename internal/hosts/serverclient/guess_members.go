package serverclient

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/framing"
)

// MemberOperation is a request that changes the members or the leader. Its value is the verb in logs.
type MemberOperation string

// The operations. Promotions are not guessed.
const (
	AddMember          MemberOperation = "add"
	PromoteMember      MemberOperation = "promote"
	RemoveMember       MemberOperation = "remove"
	TransferLeadership MemberOperation = "transfer to"
)

// The blanks of a guess, which [Member.Fill] fills.
const blankID, blankAddress, blankIP, blankPort, blankAPIPort = "<id>", "<address>", "<ip>", "<port>", "<api port>"

// Member holds the names of a node. ID and Address are those within Raft, and APIPort is the port for clients.
type Member struct{ ID, Address, IP, APIPort string }

// Fill returns the JSON of a guess of [GuessMembers] for the member.
func (m Member) Fill(client string) string {
	port := m.Address[strings.LastIndexByte(m.Address, ':')+1:]
	return strings.NewReplacer(blankID, m.ID, blankAddress, m.Address, blankIP, m.IP, blankPort, port,
		blankAPIPort, m.APIPort).Replace(client)
}

// DescribeMember says what a guess of [GuessMembers] does.
func (g *Guess) DescribeMember(op MemberOperation) string {
	if op == TransferLeadership {
		return g.Describe(serverfile.OpWrite) + " transfers the leadership"
	}
	return fmt.Sprintf("%s %ss a member", g.Describe(serverfile.OpWrite), op)
}

const memberNoun = `(voter|peer|member|node|server|replica|follower|cluster|raft)s?`

var (
	addName    = regexp.MustCompile(`(?i)join|(add|register)[\W_]?` + memberNoun + `|` + memberNoun + `[\W_]?add(\W|$)`)
	removeName = regexp.MustCompile(
		`(?i)leave|^/remove$|(remove|delete|del)[\W_]?` + memberNoun + `|` + memberNoun + `[\W_]?remove`)
	transferName = regexp.MustCompile(`(?i)transfer|(move|change)[\W_]?leader`)
	// memberCollection matches a route whose HTTP method is the verb.
	memberCollection = regexp.MustCompile(`(?i)/` + memberNoun + `(/[:{<][^/]*)*/?$`)
	declaredName     = regexp.MustCompile(`\b(?:func(?: \([^()]*\))?|def|fn|function) (\w+)`)
	quotedName       = regexp.MustCompile(`["']([A-Za-z][\w-]{1,30})["',]`)

	idField = regexp.MustCompile(
		`(?i)^(raft|new|target)?[_-]?(voter|peer|member|node|server|replica|follower)?[_-]?(id|name)$`)
	addressField = regexp.MustCompile(`(?i)(addr|address|url|bind|endpoint)$`)
	apiField     = regexp.MustCompile(`(?i)http|api|client|grpc|rest|service`)
	nodeField    = regexp.MustCompile(`(?i)^(node|peer|member|server|target|to)$`)
)

// memberOperationOf returns the operation that the name of a route, function or type suggests, or "".
func memberOperationOf(name string) MemberOperation {
	switch {
	case addName.MatchString(name):
		return AddMember
	case removeName.MatchString(name):
		return RemoveMember
	case transferName.MatchString(name):
		return TransferLeadership
	}
	return ""
}

// memberAPI is what a project's source shows of its member commands.
type memberAPI struct {
	routes []memberRoute
	// fields holds the names that each handler or request type uses, separated by spaces.
	fields   []memberFields
	commands memberCommands
}

type memberRoute struct {
	op           MemberOperation
	method, path string
}

type memberFields struct {
	op    MemberOperation
	names string
}

// addRoute keeps a route if it may change the members. handler is the text that follows it.
func (a *memberAPI) addRoute(found route, handler string) {
	keep := func(op MemberOperation, method string) {
		a.routes = addOnce(a.routes, memberRoute{op, method, found.path})
		a.addHandler(op, handler)
	}
	if op := memberOperationOf(found.path); op != "" {
		keep(op, found.method)
	} else if memberCollection.MatchString(found.path) && found.method != "GET" {
		if found.method != "DELETE" {
			keep(AddMember, cmp.Or(found.method, "POST"))
		}
		if found.method == "DELETE" || found.method == "" {
			keep(RemoveMember, "DELETE")
		}
	}
}

func (a *memberAPI) addHandler(op MemberOperation, text string) {
	text, _, _ = strings.Cut(text, "\n}")
	var names []string
	for _, m := range quotedName.FindAllStringSubmatch(text, -1) {
		names = addOnce(names, m[1])
	}
	a.addFields(op, names)
}

func (a *memberAPI) addFields(op MemberOperation, names []string) {
	names = slices.DeleteFunc(names, func(name string) bool { return memberValue(op, name, nil) == "" })
	if op != "" && len(names) > 0 {
		a.fields = addOnce(a.fields, memberFields{op, strings.Join(names, " ")})
	}
}

// scan adds the fields of the types and functions whose names suggest a member command.
func (a *memberAPI) scan(text string) {
	a.commands.scan(text)
	for _, m := range recordType.FindAllStringSubmatch(text, -1) {
		var names []string
		for _, f := range typedField.FindAllStringSubmatch(m[2]+m[4]+m[6], -1) {
			names = append(names, cmp.Or(f[3], f[1]))
		}
		a.addFields(memberOperationOf(m[1]+m[3]+m[5]), names)
	}
	for _, m := range declaredName.FindAllStringSubmatchIndex(text, -1) {
		if op := memberOperationOf(text[m[2]:m[3]]); op != "" {
			a.addHandler(op, text[m[1]:min(len(text), m[1]+handlerSize)])
		}
	}
}

// memberValue returns the value that the name of a field suggests among all fields of a request, or "".
func memberValue(op MemberOperation, name string, all []string) string {
	isPort := func(name string) bool { return hasWord(name, "port") >= 0 }
	ofRaft := func(name string) bool { return addressField.MatchString(name) && !apiField.MatchString(name) }
	saysRaft := func(name string) bool { return ofRaft(name) && hasWord(name, "raft") >= 0 }
	switch {
	case hasWord(name, "leader") >= 0 && op != TransferLeadership:
	case idField.MatchString(name):
		return blankID
	case addressField.MatchString(name):
		if !ofRaft(name) && slices.ContainsFunc(all, ofRaft) || !saysRaft(name) && slices.ContainsFunc(all, saysRaft) {
			return blankIP + ":" + blankAPIPort
		}
		return blankAddress
	case isPort(name) && apiField.MatchString(name):
		return blankAPIPort
	case isPort(name):
		return blankPort
	case hasWord(name, "host ip") >= 0 && slices.ContainsFunc(all, isPort):
		return blankIP
	case nodeField.MatchString(name) && (op != AddMember || slices.ContainsFunc(all, ofRaft)):
		return blankID
	case nodeField.MatchString(name), hasWord(name, "host") >= 0:
		return blankAddress
	case hasWord(name, "voter") >= 0 && hasWord(name, "non") < 0:
		return "true"
	}
	return ""
}

// GuessMembers returns likely requests for a member command, as the writes of clients, with blanks for the member.
func GuessMembers(op MemberOperation, schema *framing.Schema, routes *Routes) (families []Family) {
	families = slices.Concat([]Family{memberCalls(op, schema), routes.memberFamily(op)}, routes.api.memberRPCs(op),
		routes.members.commands.families(op))
	return slices.DeleteFunc(families, func(family Family) bool { return family == nil })
}

func (r *Routes) memberFamily(op MemberOperation) (family Family) {
	var fields []string
	for _, f := range r.members.fields {
		if f.op == op && len(fields) < maxBodies {
			fields = append(fields, f.names)
		}
	}
	routes := slices.DeleteFunc(slices.Clone(r.members.routes), func(found memberRoute) bool { return found.op != op })
	if op == AddMember { // without it there is no cluster, so it is worth trying without the source
		fields = append(fields, "id addr", "id address node_id nodeId addr",
			"node_id nodeId raft_addr raftAddr raft_address")
		for path := range strings.FieldsSeq("/join /raft/join /cluster/join") {
			routes = addOnce(routes, memberRoute{op, "", path})
		}
	} else {
		fields = append(fields, "id", "node_id nodeId", "id addr address")
	}
	methods := map[bool]string{false: "POST GET PUT", true: "POST DELETE GET"}[op == RemoveMember]
	for _, prefix := range r.mounts() {
		for _, found := range routes[:min(len(routes), maxRoutes)] {
			for method := range strings.FieldsSeq(cmp.Or(found.method, methods)) {
				family = append(family, memberRequests(op, method, mounted(prefix, found.path), fields))
			}
		}
	}
	return family
}

// memberRequests returns the guesses for one route. Each has its fields both in the query and in the body.
func memberRequests(op MemberOperation, method, path string, fields []string) (route []*Guess) {
	segments := strings.Split(path, "/")
	names := slices.Clone(segments)
	for i := range names {
		names[i] = strings.Trim(names[i], ":{}<>*")
	}
	for i, s := range segments {
		if parameter.MatchString(s) || i > 0 && s == "" {
			segments[i] = cmp.Or(memberValue(op, names[i], names), blankID)
		}
	}
	path = strings.Join(segments, "/")
	if strings.Contains(path, blankAddress) {
		return httpRoute(method, path, "")
	}
	if op != AddMember && strings.Contains(path, blankID) {
		route = httpRoute(method, path, "")
	}
	for _, list := range fields {
		var query, members []string
		for name := range strings.FieldsSeq(list) {
			value := memberValue(op, name, strings.Fields(list))
			query = append(query, name+"="+value)
			if value != "true" && value != blankPort && value != blankAPIPort {
				value = `"` + value + `"`
			}
			members = append(members, `"`+name+`": `+value)
		}
		body := "{" + strings.Join(members, ", ") + "}"
		bodies := []string{body, strings.ReplaceAll(body, `"`+blankID+`"`, blankID)}
		if method == "GET" {
			bodies = []string{""}
		}
		route = append(route, httpRoute(method, path+"?"+strings.Join(query, "&"), bodies...)...)
	}
	if strings.Contains(path, blankID) {
		route = append(route, httpRoute(method, path, blankAddress)...)
	}
	return route
}

func memberCalls(op MemberOperation, schema *framing.Schema) (family Family) {
	for _, m := range clientMethods(schema, func(name string) bool { return memberOperationOf(name) == op }) {
		if request := fillMember(op, m.Input(), 2); len(request) > 0 {
			write := object{"method": framing.Path(m)[1:], "request": request}
			family = append(family, []*Guess{guessOf("grpc", object{"address": address, "write": write})})
		}
	}
	return family
}

func fillMember(op MemberOperation, message protoreflect.MessageDescriptor, depth int) object {
	request := object{}
	for i := range message.Fields().Len() {
		f := message.Fields().Get(i)
		switch value := memberValue(op, f.TextName(), fieldNames(message)); {
		case f.IsList() || f.IsMap():
		case f.Message() != nil && depth > 1:
			if inner := fillMember(op, f.Message(), depth-1); len(inner) > 0 {
				request[f.TextName()] = inner
			}
		case f.Kind() == protoreflect.BoolKind:
			request[f.TextName()] = value == "true"
		case value != "" && f.Message() == nil:
			request[f.TextName()] = value
		}
	}
	return request
}

// memberRPCs returns the calls of net/rpc whose names suggest the operation, for each transport that the source uses.
func (a *goAPI) memberRPCs(op MemberOperation) (families []Family) {
	for _, transport := range a.transports {
		var family Family
		for _, m := range a.methods {
			if memberOperationOf(m.name) != op {
				continue
			}
			for _, service := range addOnce(slices.Clone(a.services), m.receiver) {
				write := object{"method": service + "." + m.name, "args": a.memberArgs(op, m.args)}
				keys := object{"address": address, "transport": transport, "write": write}
				family = append(family, []*Guess{guessOf("rpc", keys)})
			}
		}
		families = append(families, family)
	}
	return families
}

// memberArgs returns the argument of a call, given the name of its type. Any type but a struct is taken for a string.
func (a *goAPI) memberArgs(op MemberOperation, kind string) any {
	i := slices.IndexFunc(a.structs, func(s goStruct) bool { return s.name == kind })
	if i < 0 {
		return memberValue(op, "node", nil)
	}
	var names []string
	for _, f := range a.structs[i].fields {
		names = append(names, f.name)
	}
	args := object{}
	for _, f := range a.structs[i].fields {
		switch value := memberValue(op, f.name, names); {
		case value == "":
		case f.kind == "bool":
			args[f.name] = value == "true"
		case numberKind.MatchString(f.kind):
			args[f.name+"."+strings.Trim(f.kind, "*123468")] = value
		default:
			args[f.name] = value
		}
	}
	return args
}
