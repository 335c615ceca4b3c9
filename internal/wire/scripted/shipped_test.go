package scripted

import (
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/raftdef"
)

// link is a connection from n1 to n2 that the shipped decoders are offered.
type link struct {
	run    *Run
	conn   *framing.Conn
	mapper *mapping.Mapper
}

func newLink(t testing.TB) *link {
	decoders, err := Shipped()
	require.NoError(t, err)
	node := func(name string) raftdef.NodeID { return map[string]raftdef.NodeID{"n1": 1, "n2": 2}[name] }
	l := &link{run: NewRun(decoders, nil), mapper: mapping.Learned{}.NewMapper(mapping.Options{Node: node})}
	l.reconnect()
	return l
}

func (l *link) reconnect() {
	l.conn = framing.NewConn(nil)
	l.conn.Offer(l.run.Protocols(1, 2, 7000))
}

func (l *link) write(from raftdef.NodeID, data string) (all []*wire.Message, err error) {
	records, err := l.conn.Feed(framing.Direction(from-1), []byte(data))
	for i := range records {
		messages, err := l.mapper.Map(mapping.Link{Conn: 1, From: from, To: 3 - from}, &records[i])
		if err != nil {
			return nil, err
		}
		all = append(all, messages...)
	}
	return all, err
}

// expect writes a frame byte by byte, and compares the messages in it.
func (l *link) expect(t *testing.T, from raftdef.NodeID, frame string, want ...string) (all []*wire.Message) {
	t.Helper()
	var got []string
	for i := range len(frame) {
		messages, err := l.write(from, frame[i:i+1])
		require.NoError(t, err)
		for _, m := range messages {
			all, got = append(all, m), append(got, m.String())
		}
	}
	require.Equal(t, want, got)
	return all
}

func le(numbers ...uint64) (s string) {
	for _, n := range numbers {
		s += string(binary.LittleEndian.AppendUint64(nil, n))
	}
	return s
}

func le32(n int) string { return le(uint64(n))[:4] }

const natsID = "AAAAAAAA"

func natsFrame(subjects, body string) string {
	return fmt.Sprintf("RMSG %s %d\r\n%s\r\n", subjects, len(body), body)
}

func TestNATS(t *testing.T) {
	l := newLink(t)
	l.expect(t, 1, "CONNECT {}\r\nPING\r\nRS+ $SYS $NRG.AE.g\r\nHMSG $G kv 2 4\r\n\r\nab\r\n")
	const (
		id       = natsID
		twoParts = "\x02\x00\x02\x00\x00\x00\x00a\x02\x00\x00\x00\x00b"
		snapshot = "\x02\x00\x01\x00\x00\x00\x06\x01\x00\x00\x00\x02"
	)
	for _, step := range []struct {
		from                 raftdef.NodeID
		subjects, body, want string
	}{
		{1, "$SYS $NRG.V.g $NRG.R.v", le(2, 1, 5) + id, "RequestVote term 2 last 5:t1"},
		{1, "$SYS $NRG.V.g $NRG.R.v", le(2, 1, 5) + id, "RequestVote term 2 last 5:t1"},
		{2, "$SYS $NRG.R.v", le(1) + id + "\x01", "RequestVoteReply term 2 granted"},
		{2, "$SYS $NRG.R.v", le(2) + id + "\x01", "RequestVoteReply term 2 granted"},
		{1, "$NRG.V.g $NRG.R.v", le(3, 1, 5) + id, "RequestVote term 3 last 5:t1"},
		{1, "$NRG.V.g $NRG.R.v", le(4, 1, 5) + id, "RequestVote term 4 last 5:t1"},
		{2, "$NRG.R.v", le(2) + id + "\x03", "RequestVoteReply granted"},
		{1, "$NRG.AE.g $NRG.R.a", id + le(4, 3, 1, 5) + twoParts, "AppendEntries term 4 prev 5:t1 1 entry commit 3"},
		{2, "$NRG.R.a $NRG.CR.c", le(1, 2) + id + "\x00", "AppendEntriesReply rejected"},
		{1, "$NRG.CR.c $NRG.R.a", id + le(4, 3, 1, 4) + snapshot, "InstallSnapshot term 4 last 4"},
		{1, "$NRG.CR.c $NRG.R.a", id + le(1, 2, 1, 4) + twoParts, "AppendEntries term 4 prev 4:t1 1 entry commit 2"},
		{2, "$NRG.R.a", le(1, 5) + id + "\x01", "AppendEntriesReply accepted match 5"},
		{2, "$NRG.R.a", le(4, 6) + id + "\x01", "AppendEntriesReply term 4 accepted match 6"},
		{2, "$NRG.R.a", le(7, 6) + id + "\x00", "AppendEntriesReply term 7 rejected"},
	} {
		require.Equal(t, "g", l.expect(t, step.from, natsFrame(step.subjects, step.body), step.want)[0].Group)
	}

	// A follower whose state machine is paused asks for a snapshot, which goes to an ordinary inbox.
	l.expect(t, 2, natsFrame("$NRG.R.a $NRG.R.s", le(4, 2)+id))
	l.expect(t, 1, natsFrame("$NRG.R.s", id+le(4, 6, 4, 6)+snapshot), "InstallSnapshot term 4 last 6")

	addPeer := natsFrame("$NRG.AE.g $NRG.R.a", id+le(4, 6, 4, 6)+"\x01\x00"+le32(9)+"\x03"+id)
	require.True(t, l.expect(t, 1, addPeer, "AppendEntries term 4 prev 6:t4 1 entry commit 6")[0].Entries[0].Configuration)

	_, err := l.write(2, "INFO {\"compression\":\"s2_fast\"}\r\n")
	require.ErrorContains(t, err, "the route is compressed")
}

func TestNATSVoters(t *testing.T) {
	const leader, follower, silent = "11111111", "22222222", "33333333"
	start := func(version string) (l *link, entry func(term, index uint64, part string) wire.Entry) {
		l = newLink(t)
		l.expect(t, 1, `INFO {"version":"`+version+`"}`+"\r\n")
		l.expect(t, 1, natsFrame("$NRG.V.g $NRG.R.v", le(1, 0, 0)+leader), "RequestVote term 1 last 0:t0")
		return l, func(term, index uint64, part string) wire.Entry {
			body := leader + le(term, 0, term, index-1) + "\x01\x00" + le32(len(part)) + part
			messages, err := l.write(1, natsFrame("$NRG.AE.g $NRG.R.a", body))
			require.NoError(t, err)
			return messages[0].Entries[0]
		}
	}
	peerState := "\x02" + le32(3) + le32(1) + leader + "\x00\x00"
	reply := natsFrame("$NRG.R.a", le(1, 1)+follower+"\x01")
	requireUnknown := func(e wire.Entry) {
		t.Helper()
		require.True(t, e.Configuration)
		require.Nil(t, e.Members)
	}

	l, entry := start("2.15.3")
	require.False(t, entry(1, 1, peerState).Configuration)
	l.expect(t, 2, reply, "AppendEntriesReply term 1 accepted match 1")
	require.Equal(t, []raftdef.NodeID{1, 2}, entry(1, 2, "\x03"+follower).Members.Voters)
	require.Equal(t, []raftdef.NodeID{2}, entry(1, 3, "\x04"+leader).Members.Voters)
	require.Equal(t, []raftdef.NodeID{1, 2}, entry(1, 2, "\x03"+follower).Members.Voters, "an entry that is sent again")
	shrunk := "\x02" + le32(2) + le32(2) + leader + follower + "\x00\x00"
	require.Equal(t, []raftdef.NodeID{1, 2}, entry(3, 9, shrunk).Members.Voters)
	requireUnknown(entry(1, 4, "\x03"+silent))
	requireUnknown(entry(2, 6, "\x03"+follower)) // the first entry of the term was not sent

	l, entry = start("2.9.10")
	entry(1, 1, peerState)
	l.expect(t, 2, reply, "AppendEntriesReply term 1 accepted match 1")
	requireUnknown(entry(1, 2, "\x03"+follower))
}

func TestExactVotersMustBeNodes(t *testing.T) {
	for voters, want := range map[string]string{
		`["n1", "n9"]`: `the voter "n9", which is not a node's name or address`,
		`[1]`:          "the voter 1, which is not a node's name or address",
		`[]`:           "a list that is not empty",
		`"n1"`:         "a list that is not empty",
	} {
		d, err := Load("d.star", []byte(`
exact = True
def decode(s):
    entries = [{"term": s.u8(), "voters": `+voters+`}]
    return dict(type="AppendEntries", term=1, prev_log_index=0, prev_log_term=0, leader_commit=0, entries=entries)
`))
		require.NoError(t, err)
		l := newLink(t)
		l.run = NewRun([]*Decoder{d}, nil)
		l.reconnect()
		_, err = l.write(1, "\x01")
		require.ErrorContains(t, err, want)
	}
}

// numbered encodes the values as the protobuf fields 1, 2 and so on. A list is a repeated field.
func numbered(values ...any) string {
	var b []byte
	for i, v := range values {
		switch tag := uint64(i+1) << 3; v := v.(type) {
		case int:
			b = binary.AppendUvarint(binary.AppendUvarint(b, tag), uint64(v))
		case []string:
			for _, s := range v {
				b = append(binary.AppendUvarint(binary.AppendUvarint(b, tag|2), uint64(len(s))), s...)
			}
		}
	}
	return string(b)
}

func dragonboatFrame(method byte, payload string) string {
	header := binary.BigEndian.AppendUint64([]byte{0xae, 0x7d, 0, method}, uint64(len(payload)))
	return string(header) + "crc1crc2" + payload
}

// dragonboatMessage is from replica 7 of shard 3 in term 5, with the position 9:t4, commit index 8 and hint 6.
func dragonboatMessage(kind, reject int, entries ...string) string {
	return numbered(kind, 2, 7, 3, 5, 4, 9, 8, reject, 6, entries)
}

func dragonboatBatch(messages ...string) string { return dragonboatFrame(100, numbered(messages, 1)) }

func TestDragonboat(t *testing.T) {
	l, message := newLink(t), dragonboatMessage
	const proposal = 7
	votes := l.expect(t, 1,
		dragonboatBatch(message(26, 0), message(27, 1), message(proposal, 0), message(14, 0), message(15, 0)),
		"RequestPreVote term 5 last 9:t4", "RequestPreVoteReply term 5 denied",
		"RequestVote term 5 last 9:t4", "RequestVoteReply term 5 granted")
	require.Equal(t, "3", votes[0].Group)
	require.EqualValues(t, 7, votes[0].Replica)
	l.expect(t, 1, dragonboatBatch(message(13, 0), message(13, 1), message(17, 0), message(18, 0), message(24, 0)),
		"AppendEntriesReply term 5 accepted match 9", "AppendEntriesReply term 5 rejected prev 9 last 6",
		"Heartbeat term 5 commit 8", "HeartbeatReply term 5", "TimeoutNow term 5")
	l.expect(t, 1, dragonboatBatch(message(4, 0)), "HeartbeatReply term 5")

	const (
		command    = "\x00\x04\x01\x0a\x83keykeyke\x07\x01a\x7f"
		membership = "\x00\x05\x01\x0b\x02\x01\x07\x01b\x7f"
		forWitness = "\x80\x00\x02\x00\x00\x00\x00\x00\x00\x01\x0c\x02\x03\x7f"
	)
	entries := l.expect(t, 1, dragonboatBatch(message(12, 0, command, membership, forWitness)),
		"AppendEntries term 5 prev 9:t4 3 entries commit 8")[0].Entries
	require.Equal(t, []int64{4, 5, 1 << 49}, []int64{entries[0].Term, entries[1].Term, entries[2].Term})
	require.Equal(t, 1, slices.IndexFunc(entries, func(e wire.Entry) bool { return e.Configuration }))
	require.NotEqual(t, entries[0].Digest, entries[1].Digest)
	require.False(t, entries[2].Has.All(wire.HasDigest))

	l.reconnect()
	chunk := func(shard, number, count int) string {
		return dragonboatFrame(200, numbered(shard, 2, 7, number, 1, count, []string{"x"}, 9, 4))
	}
	const snapshot, streamedLast = "InstallSnapshot term 5 last 9:t4", -1
	require.True(t, l.expect(t, 1, chunk(3, 0, 2), snapshot)[0].Partial)
	require.False(t, l.expect(t, 1, chunk(3, 1, 2), snapshot)[0].Partial)
	require.False(t, l.expect(t, 1, chunk(3, 2, streamedLast), snapshot)[0].Partial)
	l.expect(t, 1, "\x00\x00")
	l.expect(t, 2, "\x00\x00")

	l.reconnect()
	l.expect(t, 1, "\x00\x00") // a transfer may end before its first chunk
	l.reconnect()
	_, err := l.write(1, chunk(4, 0, 1))
	require.ErrorContains(t, err, "n1 sends a snapshot of shard 4, which it has not led")
}

// nuraftRequest is in term 5, with the position 9:t4 and commit index 8.
func nuraftRequest(kind byte, flags int, body string) string {
	return string([]byte{0, kind}) + le32(1) + le32(2) + le(5, 4, 9, 8) + le32(len(body)) + "crc." + le32(flags) + body
}

func nuraftResponse(kind byte, next uint64, accepted byte) string {
	return string([]byte{1, kind}) + le32(2) + le32(1) + le(5, next) + string([]byte{accepted}) + le32(3) + le(0) + "ctx"
}

func nuraftEntry(kind byte, extras, data string) string {
	return le(5) + string([]byte{kind}) + extras + le32(len(data)) + data
}

// nuraftConfiguration has a server for each byte of flags.
func nuraftConfiguration(index uint64, flags ...byte) string {
	s := le(index, 0) + "\x00" + le32(2) + "ab" + le32(len(flags))
	for i, flag := range flags {
		s += le32(i+1) + le32(0) + "host:1\x00\x00" + string([]byte{flag}) + le32(1)
	}
	return s
}

func TestNuRaft(t *testing.T) {
	l := newLink(t)
	l.expect(t, 1, nuraftRequest(20, 0, ""), "RequestPreVote term 5 last 9:t4")
	l.expect(t, 2, nuraftResponse(21, 0, 0), "RequestPreVoteReply term 5 denied")
	l.expect(t, 1, nuraftRequest(5, 0, nuraftEntry(1, "", "a forwarded write")))
	l.expect(t, 2, nuraftResponse(4, 10, 1)) // the answer to a forwarded write has the type of an append's
	vote := l.expect(t, 1, nuraftRequest(1, 0, ""), "RequestVote term 5 last 9:t4")[0]
	require.Same(t, vote, l.expect(t, 2, nuraftResponse(2, 10, 1), "RequestVoteReply term 5 granted")[0].Request)

	const oneEntry = "AppendEntries term 5 prev 9:t4 1 entry commit 8"
	plain := l.expect(t, 1, nuraftRequest(3, 0, nuraftEntry(1, "", "x")), oneEntry)[0]
	l.expect(t, 2, nuraftResponse(4, 7, 0), "AppendEntriesReply term 5 rejected last 6")
	const meta, timestamps, checksums = 0x1, 0x4, 0x10
	body := le32(1) + "m" + nuraftEntry(1, le(77)+"\x01crc.", "x")
	require.Equal(t, plain.Entries, l.expect(t, 1, nuraftRequest(3, meta|timestamps|checksums, body), oneEntry)[0].Entries)
	l.expect(t, 2, nuraftResponse(4, 99, 1), "AppendEntriesReply term 5 accepted")

	// These requests are pipelined, so their replies need their own match index.
	for i, c := range []struct {
		flags   []byte
		changes bool
	}{{[]byte{0, 0, 0}, false}, {[]byte{0, 0, 0}, false}, {[]byte{0, 0, 1}, true}, {[]byte{0, 0}, true}} {
		frame := nuraftRequest(3, 0, nuraftEntry(2, "", nuraftConfiguration(uint64(i), c.flags...)))
		require.Equal(t, c.changes, l.expect(t, 1, frame, oneEntry)[0].Entries[0].Configuration, c.flags)
	}
	for range 4 {
		l.expect(t, 2, nuraftResponse(4, 11, 1), "AppendEntriesReply term 5 accepted match 10")
	}

	for done := range byte(2) {
		chunk := "\x02" + le(9, 4, 0) + nuraftConfiguration(1, 0, 0, 0) + le(0) + string([]byte{done}) + "data"
		m := l.expect(t, 1, nuraftRequest(16, 0, nuraftEntry(5, "", chunk)), "InstallSnapshot term 5 last 9:t4")[0]
		require.Equal(t, done == 0, m.Partial)
		require.False(t, l.expect(t, 2, nuraftResponse(17, 1, 1), "InstallSnapshotReply term 5 accepted")[0].SideFed)
	}

	l.expect(t, 1, nuraftRequest(10, 0, nuraftEntry(4, "", "a packed log")))
	l.expect(t, 2, nuraftResponse(11, 10, 1))
	l.expect(t, 1, nuraftRequest(1, 0, ""), "RequestVote term 5 last 9:t4")
	require.True(t, l.expect(t, 2, nuraftResponse(2, 0, 0), "RequestVoteReply term 5 denied")[0].SideFed)
}

func TestShippedDecodersLeaveJSONAfterALength(t *testing.T) {
	const object = `{"term":1,"granted":true}`
	for _, length := range []string{"\x00\x19", "\x00\x00\x00\x19"} {
		records, err := newLink(t).conn.Feed(framing.FromClient, []byte(length+object))
		require.NoError(t, err)
		require.Len(t, records, 1)
		require.False(t, records[0].Scripted)
	}
}

func TestExactRecordsAreStrict(t *testing.T) {
	const appendWith = `"type": "AppendEntries", "term": 1, "prev_log_index": 0, "prev_log_term": 0, "leader_commit": 0, `
	for fields, want := range map[string]string{
		`"type": "Vote"`:                                  `unknown type "Vote"`,
		`"type": "RequestVote", "term": 1`:                "RequestVote has no last_log_index",
		`"type": "Heartbeat", "term": 1, "commit": 1`:     `Heartbeat has the unknown key "commit"; the keys are term, `,
		`"type": "RequestVoteReply", "vote_granted": 1`:   "has a value of the wrong type for vote_granted: 1",
		appendWith + `"entries": [{"command": "x"}]`:      "has an entry without a term",
		appendWith + `"entries": [{"term": 1, "cmd": 2}]`: "has an entry with cmd: 2",
	} {
		d, err := Load("d.star", []byte("exact = True\ndef decode(s):\n    s.u8()\n    return {"+fields+"}"))
		require.NoError(t, err)
		l := &link{run: NewRun([]*Decoder{d}, nil), mapper: mapping.New(mapping.Options{})}
		l.reconnect()
		_, err = l.write(1, "x")
		require.ErrorContains(t, err, want)
	}
}

// FuzzShipped checks that any bytes yield messages or an error, and the same messages however they are split.
func FuzzShipped(f *testing.F) {
	f.Add("CONNECT {}\r\n" + natsFrame("$NRG.AE.g $NRG.R.a", natsID+le(4, 3, 1, 5)+"\x01\x00"+le32(2)+"\x00a"))
	f.Add(dragonboatBatch(dragonboatMessage(12, 0, "\x00\x04\x01\x0a\x7f")))
	f.Add(ovsdbFrame("hello_request", `"address":""`) + ovsdbFrame("vote_reply", `"term":2,"vote":"b"`))
	f.Add(syncObjFrame(f, "type", "response_vote", "term", 2))
	f.Add(nuraftRequest(3, 0, nuraftEntry(2, "", nuraftConfiguration(1, 0, 0))))
	f.Fuzz(func(t *testing.T, data string) {
		whole, err := newLink(t).write(1, data)
		if err != nil {
			return
		}
		var want []string
		for _, m := range whole {
			want = append(want, m.String())
		}
		newLink(t).expect(t, 1, data, want...)
	})
}

// BenchmarkNATS decodes and maps an append and its reply.
func BenchmarkNATS(b *testing.B) {
	l := newLink(b)
	_, err := l.write(1, "CONNECT {}\r\n")
	require.NoError(b, err)
	frames := [2]string{
		natsFrame("$SYS $NRG.AE.g $NRG.R.a", natsID+le(4, 3, 1, 5)+"\x01\x00"+le32(2)+"\x00a"),
		natsFrame("$SYS $NRG.R.a", le(4, 6)+natsID+"\x01"),
	}
	b.ReportAllocs()
	for b.Loop() {
		for i, frame := range frames {
			if _, err := l.write(raftdef.NodeID(1+i), frame); err != nil {
				b.Fatal(err)
			}
		}
	}
}
