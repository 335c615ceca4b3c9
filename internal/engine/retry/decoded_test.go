package retry

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

type fakeEnv struct {
	now      time.Duration
	requests uint64
	refuses  bool
	timeout  time.Duration
}

func (e *fakeEnv) Now() time.Duration            { return e.now }
func (e *fakeEnv) Stimuli() uint64               { return Stimuli(e.now, 100*time.Millisecond, e.requests) }
func (e *fakeEnv) Patience() time.Duration       { return cmp.Or(e.timeout, time.Second) }
func (e *fakeEnv) MayRefuse(raftdef.NodeID) bool { return e.refuses }

func (e *fakeEnv) RoundTrip(_, _ raftdef.NodeID) time.Duration { return 10 * time.Millisecond }

// roundTrip is a request and its reply. Unless a test changes it, n2 rejects the same append.
type roundTrip struct {
	*fakeEnv
	number         int64
	request, reply wire.Message
	lost           bool
}

func (r *roundTrip) kind(k wire.Kind) { r.request.Kind, r.reply.Kind = k, k+1 }

func (r *roundTrip) mixInHeartbeats() {
	if r.number%200 == 100 {
		r.request.Index, r.request.Entries, r.reply.OK = 0, nil, true
	}
}

func TestLoopsInDecodedMessages(t *testing.T) {
	const trips = 20_000
	for name, c := range map[string]struct {
		vary func(*roundTrip)
		want string
	}{
		"rejections":          {func(*roundTrip) {}, `rejected.* AppendEntries \(term 2, previous index 7, entries: 1`},
		"new connections":     {func(r *roundTrip) { r.now += 9 * atOnce }, "rejected"},
		"one-way":             {func(r *roundTrip) { r.reply.Request = nil }, "rejected"},
		"accepted":            {func(r *roundTrip) { r.reply.OK = true }, "accepted"},
		"no outcome":          {func(r *roundTrip) { r.reply.Has = 0 }, "answered"},
		"two terms":           {func(r *roundTrip) { r.request.Term += r.number % 2 }, "rejected"},
		"runaway":             {func(r *roundTrip) { r.now = 0 }, "rejected"},
		"snapshot":            {func(r *roundTrip) { r.kind(wire.Snapshot) }, `InstallSnapshot \(term 2, last index 7`},
		"rejected at index 0": {func(r *roundTrip) { r.request.Index, r.request.Entries = 0, nil }, "previous index 0"},
		"between heartbeats":  {(*roundTrip).mixInHeartbeats, "previous index 7"},
		"lost snapshot reply": {func(r *roundTrip) {
			if r.now += atOnce; r.number == 0 {
				r.request.Kind, r.lost = wire.Snapshot, true
			}
		}, "rejected"},
		"old election": {func(r *roundTrip) {
			if r.number > 0 {
				r.kind(wire.Vote)
			}
		}, "RequestVote"},

		"open election": {vary: func(r *roundTrip) { r.kind(wire.Vote) }},
		"backing up":    {vary: func(r *roundTrip) { r.request.Index = trips - r.number }},
		"catching up":   {vary: func(r *roundTrip) { r.request.Index, r.reply.OK, r.reply.Request = r.number, true, nil }},
		"heartbeats":    {vary: func(r *roundTrip) { r.request.Entries, r.reply.OK = nil, true }},
		"fast timer":    {vary: func(r *roundTrip) { r.now, r.reply.OK = r.now+2*atOnce, true }},
		"delayed retry": {vary: func(r *roundTrip) { r.now += 20 * atOnce }},
		"busy clients":  {vary: func(r *roundTrip) { r.requests++ }},
		"lost replies":  {vary: func(r *roundTrip) { r.lost = true }},
		"failed disk":   {vary: func(r *roundTrip) { r.refuses = true }},
		"hidden index":  {vary: func(r *roundTrip) { r.request.Has = 0 }},
		"backing up between heartbeats": {vary: func(r *roundTrip) {
			r.request.Index = trips - r.number
			r.mixInHeartbeats()
		}},
		"whole log": {vary: func(r *roundTrip) {
			r.request.Entries, r.reply.OK = make([]wire.Entry, r.number/500+1), true
		}},
		"delayed snapshot": {vary: func(r *roundTrip) {
			if r.number == 0 {
				r.request.Kind, r.lost = wire.Snapshot, true
			}
		}},
		"delayed snapshot with long timeouts": {vary: func(r *roundTrip) {
			r.now, r.timeout = r.now+atOnce, 10*time.Second
			if r.number == 0 {
				r.request.Kind, r.lost = wire.Snapshot, true
			}
		}},
		"chunks": {vary: func(r *roundTrip) {
			r.kind(wire.Snapshot)
			r.request.Checksum = uint64(r.number)
		}},
	} {
		var d Decoded
		env, found := &fakeEnv{}, ""
		for i := int64(0); i < trips && found == ""; i++ {
			r := roundTrip{fakeEnv: env, number: i}
			r.request = wire.Message{From: 1, To: 2, Has: wire.HasIndex, Term: 2, Index: 7, Entries: make([]wire.Entry, 1)}
			r.reply = wire.Message{From: 2, To: 1, Has: wire.HasOK, Term: 2, Request: &r.request}
			r.kind(wire.Append)
			c.vary(&r)
			if f := d.Sent(env, &r.request); f != nil {
				found = f.Text
				stuck := "Replication from n1 to n2 stopped making progress"
				require.Equal(t, r.request.Kind.FromLeader(), failure.MessageStorm.Headline(*f) == stuck, name)
			}
			env.now += atOnce / 2
			if !r.lost {
				d.Delivered(env, &r.reply)
			}
		}
		require.Regexp(t, cmp.Or(c.want, "^$"), found, name)
	}
}
