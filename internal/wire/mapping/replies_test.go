package mapping

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

func FuzzAnyReplyToAnyRequest(f *testing.F) {
	names := []string{"request_vote", "pre_vote", "append_entries", "heartbeat", "install_snapshot", "timeout_now", "ping"}
	const request = `{"type":%q,"term":2,"leader_id":1,"prev_log_index":0,"entries":[],"msg_id":1}`
	for _, asked := range names {
		for _, name := range names {
			for _, reply := range []string{
				`{"type":"%s_reply","from":2,"term":3}`, `{"type":%q,"term":3,"success":true,"in_reply_to":1}`,
				`{%q:{"term":3,"vote_granted":false,"pre_vote":true}}`,
			} {
				f.Add(asked, fmt.Sprintf(request, asked), fmt.Sprintf(reply, name))
			}
		}
	}
	f.Fuzz(func(t *testing.T, method, request, reply string) {
		for _, protocol := range []record.Protocol{record.HTTP, record.GRPC, record.Maelstrom, record.Hashicorp} {
			for _, label := range []string{method, ""} {
				m := New(Options{})
				for i, text := range []string{request, reply} {
					body, err := record.ParseJSON([]byte(text))
					if err != nil {
						return
					}
					link := Link{Conn: 1, From: raftdef.NodeID(1 + i), To: raftdef.NodeID(2 - i)}
					messages, err := m.Map(link, &record.Record{Protocol: protocol, Method: label, Reply: i == 1, Body: body})
					require.True(t, err == nil || messages == nil)
					for _, got := range messages {
						require.Less(t, got.Kind, wire.Kinds)
						require.True(t, got.Request == nil || got.Kind.IsReply() && got.Kind == got.Request.Kind+1)
					}
				}
			}
		}
	})
}
