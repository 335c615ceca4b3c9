package serverclient

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
)

func TestDistinguish(t *testing.T) {
	for _, test := range []struct {
		successes     []string
		refusal, want string
	}{
		{[]string{""}, "No leader available", `'^\s*No leader'`},
		{[]string{"ok"}, "", `'^\s*\s*$'`},
		{[]string{"1"}, "0\n", `'^\s*0\s*$'`},
		{[]string{"sent to alpha"}, "can't, ask beta", `'^\s*can''t, ask'`},
		{[]string{`{"index":4}`, `{"index":5}`}, `{"index":0,"redirect":"beta"}`, `'"redirect":'`},
		{[]string{`{"leader":""}`}, `{"leader": "beta"}`, `'"leader": *"[\w.-]+"\s*[,}]'`},
		{[]string{`{"stored":true}`}, `{"leader":"beta","stored":false}`, `'"leader":' '"stored": *false\s*[,}]'`},
		{[]string{`{"code":0}`}, `{"code":3}`, `'"code": *3\s*[,}]'`},
		{[]string{`{"text":"stored c1-4"}`}, `{"text":"Not leader, try 7"}`, `'"text": *"Not leader,'`},
		{[]string{`{"node":"alpha","index":4}`}, `{"node":"beta","index":0}`, ""},
		{[]string{`{"id":"af"}`, `{"id":"c"}`}, `{"id":"dd"}`, ""},
		{[]string{"ok"}, "ok", ""},
	} {
		s := Successes{Names: []string{"alpha", "beta"}}
		for _, body := range test.successes {
			s.Alike = append(s.Alike, &Response{Status: 200, Body: []byte(body)})
		}
		refusals := s.Distinguish(&Response{Status: 200, Body: []byte(test.refusal)})
		require.Equal(t, "["+test.want+"]", fmt.Sprint(refusals), test.refusal)
	}
	refusals := Successes{Alike: []*Response{{Status: 200}}}.Distinguish(&Response{Status: 202})
	require.Equal(t, "[202]", fmt.Sprint(refusals))
}

func TestUnknownIsNoResult(t *testing.T) {
	match := func(pattern string) serverfile.Match { return serverfile.Match{Pattern: regexp.MustCompile(pattern)} }
	in := Interpreter{Spec: &serverfile.Client{Unknown: []serverfile.Match{match("redirect")}}}
	refusal := Response{Status: 200, Body: []byte(`{"redirect":"n2","swapped":false,"value":""}`)}
	cas := operation{Operation: &serverfile.Operation{CAS: &serverfile.CASResponse{Mismatch: match(`"swapped":false`)}}}
	missing := &serverfile.ReadResponse{Missing: new(match(`"value":""`))}
	read := operation{Operation: &serverfile.Operation{Read: missing}}
	require.Equal(t, kv.Unknown, in.interpret(cas, refusal).Status)
	require.Equal(t, kv.Unknown, in.interpret(read, refusal).Status)
	require.Equal(t, kv.Refused, in.interpret(cas, Response{Status: 200, Body: []byte(`{"swapped":false}`)}).Status)
}

func FuzzDistinguish(f *testing.F) {
	f.Add(`{"ok":true}`, `{"redirect":"a 1"}`)
	f.Fuzz(func(t *testing.T, success, other string) {
		s := Successes{Alike: []*Response{{Status: 200, Body: []byte(success)}}, Names: []string{"a"}}
		for _, m := range s.Distinguish(&Response{Status: 200, Body: []byte(other)}) {
			require.True(t, m.Matches(200, []byte(other)))
			require.False(t, m.Matches(200, []byte(success)))
		}
	})
}
