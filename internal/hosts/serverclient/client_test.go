package serverclient

import (
	"fmt"
	"io"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
)

// fakeHost lets a test play the server, and records the client's replies.
type fakeHost struct {
	*fakeConn
	dials   int
	replies []Reply
}

type fakeConn struct {
	address  netip.AddrPort
	sent     string
	dead     bool
	received func([]byte)
	closed   func(error)
}

func (h *fakeHost) Dial(address netip.AddrPort, received func([]byte), closed func(error)) Conn {
	h.dials++
	h.fakeConn = &fakeConn{address: address, received: received, closed: closed}
	return h.fakeConn
}

func (*fakeHost) After(time.Duration, func()) func() { return func() {} }
func (h *fakeHost) done(r Reply)                     { h.replies = append(h.replies, r) }
func (c *fakeConn) Send(data []byte)                 { c.sent += string(data) }
func (c *fakeConn) Close()                           { c.dead = true }

// respond delivers text one byte at a time.
func (c *fakeConn) respond(text string) {
	for i := 0; i < len(text) && !c.dead; i++ {
		c.received([]byte{text[i]})
	}
}

func (c *fakeConn) hangUp() {
	if !c.dead {
		c.closed(io.EOF)
	}
}

func newHTTP(t *testing.T, h *fakeHost) *HTTP {
	t.Helper()
	f, err := serverfile.Parse("s.yaml", []byte(`
name: s
command: [s]
client:
  definite: [not leader]
  unknown: ["Error: timeout"]
  http:
    write: {url: "http://{ip}:1/{key}", body: '{"v":"{value}"}'}
    read: {url: "http://{ip}:1/{key}", missing: 404, value: kvs.0, base64: true}
    cas: {url: "http://{ip}:1/{key}?old={expect}", body: "{value}", mismatch: 409}
`))
	require.NoError(t, err)
	return &HTTP{Transport: &Transport{Host: h}, Interpreter: interpreterOf(f)}
}

func interpreterOf(f *serverfile.File) Interpreter {
	return Interpreter{Spec: &f.Client, Vars: serverfile.Vars{"ip": "127.0.1.1"}, Learned: &Learned{},
		Numbers: &Numbers{last: 6}}
}

func response(status int, body string) string {
	return fmt.Sprintf("HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s", status, len(body), body)
}

func TestHTTPOutcomes(t *testing.T) {
	const found = `{"kvs":["dg=="]}`
	for _, c := range []struct {
		op     kv.Op
		wire   string
		status kv.Status
		value  string
	}{
		{kv.Get, response(200, found), kv.OK, "v"},
		{kv.Get, "HTTP/1.0 200 OK\r\n\r\n" + found, kv.OK, "v"},
		{kv.Get, "HTTP/1.1 100 Continue\r\n\r\n" + response(200, found), kv.OK, "v"},
		{kv.Get, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n10\r\n" + found + "\r\n0\r\n\r\n", kv.OK, "v"},
		{kv.Get, response(200, `{"kvs":["?"]}`), kv.OK, "?"},
		{kv.Get, response(200, "{}"), kv.OK, ""},
		{kv.Get, response(404, "no"), kv.OK, ""},
		{kv.Get, response(200, found)[:45], kv.Unknown, ""},
		{kv.Put, response(404, ""), kv.Unknown, ""},
		{kv.Put, response(503, "timeout"), kv.Unknown, ""},
		{kv.Put, response(503, "not leader"), kv.NotLeader, ""},
		{kv.Put, "", kv.Unknown, ""},
		{kv.Put, response(200, "not leader"), kv.NotLeader, ""},
		{kv.Put, response(200, "Error: timeout"), kv.Unknown, ""},
		{kv.Put, response(200, "not leader any more. Error: timeout"), kv.Unknown, ""},
		{kv.Put, response(200, `{"success": false}`), kv.Unknown, ""},
		{kv.Put, response(200, `{"Status": "FAILED"}`), kv.Unknown, ""},
		{kv.Put, response(200, `{"error": {"code": 3}}`), kv.Unknown, ""},
		{kv.Put, response(200, `{"ok": true, "error": null, "err": "OK", "message": "stored"}`), kv.OK, ""},
		{kv.Get, response(200, `{"error": "no quorum"}`), kv.Unknown, ""},
		{kv.Get, response(200, `{"found":false,"not_leader":true}`), kv.Unknown, ""},
		{kv.Put, response(200, `{"WrongLeader": true}`), kv.Unknown, ""},
		{kv.Put, response(200, `{"WrongLeader": false}`), kv.OK, ""},
		{kv.CAS, response(409, ""), kv.Refused, ""},
	} {
		h := &fakeHost{}
		newHTTP(t, h).Do(kv.Request{Op: c.op, Key: "k"}, h.done)
		h.respond(c.wire)
		h.hangUp()
		require.Len(t, h.replies, 1, c.wire)
		require.Equal(t, c.status, h.replies[0].Status, c.wire)
		require.Equal(t, c.value, h.replies[0].Result.Value, c.wire)
	}
}

func TestValuePathTakesPlaceholdersAndKeepsNumbers(t *testing.T) {
	spec := &serverfile.Extract{Value: serverfile.Template{Text: "data.{key}"}}
	reply := extract(spec, serverfile.Vars{"key": "k2"}, []byte(`{"data":{"k1":1,"k2":123456789012345678901234}}`))
	require.Equal(t, "123456789012345678901234", reply.Result.Value)
}

func TestHTTPEscapesReusesAndRedirects(t *testing.T) {
	h := &fakeHost{}
	client, put := newHTTP(t, h), kv.Request{Op: kv.Put, Key: "a/b c", Value: `"`}
	client.Do(put, h.done)
	require.Contains(t, h.sent, "POST /a%2Fb%20c HTTP/1.1")
	h.respond(response(200, ""))
	client.Do(put, h.done)
	require.Equal(t, 1, h.dials)
	h.respond("HTTP/1.1 307 X\r\nLocation: http://127.0.1.2:1/k\r\nContent-Length: 0\r\n\r\n")
	require.Equal(t, "127.0.1.2:1", h.address.String())
	require.Contains(t, h.sent, `{"v":"\u0022"}`)
	h.closed(ErrNotSent)
	require.Equal(t, kv.NotLeader, h.replies[1].Status)
}

func TestNATSReadDoesNotTrustAStaleReplica(t *testing.T) {
	for last, want := range map[string]Reply{
		`{"message":{"seq":9}}`:        succeeded(kv.Result{Value: "new"}),
		`{"error":{"err_code":10037}}`: failed(nil),
	} {
		h, scanned := &fakeHost{}, 0
		(&NATS{Host: h, Inbox: "i", Scanned: func() { scanned++ }}).Do(kv.Request{Op: kv.Get, Key: "k"}, h.done)
		h.respond("INFO {}\r\nPING\r\n")
		require.Contains(t, h.sent, "PONG")
		for i, payload := range []string{
			`{}`, `{"seq":9}`, `{"message":{"seq":2,"data":"b2xk"}}`, `{"message":{"seq":5,"data":"bmV3"}}`, last,
		} {
			h.respond(fmt.Sprintf("MSG _INBOX.i.1.%d 1 %d\r\n%s\r\n", i+1, len(payload), payload))
		}
		require.Len(t, h.replies, 1)
		require.Equal(t, want.Response, h.replies[0].Response)
		require.Equal(t, 2, scanned)
	}
}

func TestNATSWritesAreDeduplicated(t *testing.T) {
	h := &fakeHost{}
	client := &NATS{Host: h, Inbox: "i", created: true}
	for i, ack := range []string{`{"seq":1}`, `{"seq":0,"duplicate":true}`} {
		client.Do(kv.Request{Op: kv.Put, Key: "k", Value: "v"}, h.done)
		id := fmt.Sprintf("_INBOX.i.1.%d", i+1)
		require.Contains(t, h.sent, "HPUB kv.k.write "+id+" 39 40\r\nNATS/1.0\r\nNats-Msg-Id: "+id+"\r\n\r\nv\r\n")
		h.respond(fmt.Sprintf("MSG %s 1 %d\r\n%s\r\n", id, len(ack), ack))
	}
	require.Equal(t, succeeded(kv.Result{}), h.replies[0])
	require.Equal(t, failed(nil).Response, h.replies[1].Response)
}

// Whatever a server sends before it hangs up, a request gets exactly one reply.
func FuzzResponse(f *testing.F) {
	f.Add(response(200, `{"kvs":["dg=="]}`))
	f.Add("HMSG _INBOX..1.1 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n")
	f.Add("\x00\x00\x07\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x02\x18\x01")
	f.Fuzz(func(t *testing.T, wire string) {
		h := &fakeHost{}
		for i, client := range []Client{newHTTP(t, h), &NATS{Host: h}, &Raftd{Host: h}} {
			client.Do(kv.Request{Op: kv.Get, Key: "k"}, h.done)
			h.respond(wire)
			h.hangUp()
			require.Len(t, h.replies, i+1)
		}
	})
}
