package checker

import (
	"bytes"
	"cmp"
	"html"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
)

// porcupinePage returns the page that is embedded in the picture of an outcome.
func porcupinePage(t *testing.T, out Outcome) *bytes.Buffer {
	var page strings.Builder
	require.NoError(t, out.WritePicture(&page))
	_, embedded, ok := strings.Cut(page.String(), "srcdoc=")
	require.True(t, ok)
	return bytes.NewBufferString(html.UnescapeString(embedded))
}

func TestViolationNamesTheOperation(t *testing.T) {
	for want, ops := range map[string][]Operation{
		`client 2 read "" (at 6ns), expected "a" or "b"`: {put("b").by(3, 3, 0), get("").by(2, 5, 6)},
		`client 2 read "ac" (at 8ns), expected for example "abc"`: {
			add("b").by(1, 3, 4), add("c").by(1, 5, 6), get("ac").by(2, 7, 8),
		},
		`client 2's cas from "b" to "c" succeeded (at 6ns), but the value was "a"`: {cas("b", "c", "b", true).by(2, 5, 6)},
		`client 2's cas from "a" to "c" failed (at 6ns), but the value was "a"`:    {untold("a", "c").by(2, 5, 6)},
	} {
		out := Linearizable(historyOf(append(ops, put("a").by(1, 1, 2))...), 0)
		require.Equal(t, `key "x": `+want, out.String())
	}
}

func TestLongValuesAreShownWhereTheyDiffer(t *testing.T) {
	pad := strings.Repeat(".", 500)
	text := Linearizable(historyOf(put(pad+"new"+pad).by(1, 1, 2), get(pad+"old"+pad).by(1, 3, 4)), 0).String()
	require.Regexp(t, `read .*old.* expected .*new`, text)
	require.Less(t, len(text), 250)
}

// The culprit and its possible values are compared with a search through every order.
func TestCulpritAgreesWithBruteForce(t *testing.T) {
	violations := 0
	for seed := range uint64(3000) {
		h, _ := randomHistory(seed, smallPlan(seed))
		out := LinearizableWith(h, nil, 0)
		if out.Verdict != VerdictNotLinearizable {
			require.Nil(t, out.Culprit())
			continue
		}
		violations++
		c := out.Culprit()
		require.NotNil(t, c, "seed %d", seed)
		ops := slices.DeleteFunc(h.Operations(), func(o Operation) bool {
			return o.Key != out.Key || o.Call > c.Operation.Return
		})
		slices.SortStableFunc(ops, func(a, b Operation) int { return cmp.Compare(a.deadline(), b.deadline()) })
		at := slices.Index(ops, c.Operation)
		others := slices.Clone(ops[:at])
		for _, o := range ops[at+1:] {
			if o.mayWrite() {
				others = append(others, o.unanswered())
			}
		}
		require.False(t, explainable(append(others, c.Operation)), "seed %d", seed)
		require.True(t, explainable(append(others, c.Operation.unanswered())), "seed %d", seed)
		values := append([]string{`""`}, c.Possible...)
		for _, o := range ops {
			values = append(values, strconv.Quote(o.Value), strconv.Quote(o.Result.Value))
		}
		for _, quoted := range values {
			v, err := strconv.Unquote(quoted)
			require.NoError(t, err)
			read := c.Operation
			read.Op, read.Untold, read.Result = kv.Get, false, kv.Result{Value: v}
			if listed := slices.Contains(c.Possible, quoted); listed || !c.Partial {
				require.Equal(t, listed, explainable(append(others, read)), "seed %d, value %s", seed, quoted)
			}
		}
	}
	require.Greater(t, violations, 100)
}

func TestPictureOpensOnTheCulprit(t *testing.T) {
	var page strings.Builder
	h := historyOf(put("<b>").by(1, 1, 2), put("new").by(1, 3, 4), get("<b>").by(2, 5, 6))
	require.NoError(t, Linearizable(h, 0).WritePicture(&page))
	for _, want := range []string{
		`<title>Linearizability violation on key`, `class="legend"`, `autofocus>get → &#34;&lt;b&gt;`,
		`"possible">put &#34;new`, `"observed">put &#34;&lt;b`,
	} {
		require.Contains(t, page.String(), want)
	}
	require.NotContains(t, page.String(), "<b>")
}

func TestPictureHasARowPerClientAndRoundedTimes(t *testing.T) {
	var page strings.Builder
	h := historyOf(put("a").by(1, 1, 2), put("b").by(1, 3, 4), get("a").by(2, 1_649_871_045, 1_651_871_045))
	require.NoError(t, Linearizable(h, 0).WritePicture(&page))
	require.Equal(t, 2, strings.Count(page.String(), "<h3"))
	for _, want := range []string{
		"grid-area:1/2/auto/4", "grid-area:1/4/auto/6", "grid-area:2/6/auto/8", ">1.6498s to 1.6518s<", "(at 1.6518s)",
	} {
		require.Contains(t, page.String(), want)
	}
}
