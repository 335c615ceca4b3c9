package serverclient

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
)

func TestFirstMemberGuess(t *testing.T) {
	member := Member{ID: "b", Address: "h:7", IP: "h", APIPort: "8"}
	for _, c := range []struct {
		op           MemberOperation
		source, want string
	}{
		{AddMember, `mux.HandleFunc("/add-peer", s.addPeer)` + "\n}\n" +
			`func (s *S) addPeer() { q("peerId"); q("peerAddr") }`,
			"/add-peer?peerId=b&peerAddr=h:7"},
		{AddMember, "r.POST(\"/join\", f)\ntype JoinBody struct {\n Addr string\n RaftAddr string\n Voter bool\n}",
			"/join?Addr=h:8&RaftAddr=h:7&Voter=true"},
		{AddMember, `app.put("/members/:id/:host/:port", f)`, "/members/b/h/7"},
		{RemoveMember, `r.DELETE("/nodes/{node}", f)`, `/nodes/b"`},
		{RemoveMember, `r.DELETE("/keys/{key}", f)` + "\n" + `r.GET("/nodes", f)`, ""},
		{RemoveMember, `redcon.Serve(); case "member": switch verb { case "add", "remove": }`, `"member remove b"`},
		{RemoveMember, `in.ReadString('\n'); case "LEAVE":`, `"LEAVE b"`},
		{RemoveMember, `redcon.Serve(); case "remove":`, ""},
		{RemoveMember, `flag.Bool("leave")`, ""},
		{RemoveMember, `"net/rpc"; func (a *Admin) Leave(q *Q, r *R) error; type Q struct { ID uint64 }`, `"ID.uint":"b"`},
		{TransferLeadership, `r.POST("/join", f)`, ""},
	} {
		var routes Routes
		routes.Scan(c.source)
		families := GuessMembers(c.op, nil, &routes)
		if c.want == "" {
			require.Empty(t, families, c.source)
		} else {
			require.Contains(t, member.Fill(families[0][0][0].JSON()), c.want)
		}
	}
}

func TestRoutesUnderGroups(t *testing.T) {
	var routes Routes
	routes.Scan(`api := router.Group("/api")
		shelf := api.Group("/shelf")
		shelf.GET("/:key", get)
		shelf.PUT("/:key", put)`)
	var writes []string
	for _, route := range routes.Family() {
		writes = append(writes, route[0].Describe(serverfile.OpWrite))
	}
	require.Equal(t, "PUT /api/shelf/{key}", writes[0])
	require.False(t, slices.ContainsFunc(writes, func(w string) bool { return strings.Count(w, "shelf") > 1 }), writes)
}
