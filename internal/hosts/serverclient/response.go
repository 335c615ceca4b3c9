package serverclient

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
)

// Response is a complete HTTP response, a line, or the outcome of a call. The body of a call's response is its message
// as JSON, or else its error.
type Response struct {
	Status int
	Body   []byte
	// Header is set for HTTP.
	Header http.Header
	// Redirected is the address of the server that sent the response, if the request followed a redirect to it.
	Redirected netip.Addr
	// protocol is empty for HTTP. In the others, the status 0 means success.
	protocol string
	// value is set if the protocol has located the value that a read returns.
	value *string
	// notExecuted is set if the protocol defines the error as having had no effect.
	notExecuted bool
}

// OK reports whether the status means success.
func (r Response) OK() bool {
	if r.protocol != "" {
		return r.Status == 0
	}
	return r.Status/100 == 2
}

func (r Response) String() string {
	body := bytes.TrimSpace(r.Body)
	switch {
	case r.protocol == "" || r.protocol == "gRPC":
		return fmt.Sprintf("%s %d: %#.200q", cmp.Or(r.protocol, "HTTP"), r.Status, body)
	case r.protocol == "rpc" && !r.OK():
		return fmt.Sprintf("the error %#.200q", body)
	}
	return fmt.Sprintf("%#.200q", body)
}

// ResponseError is a response that does not mean success.
type ResponseError struct {
	Response
	// Reason is set if only the body reports the error. It holds the fields that do so, without the request's key.
	Reason string
}

func (e *ResponseError) Error() string { return e.String() }

// Interpreter turns responses into replies, as a server file describes.
type Interpreter struct {
	Spec *serverfile.Client
	Vars serverfile.Vars
	// Missing is the [ResponseError.Reason] with which the server answers the read of a missing key, if any.
	Missing string
	// Number returns a number that no other request of the run has.
	Number func() int64

	operations map[serverfile.OperationName]*serverfile.Operation
}

// OperationOf returns the name that a server file has for an operation, or "".
func OperationOf(op kv.Op) serverfile.OperationName {
	switch op {
	case kv.Put:
		return serverfile.OpWrite
	case kv.Get:
		return serverfile.OpRead
	case kv.CAS, kv.Delete, kv.Append, kv.Increment:
		return serverfile.OperationName(op.String())
	}
	return ""
}

// operation is a request in flight.
type operation struct {
	*serverfile.Operation
	vars serverfile.Vars
}

// begin returns the operation for a request, and reports whether the server file describes one.
func (in *Interpreter) begin(q *kv.Request) (operation, bool) {
	if in.operations == nil {
		in.operations = in.Spec.Operations()
	}
	op := operation{in.operations[OperationOf(q.Op)], maps.Clone(in.Vars)}
	if q.Op == kv.Get && capability.IsCounter(q.Key) {
		op.Operation = cmp.Or(in.operations[serverfile.OpCounter], op.Operation)
	}
	op.vars["key"], op.vars["value"], op.vars["expect"] = q.Key, q.Value, q.Expect
	op.vars["number"] = strconv.FormatInt(in.Number(), 10)
	return op, op.Operation != nil
}

// finish returns the callback that ends an operation.
func (in *Interpreter) finish(op operation, done func(Reply)) func(Response, error) {
	return func(r Response, err error) {
		if err != nil {
			done(failed(err))
			return
		}
		reply := in.interpret(op, r)
		reply.Raw = &r
		done(reply)
	}
}

// saysNotLeader matches the flag of a JSON object by which a node refuses a request that only the leader serves.
var saysNotLeader = regexp.MustCompile(`(?i)[{,]\s*"(not|wrong)_?leader"\s*:\s*true`)

// saysError matches a plain text that reports an error. A guessed write cannot have seen every response, and no user
// has claimed that its status alone means success.
var saysError = regexp.MustCompile(`(?i)^\s*(\w+ ){0,2}(error|fail|failed|failure)\b`)

func (in *Interpreter) interpret(op operation, r Response) Reply {
	switch {
	case op.Read != nil && r.OK() && describesWhole(op.Read.Missing, r):
		return succeeded(kv.Result{})
	case in.Spec.IsUnknown(r.Status, r.Body): // early, because a refusal may also say "swapped": false
		return failed(&ResponseError{Response: r})
	case saysNotLeader.Match(r.Body) && !in.Spec.IsDefinite(r.Status, r.Body): // it may also say "found": false
		return failed(&ResponseError{Response: r})
	case op.Read != nil && op.Read.Missing.Matches(r.Status, r.Body):
		return succeeded(kv.Result{})
	case op.Missing.Matches(r.Status, r.Body):
		return Reply{Response: nodeenv.Response{Status: kv.Refused}}
	case op.CAS != nil && op.CAS.Mismatch.Matches(r.Status, r.Body):
		if op.CAS.Value.Text == "" {
			return Reply{Response: nodeenv.Response{Status: kv.Refused}}
		}
		return extract(&op.CAS.Extract, op.vars, r.Body)
	case in.Spec.IsDefinite(r.Status, r.Body):
		return rejected(&ResponseError{Response: r})
	case r.notExecuted:
		reply := rejected(&ResponseError{Response: r})
		reply.Presumed, _, _ = strings.Cut(string(r.Body), " ")
		return reply
	case !r.OK(), op.Read == nil && in.Spec.Guess != nil && *in.Spec.Guess && saysError.Match(r.Body):
		return failed(&ResponseError{Response: r})
	}
	switch reason := errorInBody(r.Body, op.vars["key"]); {
	case reason != "" && op.Read != nil && reason == in.Missing:
		return succeeded(kv.Result{})
	case reason != "":
		return failed(&ResponseError{r, reason})
	case op.Read != nil && r.value != nil:
		return succeeded(kv.Result{Value: *r.value})
	case op.Read != nil:
		return extract(&op.Read.Extract, op.vars, r.Body)
	}
	return succeeded(kv.Result{Value: op.vars["expect"], Swapped: op.CAS != nil})
}

// describesWhole reports whether a pattern matches a response and is anchored with \A and \z. That is more specific
// than any pattern for a refusal.
func describesWhole(m *serverfile.Match, r Response) bool {
	return m != nil && m.Pattern != nil && strings.HasPrefix(m.Pattern.String(), `\A`) &&
		strings.HasSuffix(m.Pattern.String(), `\z`) && m.Matches(r.Status, r.Body)
}

// errorInBody returns the fields by which a JSON object reports an error, with the texts that explain it, or "" if it
// reports none.
func errorInBody(body []byte, key string) string {
	var object map[string]any
	if json.Unmarshal(body, &object) != nil {
		return ""
	}
	var fields []string
	isError := false
	for _, name := range slices.Sorted(maps.Keys(object)) {
		value := object[name]
		text := strings.ToLower(fmt.Sprint(value))
		switch strings.ToLower(strings.ReplaceAll(name, "_", "")) {
		case "success", "issuccess", "successful", "ok":
			isError = isError || value == false
		case "error", "err":
			isError = isError || !slices.Contains([]string{"", "<nil>", "false", "0", "ok", "none", "map[]"}, text)
		case "status":
			isError = isError || value == false || slices.Contains([]string{"error", "fail", "failed", "failure"}, text)
		case "message", "msg", "reason":
		default:
			continue
		}
		fields = append(fields, name+": "+strings.ReplaceAll(text, key, "{key}"))
	}
	if !isError {
		return ""
	}
	return strings.Join(fields, ", ")
}

// extract returns the value in a response. An undecodable value is returned as it is, so that the history check sees
// corrupt data.
func extract(spec *serverfile.Extract, vars serverfile.Vars, body []byte) Reply {
	value := string(bytes.TrimSpace(body))
	if path := spec.Value.Expand(vars); path != "" {
		document, err := decodeJSON(body)
		if err != nil {
			return failed(fmt.Errorf("the response %.200q is not JSON: %w", body, err))
		}
		value = lookup(document, path)
	}
	if spec.Base64 {
		if decoded, err := base64.StdEncoding.DecodeString(value); err == nil {
			value = string(decoded)
		}
	}
	return succeeded(kv.Result{Value: value})
}

func pathSteps(path string) []string {
	return strings.FieldsFunc(path, func(r rune) bool { return r == '.' })
}

// lookup follows a dotted path through a JSON document. It returns "" if nothing is there.
func lookup(document any, path string) string {
	for _, step := range pathSteps(path) {
		switch parent := document.(type) {
		case map[string]any:
			document = parent[step]
		case []any:
			i, err := strconv.Atoi(step)
			if err != nil || i < 0 || i >= len(parent) {
				return ""
			}
			document = parent[i]
		default:
			return ""
		}
	}
	if document == nil {
		return ""
	}
	return fmt.Sprint(document)
}

// bareError matches the reasons of errorInBody that consist only of flags.
var bareError = regexp.MustCompile(`^(\w+: (false|true|error|fail|failed|failure|<nil>|)(, |$))*$`)

// Explained reports whether the body of a successful response reports an error and says which.
func (e *ResponseError) Explained() bool { return !bareError.MatchString(e.Reason) }
