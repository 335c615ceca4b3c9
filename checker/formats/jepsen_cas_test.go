package formats

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
)

func TestCASWithKeyFirst(t *testing.T) {
	do := func(f, invoked, completed string) string {
		const event = "{:process 0 :type :%s :f :%s :value %s}\n"
		return fmt.Sprintf(event, "invoke", f, invoked) + fmt.Sprintf(event, "ok", f, completed)
	}
	write, read := do("write", "[:k 1]", "[:k 1]"), do("read", "[:k nil]", "[:k 2]")
	for cas, want := range map[string]checker.Verdict{
		"[:k 1 2]": yes, "[:k [1 2]]": yes, "[:k 3 2]": no, "[:k 1 3]": no, "[:other 1 2]": no,
	} {
		h, err := Read(strings.NewReader(write + do("cas", cas, cas) + read))
		require.NoError(t, err)
		out := h.Check(0)
		require.Equal(t, want, out.Verdict, cas)
	}

	for text, want := range map[string]string{
		write + do("cas", "[:k 1 2 3]", "nil") + read: "line 3: the value of cas is [:k 1 2 3], want " + keyedCAS,
		write + do("cas", "[:k 1]", "nil") + read:     "line 4: this cas has 1 in place of two values, want " + keyedCAS,
		// Without a read, nothing shows that values have keys.
		write + do("cas", "[:k 1 2]", "nil"): "line 4: the value of cas is [:k 1 2], want [expected new]; " +
			"if the first element is a key, write [key [expected new]]",
	} {
		_, err := Read(strings.NewReader(text))
		require.EqualError(t, err, want)
	}
}
