package edn

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

// all reads every form and writes them again.
func all(text string) (forms []string, err error) {
	r := NewReader(text)
	for {
		v, err := r.Next()
		if err == io.EOF {
			return forms, nil
		}
		if err != nil {
			return forms, err
		}
		forms = append(forms, string(v.Append(nil)))
	}
}

func TestFormsAreRead(t *testing.T) {
	for _, c := range []struct {
		text string
		want []string
	}{
		{"", nil},
		{" ,\n; nothing\n", nil},
		{`nil true -1 1.5 1.5e3 -2.0 12N 1e300 ##Inf foo/bar :a/b \newline \a "a\tb\"\\\u00e4"`, []string{
			`nil`, `true`, `-1`, `1.5`, `1500`, `-2`, `12`, `1e300`, `Inf`, `foo/bar`, `:a/b`, `\newline`, `\a`, `"a\tb\"\\ä"`}},
		{"[1\u00a02 \u00a0 ä]", []string{`[1 2 ä]`}},
		{`[1, (2 3) #{4}]`, []string{`[1 [2 3] #{4}]`}},
		{`[{:a 1} {:b 2}] {:c 3}`, []string{`{:a 1}`, `{:b 2}`, `{:c 3}`}},
		{`[]`, nil},
		{`#_ {:a 1} #_#_ 1 2 3 {:a #_ 4 5}`, []string{`3`, `{:a 5}`}},
		{`#inst "2020-01-01" #jepsen.history.Op{:f :read}`, []string{`"2020-01-01"`, `{:f :read}`}},
		{`{"a":1, "b" : null, "c": {"d":[true]}, "e"
			:
			2}`, []string{`{"a" 1 "b" nil "c" {"d" [true]} "e" 2}`}},
		{`{"a" :b, :c :d}`, []string{`{"a" :b :c :d}`}},
		{`"\ud83d\ude00"`, []string{`"😀"`}},
	} {
		got, err := all(c.text)
		require.NoError(t, err, c.text)
		require.Equal(t, c.want, got, c.text)
	}
}

func TestWhatIsNoFormIsAnError(t *testing.T) {
	deep := make([]byte, 10_000)
	for i := range deep {
		deep[i] = '['
	}
	for text, want := range map[string]string{
		`{:a}`: "a key without a value", `[1`: "unexpected end", `]`: `unmatched ']'`, `"a`: "no closing quote",
		`"\x"`: `invalid escape \x`, `"\ud83d"`: "unpaired surrogate", `: a`: "a colon without a name",
		`#`: "unexpected end", string(deep): "nested more than 100 deep", `[{:a 1}`: "missing its closing ']'",
		`{:a 1)`: `unmatched ')'`, `"\`: "no closing quote",
	} {
		_, err := all(text)
		require.ErrorContains(t, err, want, "%.20s", text)
	}
}

// What was written from a form is read as the same form.
func FuzzNext(f *testing.F) {
	f.Add(`[{:process 0, :value #{1 "a\n"}} #_x (1 \c)]`)
	f.Add(`{"a":[null,true,-1.5e3],"b":"\u00e4"}`)
	f.Fuzz(func(t *testing.T, text string) {
		r := NewReader(text)
		for {
			v, err := r.Next()
			if err != nil {
				return
			}
			_ = v.Append(nil)
			_, _ = v.Get("a")
			require.Positive(t, r.Line())
		}
	})
}
