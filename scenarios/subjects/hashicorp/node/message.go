package main

import (
	"encoding/base64"
	"encoding/json"
	"log"
	"os"
	"strconv"
	"strings"

	"github.com/hashicorp/raft"
)

// message is any input after init.
type message struct {
	Src  string `json:"src"`
	Body body   `json:"body"`
}

type body struct {
	Type  string `json:"type"`
	MsgID uint64 `json:"msg_id"`

	// RPCs between nodes.
	Call uint64 `json:"call"`
	Data []byte `json:"data"`

	// Client requests.
	Key   json.RawMessage `json:"key"`
	Value json.RawMessage `json:"value"`
	From  json.RawMessage `json:"from"`
	To    json.RawMessage `json:"to"`

	// Commands from raftsim.
	Target raft.ServerID   `json:"target"`
	Join   []raft.ServerID `json:"join"`
	Learn  []raft.ServerID `json:"learn"`
	Remove []raft.ServerID `json:"remove"`
}

// reply is the body of a message to a client.
type reply struct {
	Type      string          `json:"type"`
	InReplyTo uint64          `json:"in_reply_to"`
	Value     json.RawMessage `json:"value,omitempty"`
	Code      int             `json:"code,omitempty"`
	Text      string          `json:"text,omitempty"`
	Features  []string        `json:"features,omitempty"`
}

// output sends messages from the node src. It is safe for concurrent use, because each message is a single write.
type output struct{ src string }

func (o output) send(dest string, body []byte) {
	line := `{"src":"` + o.src + `","dest":"` + dest + `","body":` + string(body) + "}\n"
	if _, err := os.Stdout.WriteString(line); err != nil {
		log.Fatalf("send to %s: %v", dest, err)
	}
}

func (o output) sendJSON(dest string, body any) {
	encoded, err := json.Marshal(body)
	if err != nil {
		log.Fatalf("encode message to %s: %v", dest, err)
	}
	o.send(dest, encoded)
}

// parseMessage decodes a line of input.
func parseMessage(line string) (message, error) {
	if m, ok := parseRPC(line); ok {
		return m, nil
	}
	var m message
	err := json.Unmarshal([]byte(line), &m)
	return m, err
}

// parseRPC is a fast path for messages in exactly the layout that transport.send writes, which are nearly all input.
func parseRPC(line string) (m message, ok bool) {
	ok = true
	field := func(before, after string) string {
		rest, hasPrefix := strings.CutPrefix(line, before)
		value, rest, found := strings.Cut(rest, after)
		ok = ok && hasPrefix && found
		line = rest
		return value
	}
	m.Src = field(`{"src":"`, `"`)
	field(`,"dest":"`, `"`)
	m.Body.Type = field(`,"body":{"type":"`, `"`)
	var callErr, dataErr error
	m.Body.Call, callErr = strconv.ParseUint(field(`,"call":`, `,`), 10, 64)
	m.Body.Data, dataErr = base64.StdEncoding.DecodeString(field(`"data":"`, `"`))
	return m, ok && callErr == nil && dataErr == nil
}
