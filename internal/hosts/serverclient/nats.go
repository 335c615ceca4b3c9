package serverclient

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"raftsim/raft/kv"
)

// NATS keeps all keys in one JetStream stream.
//
// JetStream orders publishes, but a query for the latest message may be stale. A read therefore relies only on the
// order of the stream: it publishes a marker and returns the last write before that marker.
type NATS struct {
	Host    Host
	Address netip.AddrPort
	// Inbox must differ between nodes and boots, so that a late reply cannot match a new request.
	Inbox string
	// Nodes is the size of the cluster.
	Nodes int
	// Scanned, if set, is called for each further request of a read. A read makes one per read since the last write.
	Scanned func()

	conn  *natsConn
	dials int
	// created is set once this client knows that the stream exists.
	created bool
}

const (
	natsMaxReplicas = 5
	natsNoMessage   = 10037
	natsGet         = "$JS.API.STREAM.MSG.GET.KV"
	// natsDuplicateWindow outlasts any delay and clock jump. The default is two minutes.
	natsDuplicateWindow = 365 * 24 * time.Hour
)

// natsResponse has the fields of a publish acknowledgement and of the API responses in use.
type natsResponse struct {
	Error *struct {
		Code        int `json:"err_code"`
		Description string
	}
	Seq       uint64
	Duplicate bool
	Message   natsMessage
}

type natsMessage struct {
	Seq  uint64
	Data []byte
}

// Do implements [Client].
func (c *NATS) Do(q kv.Request, done func(Reply)) {
	switch {
	case q.Op != kv.Get && q.Op != kv.Put:
		done(rejected(ErrUnsupported))
	case !c.created:
		// Creating a stream is idempotent, and applications do it when they start.
		config := fmt.Sprintf(
			`{"name":"KV","subjects":["kv.>"],"storage":"file","num_replicas":%d,"duplicate_window":%d}`,
			min(c.Nodes, natsMaxReplicas), natsDuplicateWindow.Nanoseconds())
		c.call("$JS.API.STREAM.CREATE.KV", config, func(r Reply) { done(rejected(r.Err)) }, func(natsResponse) {
			c.created = true
			c.Do(q, done)
		})
	case q.Op == kv.Put:
		c.call("kv."+q.Key+".write", q.Value, done, func(natsResponse) { done(succeeded(kv.Result{})) })
	default:
		c.call("kv."+q.Key+".read", "", done, func(marker natsResponse) {
			c.call(natsGet, fmt.Sprintf(`{"last_by_subj":"kv.%s.write"}`, q.Key), done, func(r natsResponse) {
				c.scan(q.Key, r.Message, marker.Seq, done)
			})
		})
	}
}

// scan follows a key's messages up to the marker. known is the key's value as of a sequence number.
func (c *NATS) scan(key string, known natsMessage, marker uint64, done func(Reply)) {
	if known.Seq+1 >= marker {
		done(succeeded(kv.Result{Value: string(known.Data)}))
		return
	}
	if c.Scanned != nil {
		c.Scanned()
	}
	query := fmt.Sprintf(`{"seq":%d,"next_by_subj":"kv.%s.*"}`, known.Seq+1, key)
	c.call(natsGet, query, done, func(r natsResponse) {
		next := r.Message
		if next.Seq <= known.Seq {
			done(failed(fmt.Errorf("the replica does not have message %d yet", marker)))
			return
		}
		if len(next.Data) == 0 { // the marker of a read
			next.Data = known.Data
		}
		c.scan(key, next, marker, done)
	})
}

// call sends a request and continues with either fail or next. "No message found" yields an empty message.
func (c *NATS) call(subject, body string, fail func(Reply), next func(natsResponse)) {
	if c.conn == nil || c.conn.dead {
		c.dials++
		c.conn = &natsConn{inbox: fmt.Sprintf("_INBOX.%s.%d", c.Inbox, c.dials), pending: map[string]func([]byte, error){}}
		c.conn.conn = c.Host.Dial(c.Address, c.conn.received, c.conn.closed)
		c.conn.handshake()
	}
	c.conn.request(subject, body, func(payload []byte, err error) {
		var r natsResponse
		if err == nil {
			err = json.Unmarshal(payload, &r)
		}
		switch {
		case err != nil:
			fail(failed(err))
		case r.Error != nil && r.Error.Code != natsNoMessage:
			fail(failed(fmt.Errorf("JetStream error %d: %s", r.Error.Code, r.Error.Description)))
		case r.Duplicate: // NATS 2.10.20 answers this before the first copy is committed
			fail(failed(errors.New("JetStream received the message twice")))
		default:
			next(r)
		}
	})
}
