package serverclient

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/scenarios/internal/hosts/serverfile"
)

// HTTP is the client that a server file describes under client.http.
type HTTP struct {
	Transport *Transport
	Spec      *serverfile.Client
	Vars      serverfile.Vars
}

// Do implements [Client].
func (c *HTTP) Do(q kv.Request, done func(Reply)) {
	var request *serverfile.Request
	switch spec := c.Spec.HTTP; {
	case q.Op == kv.Get:
		request = &spec.Read.Request
	case q.Op == kv.Put:
		request = &spec.Write
	case q.Op == kv.CAS && spec.CAS != nil:
		request = &spec.CAS.Request
	default:
		done(rejected(ErrUnsupported))
		return
	}
	vars := maps.Clone(c.Vars)
	vars["key"], vars["value"], vars["expect"] = q.Key, q.Value, q.Expect
	c.Transport.Send(request, vars, func(r Response, err error) {
		if err != nil {
			done(failed(err))
			return
		}
		done(c.interpret(&q, r))
	})
}

func (c *HTTP) interpret(q *kv.Request, r Response) Reply {
	switch spec := c.Spec.HTTP; {
	case q.Op == kv.Get && spec.Read.Missing.Matches(r.Status, r.Body):
		return succeeded(kv.Result{})
	case q.Op == kv.CAS && spec.CAS.Mismatch.Matches(r.Status, r.Body):
		if spec.CAS.Value.Text == "" {
			return Reply{Response: replica.Response{Status: kv.Refused}}
		}
		return extract(&spec.CAS.Extract, r.Body)
	case c.Spec.IsDefinite(r.Status, r.Body):
		return rejected(r.Err())
	case !r.OK():
		return failed(r.Err())
	case q.Op == kv.Get:
		return extract(&spec.Read.Extract, r.Body)
	}
	return succeeded(kv.Result{Value: q.Expect, Swapped: q.Op == kv.CAS})
}

// extract returns the value in a response. An undecodable value is returned as it is, so that the history check sees
// corrupt data.
func extract(spec *serverfile.Extract, body []byte) Reply {
	value := string(bytes.TrimSpace(body))
	if path := spec.Value.Text; path != "" {
		var document any
		if err := json.Unmarshal(body, &document); err != nil {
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

// lookup follows a dotted path through a JSON document. It returns "" if nothing is there.
func lookup(document any, path string) string {
	for step := range strings.FieldsFuncSeq(path, func(r rune) bool { return r == '.' }) {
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

var looksLikeJSON = regexp.MustCompile(`^\s*(\{\s*["}]|\[|")`)

// Send expands a request of a server file, sends it, and calls done once.
func (t *Transport) Send(spec *serverfile.Request, vars serverfile.Vars, done func(Response, error)) {
	target, err := url.Parse(spec.URL.ExpandEscaped(vars, escapeURL))
	if err != nil {
		done(Response{}, err)
		return
	}
	header := http.Header{"User-Agent": {"raftsim"}}
	for _, name := range slices.Sorted(maps.Keys(spec.Headers)) {
		value := spec.Headers[name]
		header.Set(name, value.Expand(vars))
	}
	method, body := http.MethodGet, ""
	if spec.Body != nil {
		if header.Get("Content-Type") == "" && looksLikeJSON.MatchString(spec.Body.Text) {
			header.Set("Content-Type", "application/json")
		}
		method, body = http.MethodPost, expandBody(spec.Body, header.Get("Content-Type"), vars)
	}
	req := &http.Request{Method: cmp.Or(spec.Method.Text, method), URL: target, Header: header, Host: header.Get("Host")}
	t.roundTrip(req, []byte(body), 0, done)
}

func expandBody(body *serverfile.Template, contentType string, vars serverfile.Vars) string {
	switch {
	case strings.Contains(contentType, "json"):
		return body.ExpandEscaped(vars, escapeJSON)
	case strings.Contains(contentType, "x-www-form-urlencoded"):
		return body.ExpandEscaped(vars, escapeURL)
	}
	return body.Expand(vars)
}

// escapeURL escapes a value for both the path and the query.
func escapeURL(value string) string { return strings.ReplaceAll(url.QueryEscape(value), "+", "%20") }

// escapeJSON escapes a value for use between the quotes of a JSON string.
func escapeJSON(value string) string {
	var b strings.Builder
	for _, r := range value {
		if r < ' ' || r == '"' || r == '\\' {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
