// Roles plays the parts of a compose project that raftsim has to tell apart. As a Raft it only works without faults:
// the container with PEERS is elected once, and leads for good.
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

type object = map[string]any

var (
	mu      sync.Mutex
	elected atomic.Bool
	entries = []object{}
	// replicated is the number of entries that all peers have been sent.
	replicated atomic.Int64
	peers      = strings.Fields(os.Getenv("PEERS"))
)

func main() {
	switch role := os.Args[1]; role {
	case "node", "votes", "log":
		serveRaft(role)
	case "tester": // sends Raft's messages without being a node
		time.Sleep(time.Second)
		broadcast("request_vote", object{"term": 0, "candidate_id": "tester"})
		return
	case "customer": // writes once
		time.Sleep(1500 * time.Millisecond)
		broadcast(os.Getenv("WRITE"), object{"key": "a", "value": "b"})
		return
	case "proxy":
		http.Handle("/", &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
			to, rest, _ := strings.Cut(r.In.URL.Path[1:], "/")
			r.Out.URL = &url.URL{Scheme: "http", Host: to, Path: "/" + rest}
		}})
	case "web":
		go broadcast("hello", object{})
	case "idle":
		time.Sleep(time.Hour)
	default:
		log.Fatalf("unknown role %s", role)
	}
	if port := os.Getenv("METRICS"); port != "" {
		go func() { log.Fatal(http.ListenAndServe(":"+port, http.NotFoundHandler())) }()
	}
	log.Fatal(http.ListenAndServe(":"+os.Getenv("PORT"), nil))
}

func serveRaft(role string) {
	reply := func(text string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { respond(w, text) }
	}
	http.Handle("POST /request_vote", reply(`{"term": 1, "vote_granted": true}`))
	http.Handle("POST /append_entries", reply(`{"term": 1, "success": true}`))
	http.Handle("POST /set", reply(`{"success": true}`)) // looks like a write, but appends nothing
	if role != "votes" {
		http.HandleFunc("POST /"+cmp.Or(os.Getenv("WRITE"), "command"), command)
	}
	if os.Getenv("CREATE") != "" {
		http.HandleFunc("POST /kv/{key}", create)
	}
	go func() {
		delay, _ := time.ParseDuration(os.Getenv("DELAY")) // 0 if it is not set
		time.Sleep(time.Second + delay)
		if role != "log" {
			broadcast("request_vote", object{"term": 1, "candidate_id": cmp.Or(os.Getenv("ID"), "leader")})
		}
		elected.Store(true)
		for committed := 0; role != "votes"; time.Sleep(100 * time.Millisecond) {
			mu.Lock()
			sent := entries
			mu.Unlock()
			broadcast("append_entries", object{
				"term": 1, "leader_id": "leader", "prev_log_index": 0, "prev_log_term": 0, "entries": sent,
				"leader_commit": committed,
			})
			committed = len(sent)
			replicated.Store(int64(committed))
		}
	}()
}

func command(w http.ResponseWriter, r *http.Request) {
	text, err := io.ReadAll(r.Body)
	if err != nil || len(peers) == 0 || !elected.Load() {
		respond(w, `{"result": "ask node 1"}`)
		return
	}
	mu.Lock()
	entries = append(entries, object{"term": 1, "command": string(text)})
	index := int64(len(entries))
	mu.Unlock()
	for replicated.Load() < index {
		time.Sleep(10 * time.Millisecond)
	}
	respond(w, `{"result": "done"}`)
}

var keys sync.Map

// create refuses a key that exists, and answers before the entry is replicated.
func create(w http.ResponseWriter, r *http.Request) {
	text, err := io.ReadAll(r.Body)
	_, exists := keys.LoadOrStore(r.PathValue("key"), true)
	if err != nil || exists || len(peers) == 0 || !elected.Load() {
		w.WriteHeader(http.StatusConflict)
		return
	}
	mu.Lock()
	entries = append(entries, object{"term": 1, "command": string(text)})
	mu.Unlock()
	w.WriteHeader(http.StatusAccepted)
}

func respond(w io.Writer, text string) {
	if _, err := fmt.Fprint(w, text); err != nil {
		log.Print(err)
	}
}

func broadcast(rpc string, request object) {
	body, err := json.Marshal(request)
	if err != nil {
		log.Fatal(err)
	}
	for _, peer := range peers {
		response, err := http.Post("http://"+peer+"/"+rpc, "application/json", bytes.NewReader(body))
		if err == nil {
			_, err = io.Copy(io.Discard, response.Body)
			err = errors.Join(err, response.Body.Close())
		}
		if err != nil {
			log.Print(err)
		}
	}
}
