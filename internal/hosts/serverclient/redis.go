package serverclient

import (
	"errors"
	"fmt"
	"io"
	"regexp"

	"raftsim/internal/hosts/serverfile"
)

// redisRedirect matches the errors by which a node names another, without having executed the command (Redis cluster
// specification, "MOVED Redirection" and "ASK redirection").
var redisRedirect = regexp.MustCompile(`^-(MOVED|ASK) `)

// newRedisCall returns the call of a command, which follows a successful AUTH if the client has one.
func newRedisCall(spec *serverfile.Redis, op operation) (*tcpCall, error) {
	request, err := encodeRedis(op.Line.Text, op.vars)
	if err != nil {
		return nil, err
	}
	call := &tcpCall{request: request, parse: func(input []byte, _ bool) (Response, error) {
		return parseRedis(input, op.Read != nil)
	}}
	if spec.Auth != nil {
		call.connect, err = encodeRedis("AUTH "+spec.Auth.Text, op.vars)
		call.connected = authenticated
	}
	return call, err
}

// encodeRedis encodes a command as an array of bulk strings. It is split first, so a value may hold spaces and quotes.
func encodeRedis(command string, vars serverfile.Vars) ([]byte, error) {
	words, err := serverfile.RedisWords(command)
	request := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		word = (&serverfile.Template{Text: word}).Expand(vars)
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	return request, err
}

func authenticated(input []byte) error {
	r, err := parseRedis(input, false)
	if err == nil && !r.OK() {
		return fmt.Errorf("%w: AUTH was answered with %v; check client.redis.auth", ErrNotSent, r)
	}
	return err
}

// parseRedis returns the first reply. Its status is 1 if it is or contains an error, and otherwise 0. Its body is the
// content of a bulk string, and the encoding of any other value.
func parseRedis(input []byte, isRead bool) (Response, error) {
	v, _, err := decodeRESP(input, 0)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return Response{}, err
	}
	if err != nil {
		return Response{}, fmt.Errorf("%.100q %w", input, err)
	}
	if failed := v.firstError(); failed != nil {
		r := Response{Status: 1, Body: []byte("-" + failed.text), protocol: "redis"}
		r.notExecuted = v.isError() && redisRedirect.Match(r.Body)
		return r, nil
	}
	for isRead && len(v.elements) == 1 { // as from MGET with one key
		v = v.elements[0]
	}
	if isRead && len(v.elements) > 0 {
		return Response{}, fmt.Errorf("the reply %.100q has %d elements, but a read needs one value", v.raw, len(v.elements))
	}
	r := Response{Body: v.raw, protocol: "redis", value: &v.text}
	switch {
	case v.isNull && !isRead: // Redis answers so to a SET that it has not performed
		r.Status = 1
	case !v.isNull && (v.kind == '$' || v.kind == '='):
		r.Body = []byte(v.text)
	}
	return r, nil
}

// GuessRedis returns the write of the Redis protocol.
func GuessRedis() *Guess {
	return guessOf("redis", object{"address": address, "write": commands()[0]})
}

// MayBeRedis reports whether a guessed line has succeeded as it would at a Redis server, which takes lines too.
func (g *Guess) MayBeRedis(success *Response) bool {
	return g.Protocol() == "line" && string(success.Body) == "+OK"
}
