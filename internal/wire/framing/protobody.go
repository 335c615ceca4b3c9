package framing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/reflect/protoreflect"

	"raftsim/internal/wire/record"
)

// Protobuf over plain HTTP does not name its messages, and neither the URL nor the content type need suggest them. A
// body with a field that a message lacks rules that message out. If the URL is named after a message that fits, that
// one is used. Otherwise a [Chooser] selects among all that fit.

// Chooser returns the index of the reading that a request to a path has, or -1 if it cannot tell. Messages that have a
// reply come first.
type Chooser func(path string, readings []record.Reading) int

// ChooseWith sets the connection's chooser. Without one, only a message after which the URL is named is used.
func (c *Conn) ChooseWith(choose Chooser) { c.choose = choose }

// messageType is a message, and the path of the file or program that describes it.
type messageType struct {
	protoreflect.MessageDescriptor
	source string
}

// protoRoute is a request and its reply, whose descriptor may be nil.
type protoRoute struct {
	// name is that which a URL would have, in lower case. It may be empty.
	name           string
	request, reply messageType
	// termless marks a request without a term, which is listed so that its bodies are not taken for another's.
	termless bool
	// foreignReply marks a reply that was found by its name in another package.
	foreignReply bool
}

// namedReply is a reply, and the [protoRoute].name of its request.
type namedReply struct {
	messageType
	stem string
}

func (r *protoRoute) paired() bool { return r.reply.MessageDescriptor != nil }

var (
	requestSuffix = regexp.MustCompile(`(request|req|arguments|args|message|msg|rpc)$`)
	replySuffix   = regexp.MustCompile(`(response|resp|res|reply|result)$`)
	separators    = strings.NewReplacer("_", "", "-", "")
)

func plainName[Name ~string](name Name) string {
	return strings.ToLower(separators.Replace(string(name)))
}

// hasTerm reports whether a message, or one that it holds, has a field for a term.
func hasTerm(m protoreflect.MessageDescriptor, depth int) bool {
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		if strings.HasSuffix(plainName(f.Name()), "term") ||
			depth > 0 && f.Message() != nil && hasTerm(f.Message(), depth-1) {
			return true
		}
	}
	return false
}

// addRoutes pairs the messages of a file, by its methods and then by their names, if any of them has a term. The
// message of etcd's library is left out, because it is recognized without a schema.
func (s *Schema) addRoutes(file protoreflect.FileDescriptor, source string) {
	var routes []protoRoute
	add := func(name string, request, reply protoreflect.MessageDescriptor) {
		r := protoRoute{name, messageType{request, source}, messageType{reply, source}, !hasTerm(request, 1), false}
		if request.FullName() != "raftpb.Message" && request.FullName() != "eraftpb.Message" {
			routes = append(routes, r)
		}
	}
	for i := range file.Services().Len() {
		for methods, j := file.Services().Get(i).Methods(), 0; j < methods.Len(); j++ {
			add(plainName(methods.Get(j).Name()), methods.Get(j).Input(), methods.Get(j).Output())
		}
	}
	messages, replies := file.Messages(), map[string]protoreflect.MessageDescriptor{}
	for i := range messages.Len() {
		if name := plainName(messages.Get(i).Name()); replySuffix.MatchString(name) {
			stem := replySuffix.ReplaceAllString(name, "")
			replies[stem] = messages.Get(i)
			s.replies = append(s.replies, namedReply{messageType{messages.Get(i), source}, stem})
		}
	}
	for i := range messages.Len() {
		if name := plainName(messages.Get(i).Name()); !replySuffix.MatchString(name) {
			name = requestSuffix.ReplaceAllString(name, "")
			add(name, messages.Get(i), replies[name])
		}
	}
	if slices.ContainsFunc(routes, func(r protoRoute) bool { return !r.termless }) {
		s.routes = append(s.routes, routes...)
	}
	s.pairAcrossFiles()
}

// pairAcrossFiles gives each request without a reply in its own file the first one of that name, preferably of its
// own package.
func (s *Schema) pairAcrossFiles() {
	for i := range s.routes {
		r := &s.routes[i]
		pkg := r.request.FullName().Parent()
		for _, reply := range s.replies {
			if r.termless || r.paired() && !r.foreignReply {
				break
			}
			foreign := reply.FullName().Parent() != pkg
			if reply.stem == r.name && (!foreign || !r.paired() && r.name != "") {
				r.reply, r.foreignReply = reply.messageType, foreign
			}
		}
	}
}

// addImportedRoutes adds the messages of the files that a file imports, directly or not. seen holds their names.
func (s *Schema) addImportedRoutes(file protoreflect.FileDescriptor, pathOf func(string) string, seen map[string]bool) {
	for i := range file.Imports().Len() {
		if imported := file.Imports().Get(i); !seen[imported.Path()] {
			seen[imported.Path()] = true
			s.addRoutes(imported, pathOf(imported.Path()))
			s.addImportedRoutes(imported, pathOf, seen)
		}
	}
}

// route returns the request that the end of a URL's path names, or else the only one with a term, a reply and a similar
// name.
func (s *Schema) route(urlPath string) (found *protoRoute) {
	name := plainName(path.Base(urlPath))
	for _, paired := range []bool{true, false} {
		fits := func(r protoRoute) bool { return r.paired() == paired && r.name == name && (paired || !r.termless) }
		if i := slices.IndexFunc(s.routes, fits); i >= 0 {
			return &s.routes[i]
		}
		for i, r := range s.routes {
			switch {
			case !r.paired() || r.termless || r.name == "":
			case !strings.Contains(r.name, name) && !strings.Contains(name, r.name):
			case found == nil:
				found = &s.routes[i]
			case found.request.FullName() != r.request.FullName():
				return nil
			}
		}
		if found != nil {
			return found
		}
	}
	return nil
}

// readings decodes a body as each request that it fits.
func (s *Schema) readings(data []byte) (routes []*protoRoute, readings []record.Reading) {
	for _, paired := range []bool{true, false} {
		for i := range s.routes {
			r := &s.routes[i]
			name := string(r.request.FullName())
			listed := slices.ContainsFunc(readings, func(other record.Reading) bool { return other.Message == name })
			if r.paired() != paired || listed || r.termless && !paired && !isRequest(r.request) {
				continue
			}
			if body, err := r.request.decode(data); err == nil {
				routes, readings = append(routes, r), append(readings, record.Reading{Message: name, Body: body})
			}
		}
	}
	return routes, readings
}

func isRequest(t messageType) bool { return requestSuffix.MatchString(plainName(t.Name())) }

// protoCall is an HTTP request that may be protobuf. route is set once its body has turned out to be.
type protoCall struct {
	conn  *Conn
	route *protoRoute
}

// newProtoCall returns nil unless the schema has a message with a term.
func (c *Conn) newProtoCall() *protoCall {
	if c.schema == nil || len(c.schema.routes) == 0 {
		return nil
	}
	return &protoCall{conn: c}
}

// body returns the decoder for one direction of a call, which may be nil. status is 0 for the request.
func (c *protoCall) body(text *jsonBody, status int) bodyDecoder {
	if c == nil || text.template.Reply && (c.route == nil || status != http.StatusOK || !c.route.paired()) {
		return withStatus(text, status)
	}
	return &protoBody{text: text, call: c}
}

// protoBody decodes a body that is one message, which ends only with the body. It leaves any other request to text.
type protoBody struct {
	text   *jsonBody
	call   *protoCall
	isText bool
}

func (p *protoBody) step(b []byte, at int64) (int, error) {
	// In protobuf, these two bytes would open a group, which the language has dropped.
	opensJSON := !compressed(p.text.encoding) && (b[0] == '{' || b[0] == '[')
	p.isText = p.isText || !p.text.template.Reply && (opensJSON || len(b) > MaxMessage)
	if p.isText {
		return p.text.step(b, at)
	}
	return 0, nil
}

func (p *protoBody) finish(data []byte, end int64) (err error) {
	plain := data
	if compressed(p.text.encoding) && len(data) > 0 {
		plain, err = decompress(p.text.encoding, data)
	}
	var value record.Value
	switch {
	case p.isText:
		return p.text.finish(data, end)
	case err != nil:
	case p.text.template.Reply:
		value, err = p.call.route.reply.decode(plain)
	case len(plain) == 0 || json.Valid(plain): // Raft's requests have a term
		return p.finishAsText(data, end)
	default:
		value, err = p.call.decodeRequest(p.text.template.Method, plain)
		if p.call.route == nil {
			if !utf8.Valid(plain) || bytes.ContainsFunc(plain, unicode.IsControl) {
				p.text.unmatched = err
			}
			return p.finishAsText(data, end)
		}
	}
	p.text.template.Protocol = record.HTTPProto
	p.text.emit(value, err, end)
	return nil
}

// finishAsText passes the whole body to the decoder of JSON and forms.
func (p *protoBody) finishAsText(data []byte, end int64) error {
	whole := body{decoder: p.text}
	if err := whole.write(data, end); err != nil {
		return err
	}
	return whole.finish(end)
}

// decodeRequest decodes a request, and sets the call's route if the body is protobuf. Otherwise the error says why no
// message was used.
func (c *protoCall) decodeRequest(urlPath string, data []byte) (value record.Value, err error) {
	schema := c.conn.schema
	named := schema.route(urlPath)
	if named != nil {
		value, err = named.request.decode(data)
		if err == nil {
			c.route = named
			return value, nil
		}
	}
	routes, readings := schema.readings(data)
	if len(readings) > 0 && c.conn.choose != nil {
		if i := c.conn.choose(urlPath, readings); i >= 0 {
			c.route = routes[i]
			return readings[i].Body, nil
		}
	}
	if named != nil {
		return record.Value{}, err
	}
	return record.Value{}, fmt.Errorf("it matches no message for that URL in %s; is that the file that the server was "+
		"built from?", schema.routes[0].request.source)
}
