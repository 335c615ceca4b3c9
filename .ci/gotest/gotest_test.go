package main

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

func TestReadEvents(t *testing.T) {
	const events = `{"ImportPath":"q","Action":"build-output","Output":"q.go:1: undefined: x\n"}
{"Action":"output","Package":"p","Test":"TestA","Output":"=== RUN   TestA\n"}
{"Action":"output","Package":"p","Test":"TestA","Output":"    a_test.go:1: quiet\n"}
{"Action":"output","Package":"p","Test":"TestA","Output":"    a_test.go:2: NOTE: loud\n"}
{"Action":"pass","Package":"p","Test":"TestA"}
{"Action":"output","Package":"p","Test":"TestB/x","Output":"    a_test.go:3: no etcd\n"}
{"Action":"output","Package":"p","Test":"TestB/x","Output":"--- SKIP: TestB/x (0.00s)\n"}
{"Action":"skip","Package":"p","Test":"TestB/x"}
{"Action":"output","Package":"p","Test":"TestC","Output":"    a_test.go:4: wrong\n"}
{"Action":"fail","Package":"p","Test":"TestC"}
{"Action":"output","Package":"p","Test":"TestD","Output":"panic: test timed out\n"}
{"Action":"output","Package":"p","Output":"FAIL\tp\t1s\n"}
{"Action":"fail","Package":"p"}
{"Action":"skip","Package":"untested"}
not JSON`
	var out strings.Builder
	results, err := readEvents(strings.NewReader(events), &out)
	require.NoError(t, err)
	require.Equal(t, []result{
		{"p", "TestA", "pass", ""}, {"p", "TestB/x", "skip", "a_test.go:3: no etcd"}, {"p", "TestC", "fail", ""},
	}, results)
	require.Equal(t, "q.go:1: undefined: x\n    a_test.go:2: NOTE: loud\n    a_test.go:4: wrong\nFAIL\tp\t1s\n"+
		"--- UNFINISHED: TestD\npanic: test timed out\nnot JSON", out.String())
}

func TestCheckSkips(t *testing.T) {
	short, passed := result{"p", "TestA", "skip", "slow"}, result{"p", "TestA", "pass", ""}
	noEtcd := result{"p", "TestA", "skip", "no etcd"}
	allowances := []allowance{{"^p TestA$", "no etcd", "a reason"}}
	for name, c := range map[string]struct {
		results []result
		want    string
	}{
		"ran in a later step":      {[]result{short, passed}, ""},
		"ran in an earlier step":   {[]result{passed, short}, ""},
		"listed":                   {[]result{short, noEtcd}, ""},
		"listed for another cause": {[]result{short}, "p TestA: slow"},
		"another package ran it":   {[]result{{"q", "TestA", "skip", "no etcd"}, passed}, "q TestA: no etcd"},
		"only its parent ran":      {[]result{passed, {"p", "TestA/x", "skip", "slow"}}, "p TestA/x: slow"},
		"nothing recorded":         {nil, "no test results"},
	} {
		err := checkSkips(c.results, allowances, io.Discard)
		if c.want == "" {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, c.want, name)
		}
	}
}

func TestAllowancesAreComplete(t *testing.T) {
	for _, a := range append(allowed(true), allowed(false)...) {
		require.NotEmpty(t, a.reason, a.name)
		for _, pattern := range []string{a.name, a.message} {
			require.NotEmpty(t, pattern, a.reason)
			_, err := regexp.Compile(pattern)
			require.NoError(t, err)
		}
	}
}

func TestNoTierExcusesASkip(t *testing.T) {
	for needed := range tier.All + 1 {
		skipped := result{Package: "raftsim/sim", Test: "TestSlow", Action: "skip", Message: needed.SkipMessage()}
		require.ErrorContains(t, checkSkips([]result{skipped}, allowed(true), t.Output()), "TestSlow")
	}
}
