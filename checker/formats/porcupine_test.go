package formats_test

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/checker/formats"
)

const porcupinePut = `{"ClientId":0,"Input":{"Op":1,"Key":"a","Value":"x"},"Call":1,"Output":{"Value":""},"Return":2}`

func TestReadPorcupineOperations(t *testing.T) {
	type input struct {
		Op         any
		Key, Value string
	}
	type output struct{ Value string }
	for _, c := range []struct {
		reader       int
		read         string
		appendReturn int64
		want         checker.Verdict
	}{
		{0, "xy", 3, checker.VerdictLinearizable},
		{0, "x", 3, checker.VerdictNotLinearizable},
		{1, "x", 3, checker.VerdictLinearizable},
		{0, "x", math.MaxInt64, checker.VerdictLinearizable},
	} {
		text, err := json.MarshalIndent([]porcupine.Operation{
			{Input: input{"PUT", "a", "x"}, Call: 1, Return: 2},
			{Input: input{2, "a", "y"}, Call: 2, Output: output{}, Return: c.appendReturn},
			{ClientId: c.reader, Input: input{0, "a", ""}, Call: 3, Output: output{c.read}, Return: 4},
		}, "", " ")
		require.NoError(t, err)
		h, err := formats.Read(strings.NewReader(string(text)))
		require.NoError(t, err)
		out := h.Check(0)
		require.Equal(t, c.want, out.Verdict, c)
	}
}

func TestOtherPorcupineModelsAreRejected(t *testing.T) {
	const convert = "convert the history to raftsim's format"
	for _, c := range [][3]string{
		{`"Op":1`, `"Op":3`, convert},
		{`"Op":1`, `"Op":0`, convert},
		{`"Op":1,`, ``, convert},
		{`"x"`, `7`, convert},
		{`"Value":""`, `"Err":"timeout"`, convert},
		{`"Call":1`, `"Call":3`, "return 2 is before call 3"},
		{`,"Return":2`, ``, "needs the times"},
		{`2}`, `2`, "invalid JSON"},
		{`2}`, `2}]`, "one complete array"},
		{`2}`, `2},]`, "a comma follows the last operation"},
	} {
		_, err := formats.Read(strings.NewReader(porcupinePut + "\n" + strings.Replace(porcupinePut, c[0], c[1], 1)))
		require.ErrorContains(t, err, c[2])
		require.ErrorContains(t, err, "line 2: ")
	}
}

func FuzzReadPorcupine(f *testing.F) {
	f.Add(porcupinePut + "\n" + porcupinePut)
	f.Add("[" + porcupinePut + `,{"Input":{"Op":"get","Key":"a"},"ClientId":0,"Call":2,"Return":2}]`)
	f.Fuzz(func(t *testing.T, text string) {
		if h, err := formats.Read(strings.NewReader(text)); err == nil {
			out := h.Check(1000)
			require.Empty(t, out.Fault)
		}
	})
}

func TestJepsenEventsMayHaveInputAndOutput(t *testing.T) {
	h, err := formats.Read(strings.NewReader(`{"input":1,"process":0,"type":"invoke","f":"write","value":1}
{"output":1,"process":0,"type":"ok","f":"write","value":1}`))
	require.NoError(t, err)
	require.Len(t, h.Operations(), 1)
	require.False(t, h.Operations()[0].Unknown)
}

func TestPorcupineGetNeedsAnOutput(t *testing.T) {
	for end, valid := range map[string]bool{
		`"Return":4}`:                           false,
		`"Return":4,"Output":null}`:             false,
		`"Return":4,"Output":{}}`:               true,
		`"Return":4,"Output":{"Unknown":true}}`: true,
		`"Return":9223372036854775807}`:         true,
	} {
		_, err := formats.Read(strings.NewReader(`{"ClientId":0,"Input":{"Op":0,"Key":"a"},"Call":3,` + end))
		if valid {
			require.NoError(t, err, end)
		} else {
			require.ErrorContains(t, err, "line 1: the get has no Output", end)
		}
	}
}
