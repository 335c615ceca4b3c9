package serverclient

import (
	"bytes"
	"fmt"
	"io"
	"strconv"
	"strings"

	"raftsim/internal/hosts/serverfile"
)

// This file speaks RESP2, the Redis serialization protocol that a connection has until the client asks for another.

// newRedisCall encodes a command as an array of bulk strings. It is split first, so a value may hold spaces.
func newRedisCall(op operation) *tcpCall {
	words := strings.Fields(op.Line.Text)
	request := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		word = (&serverfile.Template{Text: word}).Expand(op.vars)
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	return &tcpCall{request: request, parse: func(input []byte, atEOF bool) (Response, error) {
		r, err := parseRedis(input, atEOF)
		if op.Read == nil && string(r.Body) == "$-1" { // Redis answers so to a SET that it has not performed
			r.Status = 1
		}
		return r, err
	}}
}

// parseRedis returns the first reply. Its status is 1 for an error, and otherwise 0. A null is an empty value.
func parseRedis(input []byte, _ bool) (Response, error) {
	invalid := func() (Response, error) {
		return Response{}, fmt.Errorf("%.100q is no string, number, null or error of the Redis protocol", input)
	}
	if len(input) > 0 && !bytes.ContainsAny(input[:1], "+-:$*_") {
		return invalid()
	}
	line, rest, complete := bytes.Cut(input, []byte("\r\n"))
	if !complete {
		return Response{}, io.ErrUnexpectedEOF
	}
	r := Response{Body: line, protocol: "redis", value: new(string(line[1:]))}
	switch text := string(line); {
	case text == "$-1" || text == "*-1" || text == "_": // some servers send the null of RESP3 unasked
		r.value = new("")
	case line[0] == '-':
		r.Status, r.value = 1, nil
	case line[0] == '$':
		size, err := strconv.ParseUint(text[1:], 10, 30)
		if err == nil && len(rest) < int(size)+2 {
			return Response{}, io.ErrUnexpectedEOF
		}
		if err != nil || !bytes.HasPrefix(rest[size:], []byte("\r\n")) {
			return invalid()
		}
		r.Body, r.value = rest[:size], new(string(rest[:size]))
	case line[0] != '+' && line[0] != ':':
		return invalid()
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
