package serverclient

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
)

// HTTP is the client that a server file describes under client.http.
type HTTP struct {
	Interpreter
	Transport *Transport
}

// Do implements [Client].
func (c *HTTP) Do(q kv.Request, done func(Reply)) {
	op, ok := c.begin(&q)
	if !ok {
		done(rejected(ErrUnsupported))
		return
	}
	c.Transport.Send(op.HTTP, op.vars, c.finish(op, done))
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
	t.roundTrip(req, []byte(body), 0, t.OnRedirect, done)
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
