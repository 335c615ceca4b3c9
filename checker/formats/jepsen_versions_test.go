package formats

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVersionedRegisters(t *testing.T) {
	for _, form := range []string{"[7 %s]", "%s"} {
		versioned := func(f, invoked, returned string) string {
			return op(0, f, fmt.Sprintf(form, invoked), fmt.Sprintf(form, returned))
		}
		read := func(returned string) string { return versioned("read", "[nil nil]", returned) }
		write, cas := versioned("write", "[nil 3]", "[1 3]"), versioned("cas", "[nil [3 4]]", "[2 [3 4]]")
		for text, want := range map[string]string{
			read("[nil nil]") + write + read("[1 3]") + cas + read("[2 4]"): `^linearizable`,
			write + cas:                 `^linearizable$`,
			write + cas + read("[1 3]"): `client 0 read 3 \(line 6\), expected 4$`,
			write + cas + cas:           `client 0's cas from 3 to 4 succeeded`,
			read("[1 0]"):               `client 0 read 0 \(line 2\), expected nil`,
			write + read("3"):           `^line 4: this read has 3, want \[version value\]`,
		} {
			require.Regexp(t, want, summary(text), text)
		}
	}
}

func TestPairsThatHaveNoVersion(t *testing.T) {
	write := op(0, "write", "[7 [nil 3]]", "[7 [nil 3]]")
	require.Equal(t, "linearizable", summary(write+op(0, "read", "[7 nil]", "[7 [nil 3]]")))
	require.Contains(t, summary(write+op(0, "read", "[7 nil]", "[7 [1 3]]")), "read [1 3]")
}

func TestRegularExpressionsAndVarsAreRead(t *testing.T) {
	const errors = `{:process :nemesis, :type :info, :f :kill, :value [#"etcd\d+ \"]\\" #'jepsen.db/kill!]}
{:process 1, :type :invoke, :f :write, :value 2}
{:process 1, :type :info, :f :write, :value 2, :error {:in #'jepsen.etcd/put!, :match #"a
b"}}
`
	require.Equal(t, "linearizable", summary(errors+op(0, "read", "nil", "2")))
	require.Contains(t, summary(errors+op(0, "read", "nil", "5")), "read 5 (line 6)")
	require.Contains(t, summary(`{:process 1, :type :invoke, :f :read, :error #"a\"}`), "no closing quote")
}
