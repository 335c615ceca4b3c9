package formats

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// op returns the two lines of a successful operation. Each value may be followed by more fields.
func op(process int, f, invoked, returned string) string {
	const line = "{:process %d, :type :%s, :f :%s, :value %s}\n"
	return fmt.Sprintf(line, process, "invoke", f, invoked) + fmt.Sprintf(line, process, "ok", f, returned)
}

func TestVerdictsNameWhatTheReaderAssumed(t *testing.T) {
	const text = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n"
	const logged = "INFO  jepsen.util - 0 :invoke :write 1\nINFO  jepsen.util - 0 :ok :write 1\n"
	write := op(0, "write", "1", "1")
	for name, c := range map[string]struct{ text, want string }{
		"two locks": {
			op(0, "acquire", ":a", ":a") + op(1, "acquire", ":b", ":b"),
			`while it was held \| the :value of a lock operation does not name the lock; otherwise linearizable`,
		},
		"release of another lock": {
			op(0, "acquire", ":a", ":a") + op(0, "release", ":b", ":b"),
			`^linearizable \| .*does not name the lock; otherwise client 0 released lock "b"`,
		},
		"one lock name": {op(0, "acquire", ":a", ":a") + op(0, "release", ":a", ":a"), `^linearizable$`},
		"refused acquire": {
			op(0, "acquire", "nil", "true") + op(1, "acquire", "nil", "false"),
			`^linearizable \| a lock operation that returned false had no effect; otherwise client 1 acquired`,
		},
		"fencing tokens": {
			op(0, "acquire", "nil", "7") + op(1, "acquire", "nil", "8"),
			`while it was held \| the value that acquire returns \(line 2\) does not change`,
		},
		"key in another field": {
			op(0, "write", "1 :register :a", "1") + op(0, "write", "2 :register :b", "2") + op(0, "read", "nil", "1"),
			`expected 2 \| the field :register \(line 1\) does not change .* \| 2 events with the field :register`,
		},
		"unknown field":  {op(0, "write", "1", "1 :version 3"), `^linearizable \| 1 event with the field :version`},
		"usual fields":   {op(0, "write", "1 :time 1 :index 0", "1 :time 2 :index 1 :error nil"), `^linearizable$`},
		"error of an ok": {write + op(1, "read", "nil", "2 :error :timeout"), `the field :error \(line 4\) does not`},
		"key as a read's argument": {
			write + op(1, "read", ":b", "2"), `the argument of read \(line 3\) does not change`,
		},
		"key as a delete's argument": {
			write + op(1, "delete", ":b", ":b") + op(1, "read", "nil", "1"),
			`the argument of delete \(line 3\) does not`,
		},
		"result in a read's invocation": {write + op(1, "read", "1", "1"), `^linearizable$`},
		"status as a write's value": {
			op(0, "write", "1", "true") + op(1, "read", "nil", "1"),
			`expected true \| a write has the value of its completion, not of its invocation \(line 2\); otherwise lin`,
		},
		"refusal as a write's value": {
			write + op(1, "write", "2", "false") + op(1, "read", "nil", "1"),
			`expected false \| a write has the value of`,
		},
		"8-bit escape": {text + "0 :ok :read 1\x9b0m\n", `^line 4: .*invisible character U\+009B`},
		"pairs without a keyed read": {
			op(0, "write", "[:a 1]", "[:a 1]") + op(0, "write", "[:b 2]", "[:b 2]") + op(1, "read", "nil", "[:a 1]"),
			`expected \[:b 2\] \| a pair is one value, not \[key value\]; otherwise linearizable`,
		},
		"missing key": {
			op(0, "write", "1 :key :a", "1") + op(1, "read", "nil", "1"),
			`operations without a key \(line 4\) share a key`,
		},
		"times out of order": {
			op(0, "write", "1 :time 5", "1 :time 6") + op(0, "write", "2 :time 7", "2 :time 8") +
				op(1, "read", "nil :time 1", "2 :time 2"),
			`^linearizable \| the order of the lines is right, not :time`,
		},
		"second value in a line": {text + "0 :ok :read :x 1\n", `the text after the value \(line 4\) does not change`},
		"text joined to a value": {text + "0 :ok :read 1^[[0m\n", `^line 4: unexpected .* after the value`},
		"control character":      {text + "0 :ok :read 1\b\n", `^line 4: .*invisible character U\+0008`},
		"zero-width space":       {write + op(1, "read", "nil", "1\u200b"), `^line 4: .*invisible character U\+200B`},
		"damaged event in a log": {
			logged + "INFO  jepsen.util - [main] 1 :ok :read 2\n", `^linearizable \| line 3 holds no operation`,
		},
	} {
		require.Regexp(t, c.want, summary(c.text), name)
	}
}

func TestTerminalEscapesAreRemoved(t *testing.T) {
	for name, text := range staleReads {
		want := outcomeOf(t, text)
		for _, escape := range []string{
			"\x1b[0m", "\x1b[1;38:5:196m", "\x1b[K", "\x1b[?25l", "\x1b[2 q", "\x1b(B\x1b[m", "\x1b[m\x0f",
			"\x1b7", "\x1bc",
			"\x1b]0;a \"title\a", "\x1b]8;;file:///x\x1b\\", "\x1bP1$r\x1b\\", "\x1b_x\x1b\\", "\u009b31m", "\a",
		} {
			for _, variant := range []string{
				escape + strings.ReplaceAll(text, "\n", escape+"\n"+escape),
				strings.ReplaceAll(strings.ReplaceAll(text, "7", escape+"7"+escape), "\n", "\r"+escape+"\n"),
				withNumbers(text, escape+"%d"+escape+":", 1),
			} {
				require.Equal(t, want, outcomeOf(t, variant), "%s: %q", name, variant)
			}
		}
	}
}

func TestEscapesAcrossBufferBoundaries(t *testing.T) {
	text := strings.Repeat("0 :invoke :write 1\x1b[0m\n0 :ok :write 1\x1b[1;31m\n", 9000)
	require.Equal(t, "linearizable | 18000 terminal escape sequences removed", summary(text))
}

func TestEscapesInsideStrings(t *testing.T) {
	history := func(written, read string) string {
		return op(0, "write", written, written) + op(1, "read", "nil", read)
	}
	require.Regexp(t, `^linearizable \| the colour codes inside strings \(line 4\) are not data`,
		summary(history(`"ab"`, "\"a\x1b[01;31m\x1b[Kb\x1b[m\"")))
	require.Regexp(t, `^client 1 read "a\\x1bcb"`, summary(history(`"ab"`, "\"a\x1bcb\"")))
	require.Regexp(t, `^client 1 read "\\"\\a"`, summary(history(`"\""`, "\"\\\"\a\"")))
	require.Regexp(t, `^client 1 read "ab\\x1b\[m"`, summary(history(`"ab"`, `"ab\u001b[m"`)))
}

func TestJSONFormatsNameWhatTheyIgnore(t *testing.T) {
	const put = `{"Input":{"Op":1,"Key":"a","Value":"1"%s},"Output":{},"Call":1,"Return":2%s}` + "\n"
	const get = `{"Input":{"Op":0,"Key":"a"},"Output":{"Value":"2"},"Call":3,"Return":4}`
	first := request(1, 1, 2, txn("", putStep("a", "1")), did(2))
	staleRange := func(fields string) string {
		return first + request(2, 3, 4, `"Type":"range","Range":{"Start":"a"`+fields+`}`, saw(2, found("a", "0", 2)))
	}
	for text, want := range map[string]string{
		fmt.Sprintf(put, `,"value":"2"`, "") + get:         `^line 1: field "value" is given twice`,
		fmt.Sprintf(put, "", `,"Metadata":{"ok":0}`) + get: `"1" \| the field Metadata \(line 1\) does not`,
		fmt.Sprintf(put, "", `,"Metadata":null`) + get:     `expected "1"$`,
		staleRange(`,"Start":"b"`):                         `^line 2: field "Start" is given twice`,
		staleRange(`,"Serializable":true`):                 `@2 \| the field Serializable \(line 2\) does not`,
		staleRange(`,"Serializable":false`):                `@2$`,

		staleRange(`,"End":"\udc80"`):   `^line 2: invalid JSON: invalid surrogate pair`,
		staleRange(",\"End\":\"\xff\""): `^line 2: invalid JSON: invalid UTF-8`,

		strings.Replace(fmt.Sprintf(put, "", ""), `"1"`, `"\udc80"`, 1) + get: `^line 1: invalid JSON: invalid surrogate`,
	} {
		require.Regexp(t, want, summary(text), text)
	}
}
