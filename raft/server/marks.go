package server

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

// A node counts marks for each peer. It sends the next one at every start, and then regularly while it writes. An older
// copy of its directory thus has a lower count than the peer has received. Invariants:
//  1. A mark is sent only by the process that has made it durable. So an intact directory is never behind a peer.
//  2. The count for a peer rises only after that peer has reported no higher one. So a copy cannot catch up, however
//     often it restarts.
//  3. A node opens no stream to a peer before that report, and all its messages use its own streams.
//
// Earlier releases neither report marks nor change the file, so the counts rest while either node runs one.

const (
	// markEvery is the time between the marks of a node that writes. A copy that is younger may go unnoticed.
	markEvery = 10 * time.Second
	// maxReceivedMarks bounds the directories of peers that a node remembers. Forgetting one refuses no node.
	maxReceivedMarks = 256
)

// marks is the file of that name: a checksum, a space, and the exported fields as JSON. Without the checksum, a
// corrupt digit could stop another node.
type marks struct {
	// Sent has the last mark for each peer, whose number the book bounds.
	Sent map[raft.NodeID]uint64 `json:"sent"`
	// Received has the most recently changed element last.
	Received []receivedMark `json:"received"`

	path string
	// mu guards the exported fields. saving orders the writes, so that a slow disk delays no report.
	mu, saving sync.Mutex
}

// receivedMark is the highest mark of one data directory. A wiped node, or one of another cluster, counts from 0.
type receivedMark struct {
	Identity    identity         `json:"identity,string"`
	Node        raft.NodeID      `json:"node"`
	Incarnation raft.Incarnation `json:"incarnation,string"`
	Mark        uint64           `json:"mark"`
}

// openMarks reads the marks of a data directory. A new one has none, and neither has that of an earlier release.
func openMarks(dir string) (*marks, error) {
	m := &marks{path: filepath.Join(dir, marksFile), Sent: map[raft.NodeID]uint64{}}
	text, err := os.ReadFile(m.path)
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err != nil {
		return nil, err
	}
	_, data, _ := bytes.Cut(text, []byte(" "))
	if !bytes.Equal(text, withChecksum(data)) {
		return nil, fmt.Errorf("%s is corrupt", m.path)
	}
	return m, json.Unmarshal(data, m)
}

func withChecksum(data []byte) []byte {
	return fmt.Appendf(nil, "%08x %s", crc32.Checksum(data, castagnoli), data)
}

func (m *marks) save() error {
	m.saving.Lock()
	defer m.saving.Unlock()
	m.mu.Lock()
	data, err := json.Marshal(m)
	m.mu.Unlock()
	if err != nil {
		return err
	}
	return writeFile(m.path, withChecksum(data))
}

func (m *marks) last(peer raft.NodeID) uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.Sent[peer]
}

// advance returns the next mark for a peer. It is durable unless there is an error.
func (m *marks) advance(peer raft.NodeID) (uint64, error) {
	m.mu.Lock()
	m.Sent[peer]++
	mark := m.Sent[peer]
	m.mu.Unlock()
	return mark, m.save()
}

// receive returns the highest mark of the caller's directory. It first stores a new mark, unless that is 0.
func (m *marks) receive(caller badge, mark uint64) (uint64, error) {
	r := receivedMark{caller.identity, caller.node, caller.incarnation, mark}
	same := func(o receivedMark) bool { return o == receivedMark{r.Identity, r.Node, r.Incarnation, o.Mark} }
	m.mu.Lock()
	if k := slices.IndexFunc(m.Received, same); k >= 0 {
		r.Mark = max(mark, m.Received[k].Mark)
	}
	if mark == 0 {
		m.mu.Unlock()
		return r.Mark, nil
	}
	all := append(slices.DeleteFunc(m.Received, same), r)
	m.Received = all[max(len(all)-maxReceivedMarks, 0):]
	m.mu.Unlock()
	return r.Mark, m.save()
}

// written changes whenever a node stores an entry, a term or a vote.
type written struct {
	hard raft.HardState
	last raft.Index
}

// startMarks returns an error unless a stream to the peer may be opened, and then sends marks until ctx is done.
func (p *peer) startMarks(ctx context.Context, conn *dialed) error {
	counts, err := p.sendMark(ctx, conn, 0)
	if !counts {
		return err
	}
	p.connected.Store(true) // so that no other caller of dial closes the connection during the wait
	// The first mark of a start precedes its messages, unless a disk is too slow.
	wait, proceed := context.WithTimeout(ctx, p.s.peerTimeout())
	defer proceed()
	p.s.work.Go(func() {
		for ctx.Err() == nil {
			if err := p.renewMark(ctx, conn); err != nil && ctx.Err() == nil {
				p.s.logPeerError(&p.said, "cannot record its progress with", p.id, err)
			}
			proceed()
			select {
			case <-time.After(markEvery):
			case <-ctx.Done():
			}
		}
	})
	if p.marked.Load() == nil {
		<-wait.Done()
	}
	return nil
}

// renewMark sends the next mark, unless the node has written nothing since the last one of this start. A node without a
// term sends none: it has nothing to forget, and may found its cluster again after losing its directory.
func (p *peer) renewMark(ctx context.Context, conn *dialed) error {
	v := p.s.view.get()
	now := written{v.DurableHard, v.LastIndex}
	if was := p.marked.Load(); now.hard.Term == 0 || (was != nil && *was == now) {
		return nil
	}
	mark, err := p.s.marks.advance(p.id)
	if err != nil {
		return err
	}
	if _, err := p.sendMark(ctx, conn, mark); err != nil {
		return err
	}
	p.marked.Store(&now)
	return nil
}

// sendMark sends a mark, or 0 for none, and reports whether the peer counts marks. If the peer has received a mark that
// the directory lacks, it halts this node for good.
func (p *peer) sendMark(ctx context.Context, conn *dialed, mark uint64) (counts bool, err error) {
	hello := p.s.hello(p.id)
	hello.Mark = mark
	met, err := raftpb.NewPeerClient(conn).Meet(ctx, hello)
	if status.Code(err) == codes.Unimplemented { // a test's relay
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if met.GetMark() <= p.s.marks.last(p.id) {
		return met.Mark != nil, nil
	}
	why := fmt.Sprintf("its data directory is an older copy: %v has seen a later state", p.id)
	return false, errors.Join(errors.New(why), p.s.onLoop(p.s.ctx, func() { p.s.loop.replica.Disown(why) }))
}
