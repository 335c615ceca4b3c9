package serverclient

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
)

func TestGuessedWriteDoubtsAnErrorWithStatus200(t *testing.T) {
	for _, c := range []struct {
		guess, body string
		want        kv.Status
	}{
		{"true", "internal error\n", kv.Unknown}, {"true", "ok", kv.OK}, {"true", `{"error": null}`, kv.OK},
		{"false", "internal error\n", kv.OK},
	} {
		in := interpreterOf(parseClient(t, `{guess: `+c.guess+`, http: {write: {url: "http://{ip}:1/"}}}`))
		op, _ := in.begin(&kv.Request{Op: kv.Put})
		require.Equal(t, c.want, in.interpret(op, Response{Status: 200, Body: []byte(c.body)}).Status, c)
	}
}
