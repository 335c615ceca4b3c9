package framing

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
)

// maxErrorText is the number of bytes that are kept of an RPC's error.
const maxErrorText = 200

func shorten(text string) string {
	return strings.TrimSpace(strings.ToValidUTF8(text[:min(len(text), maxErrorText)], ""))
}

// grpcError describes the grpc-status and grpc-message of a response, or returns "" for success.
func grpcError(status, message string) string {
	code, err := strconv.ParseUint(status, 10, 32)
	if err != nil || code == 0 {
		return ""
	}
	if decoded, err := url.PathUnescape(message); err == nil {
		message = decoded
	}
	return strings.TrimSuffix(fmt.Sprintf("%v: %s", codes.Code(code), shorten(message)), ": ")
}

// errorBody is the body of an HTTP response with an error status. It is still decoded, because some servers reject an
// append with such a status and an ordinary reply. A record with the error follows.
type errorBody struct {
	*jsonBody
	status int
	text   []byte
}

func withStatus(body *jsonBody, status int) bodyDecoder {
	if status < http.StatusBadRequest {
		return body
	}
	return &errorBody{jsonBody: body, status: status}
}

func (e *errorBody) keep(b []byte) {
	if !compressed(e.encoding) {
		e.text = append(e.text, b[:min(len(b), maxErrorText-len(e.text))]...)
	}
}

func (e *errorBody) step(b []byte, at int64) (int, error) {
	n, err := e.jsonBody.step(b, at)
	e.keep(b[:n])
	return n, err
}

func (e *errorBody) finish(rest []byte, end int64) error {
	if err := e.jsonBody.finish(rest, end); err != nil {
		return err
	}
	e.keep(rest)
	r := e.template
	r.End, r.Error = end, strings.TrimSuffix(fmt.Sprintf("HTTP %d: %s", e.status, shorten(string(e.text))), ": ")
	e.conn.emit(r)
	return nil
}
