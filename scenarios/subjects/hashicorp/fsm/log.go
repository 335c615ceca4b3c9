package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

// position is the end of the log that an FSM sees. That log depends only on the commands, so it varies with the seed,
// is the same on all replicas, and repeats in saved steps.
type position struct {
	index, term uint64
	// commands counts the commands but not the queries, and changes counts the membership changes.
	commands, changes uint64
	// sinceApplied counts the indexes after the latest command or query.
	sinceApplied uint64
}

// afterFirstElection follows the configuration of BootstrapCluster, the first leader's no-op and a barrier. Unlike the
// no-op, the barrier lets the library take a snapshot of an FSM that has had no call.
var afterFirstElection = position{index: 3, term: 2, sinceApplied: 3}

// advance appends a command, sometimes after an entry of the library, and returns the entries that can reach an FSM.
// A query takes exactly one index, as skip does.
func (p *position) advance(command string, query bool) (entries []*raft.Log) {
	const election, barrier, change, outcomes = 0, 1, 2, 16
	if !query {
		switch p.choose(command, outcomes) {
		case election:
			p.term++
			p.skip()
		case barrier:
			p.skip()
		case change:
			p.changes++
			p.skip()
			entries = append(entries, p.entry(raft.LogConfiguration, configuration(p.changes%2 == 1)))
		}
		p.commands++
	}
	p.index++
	p.sinceApplied = 0
	return append(entries, p.entry(raft.LogCommand, []byte(command)))
}

func (p *position) skip() {
	p.index++
	p.sinceApplied++
}

// choose returns a number in [0,n) that depends on the position and a text.
func (p *position) choose(text string, n uint32) uint32 {
	return crc32.ChecksumIEEE(fmt.Appendf(nil, "%d %d %s", p.index, p.commands, text)) % n
}

func (p *position) entry(kind raft.LogType, data []byte) *raft.Log {
	return &raft.Log{
		Index: p.index, Term: p.term, Type: kind, Data: data,
		AppendedAt: time.Date(2020, 1, 1, 0, 0, int(p.commands), 0, time.UTC),
	}
}

// configuration encodes three voters, with or without a fourth server.
func configuration(nonvoter bool) []byte {
	server := func(n int, suffrage raft.ServerSuffrage) raft.Server {
		id := strconv.Itoa(n)
		return raft.Server{Suffrage: suffrage, ID: raft.ServerID(id), Address: raft.ServerAddress("127.0.0.1:" + id)}
	}
	servers := []raft.Server{server(1, raft.Voter), server(2, raft.Voter), server(3, raft.Voter)}
	if nonvoter {
		servers = append(servers, server(4, raft.Nonvoter))
	}
	return raft.EncodeConfiguration(raft.Configuration{Servers: servers})
}

func (p *position) fields() []*uint64 {
	return []*uint64{&p.index, &p.term, &p.commands, &p.changes, &p.sinceApplied}
}

// appendTo encodes the position. It is short, because raftsim looks for JSON or gzip only near a snapshot's start.
func (p *position) appendTo(data []byte) []byte {
	for _, field := range p.fields() {
		data = binary.AppendUvarint(data, *field)
	}
	return data
}

// cutFrom reverses appendTo, and returns the rest of the data.
func (p *position) cutFrom(data []byte) ([]byte, error) {
	for _, field := range p.fields() {
		value, n := binary.Uvarint(data)
		if n <= 0 {
			return nil, errors.New("the snapshot does not start with a log position")
		}
		*field, data = value, data[n:]
	}
	return data, nil
}
