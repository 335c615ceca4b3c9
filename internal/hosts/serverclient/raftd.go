package serverclient

import (
	"fmt"
	"net/netip"

	"google.golang.org/protobuf/proto"

	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/raftpb"
)

// Raftd calls raftd's KV service. It passes sessions through, so retries and all five operations are tested.
type Raftd struct {
	Host    Host
	Address netip.AddrPort
	conn    *GRPCConn
}

// Do implements [Client].
func (c *Raftd) Do(q kv.Request, done func(Reply)) {
	message, err := proto.Marshal(&raftpb.Request{
		Session: uint64(q.Session), Seq: q.Seq, Op: raftpb.Op(q.Op),
		Key: []byte(q.Key), Value: []byte(q.Value), Expect: []byte(q.Expect),
	})
	if err == nil && (c.conn == nil || c.conn.dead) {
		c.conn, err = DialGRPC(c.Host, c.Address)
	}
	if err != nil {
		done(rejected(err))
		return
	}
	c.conn.Call(raftpb.KV_Do_FullMethodName, message, func(message []byte, err error) {
		if err != nil {
			done(failed(err))
			return
		}
		done(decodeRaftd(message))
	})
}

func decodeRaftd(message []byte) Reply {
	var r raftpb.Response
	if err := proto.Unmarshal(message, &r); err != nil {
		return failed(err)
	}
	reply := Reply{Response: nodeenv.Response{
		Status: kv.Status(r.Status), Opened: kv.SessionID(r.Opened), Leader: raftdef.NodeID(r.Leader),
		Result: kv.Result{Value: string(r.Value), Swapped: r.Swapped, Refused: r.Refused},
	}}
	if r.Refused {
		reply.Status = kv.Refused
	} else if reply.Status != kv.OK {
		reply.Err = fmt.Errorf("%v %s", reply.Status, r.Error)
	}
	return reply
}
