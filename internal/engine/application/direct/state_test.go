package direct

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMatchIgnoresOnlyOrder(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want likeness
	}{
		{`{"a":null}`, `{"a":[]}`, equal},
		{`{"a":1,"b":[{"c":2},{"c":3}]}`, `{"b":[{"c":3},{"c":2}],"a":1}`, reordered},
		{`{"a":1,"b":2}`, `{"a":2,"b":1}`, different},
		{`[1,1,2]`, `[1,2,2]`, different},
		{`[1]`, `["1"]`, different},
		{`[9007199254740993]`, `[9007199254740992]`, different},
		{"a=1;b=2;", "b=2;a=1;", reordered},
		{"a=1;b=3;", "a=2;b=2;", different},
		{"\x00{" + `{"a":null}`, "\x00{" + `{"a":[]}`, equal},
		{"\x01" + `{"a":null}`, "\x02" + `{"a":[]}`, different},
		{"\x01" + `{"a":1,"b":2}`, "\x01" + `{"a":2,"b":1}`, different},
		{"[1]\nnull\n", "[1]\n{}\n", equal},
		{"[1]\n[2]\n", "[2]\n[1]\n", reordered},
		{"[1]\n[2]\n", "[1]\n", different},
		{"a\x00", "a", different},
	} {
		got := new(Tester).match(state{content: []byte(c.a)}, state{content: []byte(c.b)})
		require.Equal(t, c.want, got, "%s and %s", c.a, c.b)
	}
}
