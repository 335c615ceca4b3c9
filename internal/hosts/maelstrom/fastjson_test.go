package maelstrom

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// same holds what is read of a line against what encoding/json makes of it, and says whether the envelope was plain.
func same(t *testing.T, line []byte) (plain bool) {
	t.Helper()
	m, err := readEnvelope(line)
	want, wantErr := unmarshal[envelope](line)
	require.Equal(t, wantErr, err, "%s", line)
	require.Equal(t, want, m, "%s", line)
	if err != nil || len(m.Body) == 0 {
		return false
	}
	a, err := readAnswer(m.Body)
	wantAnswer, wantErr := unmarshal[answer](m.Body)
	require.Equal(t, wantErr, err, "%s", m.Body)
	require.Equal(t, wantAnswer, a, "%s", m.Body)
	body := bytes.Clone(m.Body)
	s, err := readState(body)
	clear(body) // what is shown outlives the message
	wantState, wantErr := unmarshal[stateReport](m.Body)
	require.Equal(t, wantErr, err, "%s", m.Body)
	require.Equal(t, wantState, s, "%s", m.Body)
	return &m.Body[0] == &line[bytes.Index(line, m.Body)]
}

// odd writes messages that are nearly plain.
type odd struct{ *rand.Rand }

func (o odd) of(texts ...string) string { return texts[o.IntN(len(texts))] }

// seldom returns something else in one of so many cases.
func (o odd) seldom(usual string, others ...string) string {
	if o.IntN(100) > 0 {
		return usual
	}
	return o.of(others...)
}

func (o odd) object(members ...string) string {
	o.Shuffle(len(members), func(i, k int) { members[i], members[k] = members[k], members[i] })
	switch o.IntN(8) {
	case 0:
		members = members[o.IntN(len(members)+1):]
	case 1:
		members = append(members, members[0])
	}
	text := "{"
	for k, m := range members {
		if k > 0 {
			text += o.seldom(",", " , ", "", ",,", ", ")
		}
		name, value, _ := strings.Cut(m, "=")
		name = o.seldom(name, strings.ToUpper(name), "\\u0073rc", "ſrc", name+"\\", "x", "", `a\":`, "src", "log", "value")
		text += `"` + name + `"` + o.seldom(":", " :", ": ", "", ",") + o.seldom(value, "null", "{}", "[]", "[ ]", "x", `"`, value+" ", value+value, "true", "-1", "1.0", "1e2", "")
	}
	return text + o.seldom("}", " }", "]", "", "}}", "} ")
}

func (o odd) text() string {
	return `"` + o.of("n1", "c2", "raftsim", "state", "leader", "", "read_ok", `\"`, `\\`, `\u00e9`, "é", "\xff", "\x01", "a b", "{[", "}") + `"`
}

func (o odd) number() string {
	return o.of("0", "1", "17", "-3", "01", "18446744073709551615", "18446744073709551616", "9223372036854775808", "2.5")
}

func (o odd) value() string {
	return o.of(o.text(), o.number(), "null", `{"a":[1,{"b":"}"}]}`, "[[],{}]", `[1, 2]`)
}

func (o odd) entry() string { return o.object("term="+o.of("1", "2", o.number()), "data="+o.value()) }

func (o odd) log() string {
	if o.IntN(4) == 0 {
		return "[]"
	}
	return "[" + o.entry() + strings.Repeat(o.seldom(",", " ,")+o.entry(), o.IntN(3)) + "]"
}

func (o odd) message() string {
	body := o.object("type="+o.text(), "role="+o.text(), "vote="+o.text(), "leader="+o.text(), "term=3", "commit=2", "applied="+o.number(), "after=1", "after_term=1",
		"log="+o.log(), "log="+o.log())
	if o.IntN(2) == 0 {
		body = o.object("type="+o.text(), "in_reply_to="+o.of("1", "2", o.number()), "value="+o.value(), "code="+o.of("20", o.number()), "text="+o.text())
	}
	return o.object("src="+o.text(), "dest="+o.text(), "body="+body)
}

func TestPlainMessagesAreReadAsOthersAre(t *testing.T) {
	o, plain := odd{rand.New(rand.NewPCG(1, 2))}, 0
	for range 20_000 {
		if same(t, []byte(o.message())) {
			plain++
		}
	}
	require.Greater(t, plain, 2_000)
}

func FuzzPlain(f *testing.F) {
	f.Add([]byte(`{"src":"n1","dest":"c2","body":{"type":"read_ok","in_reply_to":3,"value":[1,"}"]}}`))
	f.Add([]byte(`{"body":{"type":"state","log":[{"term":1,"data":{}}],"applied":2},"dest":"raftsim","src":"n1"}`))
	f.Fuzz(func(t *testing.T, line []byte) { same(t, line) })
}
