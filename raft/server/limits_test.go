package server

import (
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	grpcpeer "google.golang.org/grpc/peer"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

func TestFullInboxHoldsUpMessagesButNotSyncs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newInbox()
		require.True(t, b.put(event{bytes: maxInbox}))
		go b.put(event{bytes: 1})
		synctest.Wait()
		require.True(t, b.put(event{ticket: 1}))
		require.Equal(t, []event{{bytes: maxInbox}, {ticket: 1}}, b.take(nil))
		synctest.Wait()
		require.Equal(t, []event{{bytes: 1}}, b.take(nil))
	})
}

func TestPeerQueueIsBoundedInBytes(t *testing.T) {
	s := &Server{disk: &disk{}}
	s.metrics = newMetrics(s)
	p := &peer{s: s, id: 2, wake: make(chan struct{}, 1), bytes: maxQueueBytes - 1}
	p.sending = append(p.sending, asks(t), asks(t))
	p.flush()
	require.Len(t, p.queue, 1)
	require.EqualValues(t, 1, total(t, s.metrics, "raftd_messages_dropped_total"))
}

func TestPeerConnectionsAreBounded(t *testing.T) {
	a := newConnections(nil, 2, nil)
	a.nodes = maxNodes - 1
	admit := func(port int) error {
		address := &net.TCPAddr{Port: port}
		key := keyOf(address, address)
		a.open[key] = &connection{all: a, key: key}
		return a.node(grpcpeer.NewContext(t.Context(), &grpcpeer.Peer{Addr: address, LocalAddr: address}))
	}
	require.NoError(t, admit(1))
	require.ErrorContains(t, admit(2), "its limit of 1024 peer connections")
}

// parcelSizes records the number of messages in each parcel.
type parcelSizes struct {
	grpc.ClientStreamingClient[raftpb.Parcel, raftpb.Receipt]
	sizes []int
}

func (p *parcelSizes) Send(parcel *raftpb.Parcel) error {
	p.sizes = append(p.sizes, len(parcel.Messages))
	return nil
}

func TestLargeMessagesAreSplitIntoParcels(t *testing.T) {
	var messages []*raft.Message
	for _, size := range []int{maxParcel / 3, maxParcel / 3, maxParcel / 2, 2 * maxParcel, 1} {
		m := &raft.Message{Kind: raft.MsgAppendEntries}
		m.Append.Entries = []raft.Entry{{Data: make([]byte, size)}}
		messages = append(messages, m)
	}
	var out parcelSizes
	require.NoError(t, sendAll(&out, messages, 0))
	require.Equal(t, []int{2, 1, 1, 1}, out.sizes)
}

func TestLongLogIsPreallocatedByAtMostMaxAhead(t *testing.T) {
	synced := make(chan error, 1)
	d, err := openDisk(t.TempDir(), func(_ ticket, err error) { synced <- err }, func(time.Duration) {})
	require.NoError(t, err)
	defer d.close()
	f, err := d.Create(firstSegment)
	require.NoError(t, err)
	defer func() { require.NoError(t, f.Close()) }()
	require.NoError(t, f.Append(make([]byte, 2*maxAhead)))
	require.NoError(t, f.Append([]byte{1}))
	f.Sync(1)
	require.NoError(t, <-synced)
	info, err := os.Stat(d.path(firstSegment))
	require.NoError(t, err)
	require.EqualValues(t, 3*maxAhead, info.Size())
}
