//go:build ignore

// A key-value store whose first node serves all clients and syncs each write before it replies.
package main

import (
	"encoding/json"
	"errors"
	"log"
	"os"
)

type request struct {
	Type                 string
	MsgID                int      `json:"msg_id"`
	NodeID               string   `json:"node_id"`
	NodeIDs              []string `json:"node_ids"`
	Key, Value, From, To int
}

type object = map[string]any

type record struct{ Key, Value int }

type node struct {
	primary bool
	values  map[int]int
	file    *os.File
}

func main() {
	n := open()
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for in.More() {
		var m struct {
			Src, Dest string
			Body      request
		}
		must(in.Decode(&m))
		reply := n.handle(m.Body)
		reply["in_reply_to"] = m.Body.MsgID
		must(out.Encode(object{"src": m.Dest, "dest": m.Src, "body": reply}))
	}
}

func (n *node) handle(q request) object {
	switch value, exists := n.values[q.Key]; {
	case q.Type == "init":
		n.primary = q.NodeID == q.NodeIDs[0]
	case !n.primary:
		return object{"type": "error", "code": 11, "text": "not the primary"}
	case q.Type == "write":
		n.save(record{q.Key, q.Value})
	case !exists:
		return object{"type": "error", "code": 20, "text": "no such key"}
	case q.Type == "read":
		return object{"type": "read_ok", "value": value}
	case value != q.From:
		return object{"type": "error", "code": 22, "text": "unexpected value"}
	default: // cas
		n.save(record{q.Key, q.To})
	}
	return object{"type": q.Type + "_ok"}
}

func (n *node) save(r record) {
	must(json.NewEncoder(n.file).Encode(r))
	must(n.file.Sync())
	n.values[r.Key] = r.Value
}

// open replays the log and truncates a record that a crash has torn.
func open() *node {
	file, err := os.OpenFile("log", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o666)
	must(err)
	n := &node{values: map[int]int{}, file: file}
	var r record
	var end int64
	for in := json.NewDecoder(file); in.Decode(&r) == nil; end = in.InputOffset() {
		n.values[r.Key] = r.Value
	}
	must(file.Truncate(end))
	dir, err := os.Open(".") // POSIX requires a sync of the directory too
	must(err)
	must(errors.Join(dir.Sync(), dir.Close()))
	return n
}

// must stops the node on an I/O error.
func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
