package wire_test

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/raftdef"
)

// rpc is a request and its outcome. An append has at most one entry, whose command is not empty.
type rpc struct {
	vote                         bool
	from, to                     raftdef.NodeID
	term, index, logTerm, commit int
	command                      string
	ok                           bool
}

func vote(from, to raftdef.NodeID, term, index, logTerm int, ok bool) rpc {
	return rpc{vote: true, from: from, to: to, term: term, index: index, logTerm: logTerm, ok: ok}
}

func push(from, to raftdef.NodeID, term, index, logTerm, commit int, command string, ok bool) rpc {
	return rpc{false, from, to, term, index, logTerm, commit, command, ok}
}

// expand fills in a template. The part in angle brackets is kept only if the append has an entry, and a part of the
// form (a|b) depends on the outcome.
func (r rpc) expand(template string) string {
	if before, rest, found := strings.Cut(template, "<"); found {
		entry, after, _ := strings.Cut(rest, ">")
		template = before + map[bool]string{true: entry}[r.command != ""] + after
	}
	for strings.Contains(template, "(") {
		before, rest, _ := strings.Cut(template, "(")
		choice, after, _ := strings.Cut(rest, ")")
		yes, no, _ := strings.Cut(choice, "|")
		template = before + map[bool]string{true: yes, false: no}[r.ok] + after
	}
	end := r.index + min(len(r.command), 1)
	s := fmt.Sprint
	return strings.NewReplacer("$TERM", s(r.term), "$INDEX", s(r.index), "$LOGTERM", s(r.logTerm), "$COMMIT", s(r.commit),
		"$END", s(end), "$DATA", r.command, "$FROM", s(int(r.from)), "$TO", s(int(r.to)), "'", `"`).Replace(template)
}

// layout gives the JSON of the four messages. Without methods, they are sent as JSON over TCP.
type layout struct {
	vote, voted, push, pushed string
	voteMethod, pushMethod    string
	// oneWay makes each reply a request of its own, and wrap turns a message into the body of such a request.
	oneWay bool
	wrap   func(t *testing.T, s *framing.Schema, message string) string
	// undescribed hides the schema from the decoder.
	undescribed bool
	options     mapping.Options
	group       string
}

func libraryLayout(method, group string, wrap func(*testing.T, *framing.Schema, string) string) layout {
	const request, reply = "'from':$FROM,'to':$TO,'term':$TERM,", "'from':$TO,'to':$FROM,'term':$TERM,"
	const position, outcome = "'index':$INDEX,'log_term':$LOGTERM,'reject':false,", "'reject':(false|true),"
	return layout{
		vote:  "{" + request + position + "'reject_hint':0,'msg_type':5}",
		voted: "{" + reply + outcome + "'reject_hint':0,'msg_type':6}",
		push: "{" + request + position + "'reject_hint':0,'msg_type':3,'commit':$COMMIT," +
			"'entries':[<{'term':$TERM,'index':$END,'data':'$DATA'}>]}",
		pushed:     "{" + reply + outcome + "'reject_hint':$INDEX,'msg_type':4,'index':($END|$INDEX)}",
		voteMethod: method, pushMethod: method, oneWay: true, wrap: wrap, group: group,
	}
}

func inRegion(_ *testing.T, _ *framing.Schema, message string) string {
	return `{"msgs":[{"region_id":9,"message":{}},{"region_id":7,"region_epoch":{},"message":` + message + "}]}"
}

func inBundle(t *testing.T, s *framing.Schema, message string) string {
	method, err := s.Method("BatchRaft")
	require.NoError(t, err)
	library := method.Input().ParentFile().Messages().ByName("Library")
	var data []byte
	for _, text := range []string{`{"msg_type":2,"from":1,"to":2}`, message} {
		encoded := marshal(t, library, text)
		data = append(binary.LittleEndian.AppendUint32(data, uint32(len(encoded))), encoded...)
	}
	return fmt.Sprintf(`{"context":{"group":3},"payload":{"data":%q}}`, base64.StdEncoding.EncodeToString(data))
}

func layouts() map[string]layout {
	const (
		ballot   = "'vote':{'leader_id':{'term':$TERM,'node_id':$FROM}}"
		position = "{'term':$LOGTERM,'index':$INDEX}"
		entry    = "'entries':[<{'term':$TERM,'index':$END,"
		header   = "{'raftGroupId':{'id':'AAE='},'callId':$END"
	)
	undescribed := libraryLayout("BatchRaft", "7", inRegion)
	undescribed.undescribed, undescribed.options.Fields = true, map[string]string{"group": "3"}
	return map[string]layout{
		"openraft": {
			voteMethod: "Ballots/Vote", pushMethod: "StreamAppend",
			vote:  "{" + ballot + ",'last_log_id':" + position + ",'leadership_transfer_from':{'leader_id':{'term':77}}}",
			voted: "{" + ballot + ",'vote_granted':(true|false),'last_log_id':{'term':88,'index':99}}",
			push: "{" + ballot + ",'prev_log_id':" + position + ",'leader_commit':{'term':1,'index':$COMMIT}," +
				entry + "'app_data':'$DATA'}>]}",
			pushed: "{'conflict':(false|true),'last_log_id':{'term':1,'index':$END}}",
		},
		"Ratis": {
			voteMethod: "requestVote", pushMethod: "appendEntries", group: "0001",
			vote:  "{'serverRequest':" + header + "},'candidateTerm':$TERM,'candidateLastEntry':" + position + "}",
			voted: "{'serverReply':" + header + ",'success':(true|false)},'term':$TERM}",
			push: "{'serverRequest':" + header + "},'leaderTerm':$TERM,'leaderCommit':$COMMIT,'previousLog':" + position +
				",'commitInfos':[{'commitIndex':50}]," + entry + "'stateMachineLogEntry':'$DATA'}>]}",
			pushed: "{'serverReply':" + header + ",'success':(true|false)},'term':$TERM,'result':(0|1)}",
		},
		"SOFAJRaft": {
			voteMethod: "Flat/RequestVote", pushMethod: "Flat/AppendEntries", group: "kv",
			vote:  "{'group_id':'kv','term':$TERM,'last_log_index':$INDEX,'last_log_term':$LOGTERM}",
			voted: "{'term':$TERM,'granted':(true|false)}",
			push: "{'group_id':'kv','term':$TERM,'prev_log_index':$INDEX,'prev_log_term':$LOGTERM," +
				"'committed_index':$COMMIT,'entries':[<{'term':$TERM,'checksum':'$DATA'}>]}",
			pushed: "{'term':$TERM,'success':(true|false),'last_log_index':50}",
		},
		"TiKV":                  libraryLayout("BatchRaft", "7", inRegion),
		"TiKV without a .proto": undescribed,
		"Dgraph":                libraryLayout("RaftMessage", "3", inBundle),
		"batches of one type": {
			oneWay: true, group: "4",
			wrap: func(_ *testing.T, _ *framing.Schema, message string) string {
				return `{"shard_id":4,"messages":[{"type":"Propose","term":0},` + message + "]}"
			},
			vote:  "{'type':'RequestVote','term':$TERM,'log_index':$INDEX,'log_term':$LOGTERM}",
			voted: "{'type':'RequestVoteResp','term':$TERM,'log_index':0,'log_term':0,'reject':(false|true)}",
			push: "{'type':'Replicate','term':$TERM,'log_index':$INDEX,'log_term':$LOGTERM,'commit':$COMMIT," +
				entry + "'cmd':'$DATA'}>]}",
			pushed: "{'type':'ReplicateResp','term':$TERM,'log_index':$END,'log_term':0,'reject':(false|true)}",
		},
		"enums": {
			vote:  "{'type':'vote','term':$TERM,'last':" + position + "}",
			voted: "{'term':$TERM,'result':'(VOTE_GRANTED|VOTE_NOT_GRANTED)'}",
			push: "{'type':'append','term':$TERM,'prev':" + position + ",'commit':$COMMIT," +
				"'entries':[<{'log_id':{'term':$TERM,'index':$END},'cmd':'$DATA'}>]}",
			pushed: "{'term':$TERM,'result':'(APPEND_RESULT_OK|inconsistency)'}",
		},
		"paths and values": {
			options: mapping.Options{
				Fields: map[string]string{
					"term": "head.era.n", "last_log_index": "tip.n", "last_log_term": "tip.era", "prev_log_index": "tip.n",
					"prev_log_term": "tip.era", "success": "code", "vote_granted": "answer.no", "entry_term": "at.era",
					"group": "head.lane",
				},
				Values: map[string]string{"success": "200", "vote_granted": "false"},
			},
			group: "b",
			vote:  "{'type':'vote','head':{'lane':'b','era':{'n':$TERM}},'tip':{'n':$INDEX,'era':$LOGTERM}}",
			voted: "{'head':{'era':{'n':$TERM}},'answer':{'no':(false|true)}}",
			push: "{'type':'append','head':{'lane':'b','era':{'n':$TERM}},'tip':{'n':$INDEX,'era':$LOGTERM}," +
				"'commit':$COMMIT,'entries':[<{'at':{'era':$TERM},'cmd':'$DATA'}>]}",
			pushed: "{'head':{'era':{'n':$TERM}},'code':(200|409)}",
		},
	}
}

func marshal(t *testing.T, d protoreflect.MessageDescriptor, text string) []byte {
	m := dynamicpb.NewMessage(d)
	require.NoError(t, protojson.Unmarshal([]byte(text), m), text)
	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	require.NoError(t, err)
	return data
}

// grpcBytes returns one side of a connection with one call. The server's side has no path.
func grpcBytes(t *testing.T, path string, message []byte) []byte {
	var stream, block bytes.Buffer
	first := hpack.HeaderField{Name: ":status", Value: "200"}
	if path != "" {
		stream.WriteString(http2.ClientPreface)
		first = hpack.HeaderField{Name: ":path", Value: path}
	}
	encoder, framer := hpack.NewEncoder(&block), http2.NewFramer(&stream, nil)
	require.NoError(t, encoder.WriteField(first))
	require.NoError(t, encoder.WriteField(hpack.HeaderField{Name: "content-type", Value: "application/grpc"}))
	require.NoError(t, framer.WriteHeaders(http2.HeadersFrameParam{
		StreamID: 1, BlockFragment: block.Bytes(), EndHeaders: true,
	}))
	data := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
	require.NoError(t, framer.WriteData(1, false, data))
	return stream.Bytes()
}

// run encodes each RPC on a connection of its own, and returns the messages that the mapper finds in the bytes.
func (l layout) run(t *testing.T, schema *framing.Schema, m *mapping.Mapper, script []rpc) (all []*wire.Message) {
	var id uint64
	call := func(from, to raftdef.NodeID, name string, texts ...string) {
		conn := framing.NewConn(map[bool]*framing.Schema{false: schema}[l.undescribed])
		id++
		for dir, text := range texts {
			if l.wrap != nil {
				text = l.wrap(t, schema, text)
			}
			data := []byte(text + "\n")
			if name != "" {
				method, err := schema.Method(name)
				require.NoError(t, err)
				if dir == 0 {
					data = grpcBytes(t, framing.Path(method), marshal(t, method.Input(), text))
				} else {
					data = grpcBytes(t, "", marshal(t, method.Output(), text))
				}
			}
			records, err := conn.Feed(framing.Direction(dir), data)
			require.NoError(t, err)
			require.Len(t, records, 1)
			messages, err := m.Map(mapping.Link{Conn: id, From: from, To: to}, &records[0])
			require.NoError(t, err)
			require.Len(t, messages, 1, text)
			all, from, to = append(all, messages...), to, from
		}
	}
	for _, r := range script {
		method, request, reply := l.pushMethod, r.expand(l.push), r.expand(l.pushed)
		if r.vote {
			method, request, reply = l.voteMethod, r.expand(l.vote), r.expand(l.voted)
		}
		if l.oneWay {
			call(r.from, r.to, method, request)
			call(r.to, r.from, method, reply)
		} else {
			call(r.from, r.to, method, request, reply)
		}
	}
	return all
}

func TestLayouts(t *testing.T) {
	schema, err := framing.LoadProto("testdata/layouts.proto")
	require.NoError(t, err)
	healthy := []rpc{
		vote(1, 2, 1, 0, 0, true), vote(1, 3, 1, 0, 0, true),
		push(1, 2, 1, 0, 0, 0, "a", true), push(1, 3, 1, 0, 0, 0, "a", true),
		push(1, 2, 1, 1, 1, 1, "b", true), push(1, 2, 1, 2, 1, 2, "", true),
	}
	endings := map[string][]rpc{
		"": {
			vote(3, 2, 2, 1, 1, false), vote(2, 3, 3, 2, 1, true), push(2, 3, 3, 2, 1, 2, "c", false),
			push(2, 1, 3, 2, 1, 2, "c", true), push(2, 1, 3, 3, 3, 3, "", true),
		},
		"two-votes":          {vote(1, 3, 2, 2, 1, true), vote(2, 3, 2, 2, 1, true)},
		"not-acknowledged":   {push(1, 3, 1, 2, 1, 2, "c", false), push(1, 2, 1, 2, 1, 3, "c", true)},
		"vote-for-stale-log": {vote(3, 2, 2, 1, 1, true)},
		"sent-two-commands":  {push(1, 3, 1, 1, 1, 2, "x", true)},
	}
	for name, l := range layouts() {
		t.Run(name, func(t *testing.T) {
			learner := mapping.New(l.options)
			l.run(t, schema, learner, healthy)
			v, err := learner.Vocabulary()
			require.NoError(t, err)
			for want, ending := range endings {
				var codes []string
				c := check.New(check.Config{
					Voters: 3, Dialect: v.Dialect(),
					Report: func(k *failure.Kind, _ failure.Fields, _ ...raftdef.NodeID) { codes = append(codes, k.Code) },
				})
				for i, m := range l.run(t, schema, v.NewMapper(), append(healthy[:len(healthy):len(healthy)], ending...)) {
					require.Equal(t, l.group, m.Group)
					c.Dialect.Normalize(m)
					c.Sent(uint64(2*i+1), m)
					c.Delivered(uint64(2*i+2), m)
				}
				require.Equal(t, want, strings.Join(codes, " "), v.Describe())
			}
		})
	}
}
