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
type ResponseError struct{ Response }

func (e *ResponseError) Error() string { return e.String() }

// Interpreter turns responses into replies, as a server file describes.
type Interpreter struct {
	Spec *serverfile.Client
	Vars serverfile.Vars
	// Learned may change between requests. Numbers is shared by the clients of a run.
	Learned *Learned
	Numbers *Numbers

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
	op.vars["number"] = strconv.FormatInt(in.Numbers.Next(), 10)
	if in.Learned.OnlyNumbers {
		op.vars["value"], op.vars["expect"] = in.Numbers.assign(q.Value), in.Numbers.assign(q.Expect)
	}
	if q.Op == kv.Put && op.Operation != nil && !op.Uses("value") {
		in.Numbers.bind(op.vars["number"], q.Value)
	}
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
		value := &reply.Result.Value
		count, notCount := strconv.Atoi(*value)
		served := notCount == nil && count > 0
		if !capability.IsCounter(op.vars["key"]) {
			*value = cmp.Or(in.Numbers.values[*value], *value)
			served = IsValue(*value)
		}
		refusals := in.Learned.Refusals
		if op.Read != nil {
			refusals = in.Learned.ReadRefusals
		}
		// A read that returns a value has been served, whatever else its response says. It may be a stale read.
		if reply.Err == nil && (op.Read == nil || !served) && serverfile.MatchesAny(refusals, r.Status, r.Body) {
			reply = failed(&ResponseError{r})
		}
		reply.Raw = &r
		done(reply)
	}
}

// saysNotLeader matches the flag of a JSON object by which a node refuses a request that only the leader serves.
var saysNotLeader = regexp.MustCompile(`(?i)[{,]\s*"(not|wrong)_?leader"\s*:\s*true`)

// saysError matches a plain text that reports an error. A guessed client cannot have seen every response, and no user
// has claimed that its status alone means success.
var saysError = regexp.MustCompile(`(?i)^\s*(\w+ ){0,2}(error|fail|failed|failure)\b`)

func (in *Interpreter) interpret(op operation, r Response) Reply {
	switch {
	case op.Read != nil && r.OK() && describesWhole(op.Read.Missing, r):
		return succeeded(kv.Result{})
	case in.Spec.IsUnknown(r.Status, r.Body): // early, because a refusal may also say "swapped": false
		return failed(&ResponseError{r})
	case saysNotLeader.Match(r.Body) && !in.Spec.IsDefinite(r.Status, r.Body): // it may also say "found": false
		return failed(&ResponseError{r})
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
		return rejected(&ResponseError{r})
	case r.notExecuted:
		reply := rejected(&ResponseError{r})
		reply.Presumed, _, _ = strings.Cut(string(r.Body), " ")
		return reply
	case !r.OK(), reportsError(r.Body), in.Spec.Guess != nil && *in.Spec.Guess && saysError.Match(r.Body):
		return failed(&ResponseError{r})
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

// reportsError reports whether a body is a JSON object with a field that means failure.
func reportsError(body []byte) bool {
	var fields object
	if json.Unmarshal(body, &fields) != nil {
		return false
	}
	return slices.ContainsFunc(slices.Sorted(maps.Keys(fields)), func(name string) bool {
		text := strings.ToLower(fmt.Sprint(fields[name]))
		switch strings.ToLower(strings.ReplaceAll(name, "_", "")) {
		case "success", "issuccess", "successful", "ok":
			return fields[name] == false
		case "error", "err":
			return !slices.Contains([]string{"", "<nil>", "false", "0", "ok", "none", "map[]"}, text)
		case "status":
			return fields[name] == false || slices.Contains([]string{"error", "fail", "failed", "failure"}, text)
		}
		return false
	})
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
