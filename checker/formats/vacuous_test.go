package formats

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVacuous(t *testing.T) {
	const noRead, noWrite = "no read succeeded", "no write succeeded"
	op := func(f, value, outcome string) string {
		return "[0 :invoke :" + f + " " + value + "] [0 :" + outcome + " :" + f + " " + value + "]\n"
	}
	read := func(value string) string { return "[1 :invoke :read] [1 :ok :read " + value + "]\n" }
	own := func(fields string) string { return `{"client":1,"key":"x","call":1,"return":2,` + fields + "}\n" }
	const get, timeout = `"Type":"range","Range":{"Start":"a"}`, `"Error":"timeout"`
	put := func(output string) string { return request(1, 1, 2, txn("", putStep("a", "1")), output) }
	getsNothing, getsOne := request(2, 3, 4, get, saw(1)), request(2, 3, 4, get, saw(2, found("a", "1", 2)))
	for name, c := range map[string]struct {
		text, want string
		initial    *string
	}{
		"a write and a read":       {text: op("write", "1", "ok") + read("1")},
		"only reads":               {text: read("nil")},
		"a read and a failed read": {text: read("nil") + op("read", "nil", "fail")},
		"only swaps":               {text: op("cas", "[nil 1]", "ok")},
		"only locks":               {text: op("acquire", "nil", "ok") + op("release", "nil", "ok")},
		"one of two writes failed": {text: op("write", "1", "ok") + op("write", "2", "fail") + read("1")},
		"a lost write was read":    {text: op("write", "1", "info") + read("1")},
		"a key was not read": {
			text: op("write", "[1 5]", "ok") + op("write", "[2 5]", "ok") + op("read", "[1 5]", "ok"),
		},
		"nothing succeeded":       {text: op("write", "1", "fail"), want: "no operation succeeded"},
		"only writes":             {text: op("write", "1", "ok"), want: noRead},
		"the read failed":         {text: op("write", "1", "ok") + op("read", "nil", "fail"), want: noRead},
		"the read timed out":      {text: op("write", "1", "ok") + op("read", "nil", "info"), want: noRead},
		"the write failed":        {text: op("write", "1", "fail") + read("nil"), want: noWrite},
		"the swap failed":         {text: op("cas", "[1 2]", "fail") + read("nil"), want: noWrite},
		"a lost write was unread": {text: op("write", "1", "info") + read("nil"), want: noWrite},
		"the initial value stays": {text: op("write", "1", "fail") + read("0"), initial: new("0"), want: noWrite},
		"a failed transaction": {
			text: op("txn", "[[:append 1 5]]", "fail") + op("txn", "[[:r 1 []]]", "ok"), want: noWrite,
		},
		"own format, only a put": {text: own(`"operation":"put","argument":"v"`), want: noRead},
		"etcd, a put and a get":  {text: put(did(2)) + getsOne},
		"etcd, only a get":       {text: getsNothing},
		"etcd, a lost put read":  {text: put(timeout) + getsOne},
		"etcd, only a put":       {text: put(did(2)), want: noRead},
		"etcd, a lost put":       {text: put(timeout) + getsNothing, want: noWrite},
	} {
		t.Run(name, func(t *testing.T) {
			h, err := Read(strings.NewReader(c.text))
			require.NoError(t, err)
			h.Initial = c.initial
			require.Equal(t, "linearizable", h.Check(0).String())
			require.Equal(t, c.want, h.Vacuous())
		})
	}
}
