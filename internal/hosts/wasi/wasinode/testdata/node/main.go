// A key-value store on its first node, which does something else as well, or instead, if its first argument says so.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	how   = strings.Join(os.Args[1:], " ")
	me    string
	store = map[any]any{}
	log   *os.File
)

func say(dest string, body map[string]any) { sayAs(me, dest, body) }

func sayAs(src, dest string, body map[string]any) {
	line, _ := json.Marshal(message{src, dest, body})
	os.Stdout.Write(append(line, '\n'))
}

func main() {
	if how == "" {
		how = "saves-unsynced"
	}
	open()
	in := bufio.NewScanner(os.Stdin)
	for in.Scan() {
		var m message
		if err := json.Unmarshal(in.Bytes(), &m); err != nil {
			panic(err)
		}
		b := answer(m.Body)
		b["in_reply_to"] = m.Body["msg_id"]
		say(m.Src, b)
	}
}

// open reads the log, each line of which is whole or the last.
func open() {
	name, flags := "log", os.O_CREATE|os.O_RDWR
	if strings.HasPrefix(how, "o-sync") {
		name, flags = "/tmp/log", flags|os.O_SYNC
	}
	var err error
	log, err = os.OpenFile(name, flags, 0o666)
	if err != nil && how == "ignores-errors" { // it starts again with a new log
		if err := os.Remove(name); err != nil {
			panic(err)
		}
		log, err = os.OpenFile(name, flags, 0o666)
	}
	if err != nil {
		panic(err)
	}
	whole := int64(0)
	for lines := bufio.NewReader(log); ; {
		line, err := lines.ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) && how != "ignores-errors" {
			panic(err)
		}
		var entry [2]any
		if err != nil || json.Unmarshal([]byte(line), &entry) != nil {
			break
		}
		store[entry[0]] = entry[1]
		whole += int64(len(line))
	}
	log.Truncate(whole)
	log.Seek(whole, 0)
	if how != "saves-unsynced" && how != "no-directory-sync" {
		dir, _ := os.Open(".")
		dir.Sync()
	}
}

// beforeEnd reports whether the log has data beyond its offset, as it does after a failed synchronous write.
func beforeEnd() bool {
	offset, seekErr := log.Seek(0, io.SeekCurrent)
	info, err := log.Stat()
	return err == nil && seekErr == nil && offset < info.Size()
}

func save(key, value any) {
	line, _ := json.Marshal([]any{key, value})
	_, err := log.Write(append(line, '\n'))
	for err != nil && how == "o-sync-retries" {
		if !beforeEnd() {
			return // the lost write makes the test fail
		}
		_, err = log.Write(append(line, '\n'))
	}
	if err == nil && how != "saves-unsynced" && !strings.HasPrefix(how, "o-sync") {
		err = log.Sync()
	}
	if err != nil && how != "ignores-errors" {
		fmt.Fprintln(os.Stderr, "the disk fails:", err)
		os.Exit(1)
	}
	store[key] = value
}

func answer(b map[string]any) map[string]any {
	value, known := store[b["key"]]
	switch {
	case b["type"] == "init":
		me = b["node_id"].(string)
		if me == "n1" || how == "two-leaders" || how == "shows" || how == "names-no-leader" {
			misbehave()
		}
		return map[string]any{"type": "init_ok"}
	case me != "n1":
		return map[string]any{"type": "error", "code": 11, "text": "ask n1"}
	case b["type"] == "write":
		save(b["key"], b["value"])
		if how == "wrong-type" {
			return map[string]any{"type": "wrote"}
		}
		return map[string]any{"type": "write_ok"}
	case !known:
		return map[string]any{"type": "error", "code": 20}
	case b["type"] == "read":
		return map[string]any{"type": "read_ok", "value": value}
	case value != b["from"]:
		return map[string]any{"type": "error", "code": 22}
	}
	save(b["key"], b["to"])
	return map[string]any{"type": "cas_ok"}
}

func misbehave() {
	switch how {
	case "half-a-line":
		fmt.Print(`{"src":"n1"`)
		time.Sleep(time.Hour)
	case "silent":
		time.Sleep(time.Hour)
	case "no-json":
		fmt.Println("hello")
	case "long-line":
		for part := strings.Repeat("x", 1<<20); ; {
			fmt.Print(part)
		}
	case "nowhere":
		say("n9", map[string]any{"type": "hello"})
	case "service":
		say("lin-kv", map[string]any{"type": "read", "key": 1})
	case "another":
		sayAs("n9", "n3", map[string]any{"type": "hello"})
	case "logs":
		for line := strings.Repeat("on and on ", 1<<16); ; {
			fmt.Fprintln(os.Stderr, line)
		}
	case "chatters":
		time.AfterFunc(3900*time.Millisecond, chatter)
	case "stares":
		stare()
	case "stares-later":
		time.AfterFunc(time.Second, stare)
	case "litters":
		for n := 0; os.WriteFile(fmt.Sprint(n), nil, 0o666) == nil; n++ {
		}
	case "exit":
		os.Exit(3)
	case "ends":
		os.Exit(0)
	case "panic":
		panic("as asked")
	case "memory":
		for all := [][]byte{}; ; {
			all = append(all, make([]byte, 1<<20))
		}
	case "spin":
		spin()
	case "two-leaders":
		say("raftsim", map[string]any{"type": "state", "role": "leader", "term": 3})
	case "shows", "names-no-leader":
		state := map[string]any{"type": "state", "role": "follower", "term": 1, "vote": "n1"}
		if me == "n1" {
			state["role"] = "leader"
		}
		if how == "shows" {
			state["leader"] = "n1"
		}
		say("raftsim", state)
	case "clock":
		go watchClock()
	}
}

func chatter() {
	for {
		say("n2", map[string]any{"type": "hello"})
	}
}

func stare() {
	for !time.Now().IsZero() {
	}
}

func spin() {
	for n := 0; ; n++ {
		if n < 0 {
			fmt.Println()
		}
	}
}

// watchClock panics if the monotonic clock does what it must not: Go's sleeps count on it.
func watchClock() {
	begin, last, wall := time.Now(), time.Duration(0), time.Now().Round(0)
	back := false
	for time.Since(begin) < 2500*time.Millisecond {
		time.Sleep(10 * time.Millisecond)
		now := time.Since(begin)
		if now < last+10*time.Millisecond || now > last+15*time.Millisecond {
			panic(fmt.Sprint("slept for ", now-last))
		}
		last = now
		back = back || time.Now().Round(0).Before(wall)
	}
	if !back {
		panic("the time of day did not go back")
	}
}
