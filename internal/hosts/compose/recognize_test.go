package compose

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// links parses text such as "a>b,c d>e".
func links(text string) map[Link]bool {
	set := map[Link]bool{}
	for entry := range strings.FieldsSeq(text) {
		from, targets, _ := strings.Cut(entry, ">")
		for to := range strings.SplitSeq(targets, ",") {
			set[Link{from, to}] = true
		}
	}
	return set
}

func TestRecognize(t *testing.T) {
	inProject(t, "compose.yaml", `services:
  e1: {image: go}
  e2: {image: go}
  e10: {image: go}
  p1: {image: py}
  p2: {image: py}
  p10: {image: py}
  red: {image: py, environment: {ELECTOR: "e2:50051"}}
  green: {image: py, command: --elector=e10}
  blue: {image: py, depends_on: [e1]}
  x: {image: py}
  y: {image: py}
  z: {image: py}
`)
	p := mustLoad(t, Options{})
	const votes = "e1>e2,e10"
	for _, c := range []struct{ name, votes, appends, connections, outsider, want string }{
		{name: "plain", votes: votes, appends: votes, connections: "x>e1", want: "e1 e2 e10"},
		{name: "a late node saw no election", votes: "e1>e2", appends: votes, want: "e1 e2 e10"},
		{name: "no election was seen", appends: votes, want: "e1 e2 e10"},
		{name: "a test client sends votes", votes: votes + " x>e1", outsider: "x", want: "e1 e2 e10"},
		{name: "paired by number", votes: votes, appends: "p2>p1,p10", want: "e1+p1 e2+p2 e10+p10"},
		{
			name: "connections outweigh numbers", votes: votes, appends: "p2>p1,p10",
			connections: "p1>e2 e1>p2 p10>e10", want: "e1+p2 e2+p1 e10+p10",
		},
		{name: "paired by settings", votes: votes, appends: votes + " red>green,blue", want: "e1+blue e2+red e10+green"},
		{name: "the elector forwards", votes: votes, appends: "e1>p1 p1>p2,p10", want: "e1+p1 e2+p2 e10+p10"},
		{name: "no pairing", votes: votes, appends: "x>y,z", want: "error: nothing shows which of them form a node"},
		{name: "too few partners", votes: votes, appends: "p1>p2", want: "error: nothing shows"},
		{name: "two clusters", votes: votes + " x>y,z", want: "error: clusters, such as (e1, e2, e10) and (x, y, z)"},
		{name: "silence", connections: "x>y", want: "error: no service speaks Raft"},
	} {
		t.Run(c.name, func(t *testing.T) {
			nodes, err := p.Recognize(&Traffic{
				Votes: links(c.votes), Appends: links(c.appends), Connections: links(c.connections),
				Outsiders: map[string]bool{c.outsider: true},
			})
			if want, fails := strings.CutPrefix(c.want, "error: "); fails {
				require.ErrorContains(t, err, want)
				return
			}
			require.NoError(t, err)
			var names []string
			for _, node := range nodes {
				names = append(names, strings.Join(node, "+"))
			}
			require.Equal(t, c.want, strings.Join(names, " "))
		})
	}
	require.Equal(t, singles([]string{"x", "y", "z"}), p.Lookalikes(&Traffic{Connections: links("e1>e2,x x>y y>z")}))
	require.Nil(t, p.Lookalikes(&Traffic{Connections: links("e1>x")}))
}
