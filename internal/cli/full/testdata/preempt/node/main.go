// Command node is a single-node Maelstrom store that handles each request in a goroutine.
package main

import (
	"encoding/json"
	"log"
	"maps"
	"os"
	"sync"
)

// bug is set by the linker. With "unlock", the node releases its lock between copying and replacing its state.
var bug string

type message struct {
	Src, Dest string
	Body      struct {
		Type                 string
		MsgID                int `json:"msg_id"`
		Key, Value, From, To int
	}
}

type object = map[string]any

type node struct {
	mu     sync.Mutex
	values map[int]int
	file   *os.File
}

func main() {
	file, err := os.Create("log")
	must(err)
	n := node{values: map[int]int{}, file: file}
	for in := json.NewDecoder(os.Stdin); in.More(); {
		var m message
		must(in.Decode(&m))
		go func() {
			reply := n.handle(m)
			must(file.Sync()) // overlaps with the syncs of other requests
			reply["in_reply_to"] = m.Body.MsgID
			must(json.NewEncoder(os.Stdout).Encode(object{"src": m.Dest, "dest": m.Src, "body": reply}))
		}()
	}
}

func (n *node) handle(m message) object {
	n.mu.Lock()
	defer n.mu.Unlock()
	q, next := m.Body, maps.Clone(n.values)
	switch value, exists := next[q.Key]; {
	case q.Type == "init":
	case q.Type == "write":
		next[q.Key] = q.Value
	case !exists:
		return object{"type": "error", "code": 20}
	case q.Type == "read":
		return object{"type": "read_ok", "value": value}
	case value != q.From:
		return object{"type": "error", "code": 22}
	default:
		next[q.Key] = q.To
	}
	if bug == "unlock" {
		for range 100 {
			n.mu.Unlock()
			n.mu.Lock()
		}
	}
	n.values = next
	must(json.NewEncoder(n.file).Encode(q))
	return object{"type": q.Type + "_ok"}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
