package framing

import (
	"encoding/json"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"raftsim/internal/wire/record"
)

// Protobuf over plain HTTP does not name its messages. The URL suggests them, and a body with a field that the message
// lacks disproves the choice.

// messageType is a message, and the path of the file or program that describes it.
type messageType struct {
	protoreflect.MessageDescriptor
	source string
}

// protoRoute is a request that a URL may be named after, in lower case, and its reply, whose descriptor may be nil.
type protoRoute struct {
	name           string
	request, reply messageType
}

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

// addRoutes pairs the messages of a file that may be Raft's: by its methods, and then by their names.
func (s *Schema) addRoutes(file protoreflect.FileDescriptor, source string) {
	add := func(name string, request, reply protoreflect.MessageDescriptor) {
		if name != "" && hasTerm(request, 1) {
			s.routes = append(s.routes, protoRoute{name, messageType{request, source}, messageType{reply, source}})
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
			replies[replySuffix.ReplaceAllString(name, "")] = messages.Get(i)
		}
	}
	for i := range messages.Len() {
		if name := plainName(messages.Get(i).Name()); !replySuffix.MatchString(name) {
			name = requestSuffix.ReplaceAllString(name, "")
			add(name, messages.Get(i), replies[name])
		}
	}
}

// route returns the request that the end of a URL's path names, or else the only one with a reply and a similar name.
func (s *Schema) route(urlPath string) (found *protoRoute) {
	name := plainName(path.Base(urlPath))
	for _, paired := range []bool{true, false} {
		fits := func(r protoRoute) bool { return (r.reply.MessageDescriptor != nil) == paired && r.name == name }
		if i := slices.IndexFunc(s.routes, fits); i >= 0 {
			return &s.routes[i]
		}
		for i, r := range s.routes {
			switch {
			case r.reply.MessageDescriptor == nil || !strings.Contains(r.name, name) && !strings.Contains(name, r.name):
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

// protoCall is an HTTP request that may be protobuf. binary is set once its body has turned out not to be JSON.
type protoCall struct {
	route  *protoRoute
	binary bool
}

// newProtoCall returns nil unless the schema has a message for a request, and its content type allows for protobuf.
func (s *Schema) newProtoCall(urlPath, contentType string) *protoCall {
	if s == nil || len(s.routes) == 0 ||
		contentType != "" && !strings.Contains(contentType, "proto") && !strings.Contains(contentType, "octet-stream") {
		return nil
	}
	if route := s.route(urlPath); route != nil {
		return &protoCall{route: route}
	}
	return nil
}

// body returns the decoder for one direction of a call, which may be nil. status is 0 for the request.
func (c *protoCall) body(text *jsonBody, status int) bodyDecoder {
	if c == nil ||
		text.template.Reply && (!c.binary || status != http.StatusOK || c.route.reply.MessageDescriptor == nil) {
		return withStatus(text, status)
	}
	return &protoBody{text, c}
}

// protoBody decodes a body that is one message, which ends only with the body.
type protoBody struct {
	text *jsonBody
	call *protoCall
}

func (*protoBody) step([]byte, int64) (int, error) { return 0, nil }

func (p *protoBody) finish(data []byte, end int64) error {
	kind := p.call.route.request
	if p.text.template.Reply {
		kind = p.call.route.reply
	} else if len(data) == 0 { // Raft's requests have a term
		return p.text.finish(nil, end)
	}
	var value record.Value
	var err error
	if compressed(p.text.encoding) {
		data, err = decompress(p.text.encoding, data)
	}
	switch {
	case err != nil:
	case !p.call.binary && json.Valid(data):
		value, err = record.ParseJSON(data)
	default:
		p.call.binary, p.text.template.Protocol = true, record.HTTPProto
		value, err = kind.decode(data)
	}
	p.text.emit(value, err, end)
	return nil
}
