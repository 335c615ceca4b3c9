package main

import (
	"bytes"
	"encoding/base64"
	"errors"
	"io"
	"log"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// transmissions is how often a request is sent before its call times out.
	transmissions = 8
	// backlog is how many requests can wait for the library. Further ones are dropped.
	backlog = 256
	// remembered is how many calls are kept to recognize duplicates.
	remembered = 4096
)

var errTimeout = errors.New("timed out")

// transport implements raft.Transport over Maelstrom messages. The library expects TCP, so the transport retransmits
// requests and delivers each at most once per process. It does not pipeline, like MaxRPCsInFlight: 1.
type transport struct {
	out        output
	retransmit time.Duration
	beforeSend func()
	consumer   chan raft.RPC
	// Heartbeats bypass the library's main loop, as they do in raft.NetworkTransport.
	requests, heartbeats chan request

	mu       sync.Mutex
	lastCall uint64
	waiting  map[uint64]chan []byte
	// responses has an entry for each call in received. It is nil until the library has responded.
	responses map[uint64][]byte
	received  []uint64
	caughtUp  map[raft.ServerAddress]time.Time
}

type request struct {
	from, name string
	call       uint64
	rpc        raft.RPC
}

func newTransport(out output, electionTimeout time.Duration, beforeSend func()) *transport {
	t := &transport{
		out: out, retransmit: electionTimeout / 4, beforeSend: beforeSend,
		consumer:   make(chan raft.RPC),
		requests:   make(chan request, backlog),
		heartbeats: make(chan request, backlog),
		lastCall:   rand.Uint64N(1 << 52), // unique across nodes and restarts, so a late reply matches no new call
		waiting:    map[uint64]chan []byte{},
		responses:  map[uint64][]byte{},
		caughtUp:   map[raft.ServerAddress]time.Time{},
	}
	go t.serve(t.requests, func(rpc raft.RPC) { t.consumer <- rpc })
	return t
}

func (t *transport) send(to, name string, call uint64, data []byte) {
	t.beforeSend()
	t.out.send(to, []byte(`{"type":"`+name+`","call":`+strconv.FormatUint(call, 10)+
		`,"data":"`+base64.StdEncoding.EncodeToString(data)+`"}`))
}

func (t *transport) call(to raft.ServerAddress, name string, request []byte, response any) error {
	reply := make(chan []byte, 1)
	t.mu.Lock()
	t.lastCall++
	call := t.lastCall
	t.waiting[call] = reply
	t.mu.Unlock()
	defer func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.waiting, call)
	}()
	for range transmissions {
		t.send(string(to), name, call, request)
		select {
		case data := <-reply:
			_, err := decode(data, response)
			return err
		case <-time.After(t.retransmit):
		}
	}
	return errTimeout
}

// receive handles a message from another node. It does not block.
func (t *transport) receive(m message) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	name, call := m.Body.Type, m.Body.Call
	if strings.HasSuffix(name, "Reply") {
		if reply, ok := t.waiting[call]; ok {
			delete(t.waiting, call)
			reply <- m.Body.Data
		}
		return nil
	}
	if response, duplicate := t.responses[call]; duplicate {
		if response != nil {
			t.send(m.Src, name+"Reply", call, response)
		}
		return nil
	}
	rpc, err := decodeRequest(name, m.Body.Data)
	if err != nil {
		return err
	}
	queue := t.requests
	if isHeartbeat(rpc) {
		queue = t.heartbeats
	}
	select {
	case queue <- request{m.Src, name, call, rpc}:
		t.remember(call)
	default:
	}
	return nil
}

func (t *transport) remember(call uint64) {
	t.responses[call] = nil
	t.received = append(t.received, call)
	if len(t.received) > remembered {
		delete(t.responses, t.received[0])
		t.received = t.received[1:]
	}
}

func decodeRequest(name string, data []byte) (raft.RPC, error) {
	var command any
	switch name {
	case "AppendEntries":
		command = &raft.AppendEntriesRequest{}
	case "RequestVote":
		command = &raft.RequestVoteRequest{}
	case "RequestPreVote":
		command = &raft.RequestPreVoteRequest{}
	case "InstallSnapshot":
		command = &raft.InstallSnapshotRequest{}
	case "TimeoutNow":
		command = &raft.TimeoutNowRequest{}
	default:
		return raft.RPC{}, errors.New("unknown message type")
	}
	snapshot, err := decode(data, command)
	return raft.RPC{Command: command, Reader: bytes.NewReader(snapshot)}, err
}

func isHeartbeat(rpc raft.RPC) bool {
	q, ok := rpc.Command.(*raft.AppendEntriesRequest)
	return ok && q.PrevLogEntry == 0 && q.LeaderCommitIndex == 0 && len(q.Entries) == 0
}

func (t *transport) serve(queue <-chan request, handle func(raft.RPC)) {
	results := make(chan raft.RPCResponse, 1)
	for q := range queue {
		q.rpc.RespChan = results
		handle(q.rpc)
		result := <-results
		if result.Error != nil {
			log.Printf("%s from %s: %v", q.name, q.from, result.Error) // the caller times out
			continue
		}
		response := encode(result.Response)
		t.mu.Lock()
		t.responses[q.call] = response
		t.mu.Unlock()
		t.send(q.from, q.name+"Reply", q.call, response)
	}
}

func (t *transport) Consumer() <-chan raft.RPC { return t.consumer }

func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) { go t.serve(t.heartbeats, handle) }

func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.out.src) }

func (t *transport) EncodePeer(_ raft.ServerID, addr raft.ServerAddress) []byte { return []byte(addr) }

func (t *transport) DecodePeer(addr []byte) raft.ServerAddress { return raft.ServerAddress(addr) }

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) AppendEntries(
	_ raft.ServerID, to raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	if err := t.call(to, "AppendEntries", encode(req), resp); err != nil {
		return err
	}
	if resp.Success && req.LeaderCommitIndex > 0 && req.PrevLogEntry+uint64(len(req.Entries)) >= req.LeaderCommitIndex {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.caughtUp[to] = time.Now()
	}
	return nil
}

// lastCaughtUp returns when a peer was last seen to hold all committed entries. The library does not expose this.
func (t *transport) lastCaughtUp(peer raft.ServerAddress) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.caughtUp[peer]
}

func (t *transport) RequestVote(
	_ raft.ServerID, to raft.ServerAddress, req *raft.RequestVoteRequest, resp *raft.RequestVoteResponse,
) error {
	return t.call(to, "RequestVote", encode(req), resp)
}

func (t *transport) RequestPreVote(
	_ raft.ServerID, to raft.ServerAddress, req *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse,
) error {
	return t.call(to, "RequestPreVote", encode(req), resp)
}

func (t *transport) TimeoutNow(
	_ raft.ServerID, to raft.ServerAddress, req *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse,
) error {
	return t.call(to, "TimeoutNow", encode(req), resp)
}

func (t *transport) InstallSnapshot(
	_ raft.ServerID, to raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse,
	snapshot io.Reader,
) error {
	data, err := io.ReadAll(snapshot)
	if err != nil {
		return err
	}
	return t.call(to, "InstallSnapshot", append(encode(req), data...), resp)
}
