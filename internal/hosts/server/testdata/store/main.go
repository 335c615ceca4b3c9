// Store is a small server for tests. Node n1 keeps the data, and the others redirect to it. With -client, it is a
// lin-kv client of that server instead.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const primary = "http://127.0.1.1:7000"

var (
	name   = flag.String("name", "", "node name")
	bug    = flag.String("bug", "", "deliberate misbehavior")
	client = flag.Bool("client", false, "be the client")
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	flag.Parse()
	if *client {
		runClient()
	}
	if *bug == "temp-in-tmp" {
		check(os.WriteFile("/tmp/state", nil, 0o666))
		check(os.Rename("/tmp/state", "state"))
	}
	if *name == "n1" || *bug == "two-leaders" {
		log.Printf("leader of term %d", time.Now().Unix()) // a new term after each crash
	}
	if *name == "n3" && *bug == "late-claim" {
		time.AfterFunc(time.Second, func() { log.Print("leader of term 0") })
	}
	s := open()
	misbehave(s)
	check(http.ListenAndServe(":7000", s))
}

func misbehave(s *store) {
	switch *bug {
	case "deaf":
		log.Print("still warming up")
		time.Sleep(time.Hour)
	case "silent":
		if *name != "n1" {
			log.Print("candidate in 1")
		}
	case "console":
		go func() {
			_, err := os.Stdin.Read(make([]byte, 1))
			log.Fatal(err)
		}()
	case "syscall":
		if len(s.values) > 0 {
			_, _, errno := syscall.Syscall(syscall.SYS_MQ_GETSETATTR, ^uintptr(0), 0, 0)
			log.Fatal(errno)
		}
	case "outside":
		if text, err := os.ReadFile("/app/outside"); err == nil {
			log.Printf("outside: %s", text)
		}
	case "recovery":
		if len(s.values) > 0 {
			panic("cannot recover")
		}
	}
}

type store struct {
	sync.Mutex
	journal *os.File
	values  map[string]string
	hung    bool
	writes  int
}

func open() *store {
	journal, err := os.OpenFile("journal", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	check(err)
	data, err := io.ReadAll(journal)
	check(err)
	s := &store{journal: journal, values: map[string]string{}}
	for _, record := range strings.Fields(string(data)) {
		key, value, _ := strings.Cut(record, "=")
		s.values[key] = value
	}
	return s
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if *name != "n1" && *bug == "refuse-200" {
		if _, err := io.WriteString(w, `{"success": false}`); err != nil {
			log.Print(err)
		}
		return
	}
	if *name != "n1" {
		http.Redirect(w, r, primary+r.RequestURI, http.StatusTemporaryRedirect)
		return
	}
	s.Lock()
	defer s.Unlock()
	if s.hung {
		select {}
	}
	value := r.FormValue("set")
	switch r.FormValue("op") {
	case "delete":
		delete(s.values, r.URL.Path)
	case "increment":
		count, _ := strconv.Atoi(s.values[r.URL.Path]) // 0 for a new counter
		if count == 5 && *bug == "late-double-increment" {
			count++
		}
		value = strconv.Itoa(count + 1)
	}
	if value != "" {
		if *bug == "checks-space" {
			var volume syscall.Statfs_t
			check(syscall.Fstatfs(int(s.journal.Fd()), &volume))
			if volume.Bavail == 0 {
				log.Fatal("no space is left")
			}
		}
		_, err := fmt.Fprintf(s.journal, "%s=%s\n", r.URL.Path, value)
		check(err)
		s.writes++
		if strings.HasSuffix(*bug, "concealed-disk-error") && s.writes > 40 {
			check(s.journal.Close()) // Sync then fails without a fault
		}
		if *bug == "nil" && s.journal.Sync() != nil {
			var missing *store
			go func() { log.Print(missing.values) }() // outside the handler, whose panics net/http recovers
			select {}
		}
		if strings.HasPrefix(*bug, "hang") && s.journal.Sync() != nil {
			s.hung = true
			if strings.HasPrefix(*bug, "hang-after-") {
				panic("cannot sync")
			}
			select {}
		}
		if *bug != "no-sync" {
			check(s.journal.Sync())
		}
		if *bug == "unlock" { // no system call falls into this gap
			delete(s.values, r.URL.Path)
			s.Unlock()
			s.Lock()
		}
		s.values[r.URL.Path] = value
	}
	if s.values[r.URL.Path] == "" {
		http.NotFound(w, r)
	} else if _, err := io.WriteString(w, s.values[r.URL.Path]); err != nil {
		log.Print(err)
	}
}

type object = map[string]any

func runClient() {
	for in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); ; {
		var request struct {
			Src  string
			Body object
		}
		check(in.Decode(&request))
		reply := call(request.Body)
		reply["in_reply_to"] = request.Body["msg_id"]
		check(out.Encode(object{"dest": request.Src, "body": reply}))
	}
}

func call(q object) object {
	url := fmt.Sprint(primary, "/", q["key"])
	if q["type"] == "write" {
		url += fmt.Sprint("?set=", q["value"])
	} else if q["type"] == "delete" || q["type"] == "increment" {
		url += fmt.Sprint("?op=", q["type"])
	} else if q["type"] != "read" {
		return object{"type": "error", "code": 10}
	}
	response, err := http.Post(url, "", nil)
	check(err) // raftsim starts the client again
	body, err := io.ReadAll(response.Body)
	check(errors.Join(err, response.Body.Close()))
	switch {
	case q["type"] == "delete":
		return object{"type": "delete_ok"}
	case response.StatusCode == http.StatusNotFound:
		return object{"type": "error", "code": 20}
	case q["type"] == "write" && strings.HasSuffix(string(body), "7"): // an error after the write took effect
		return object{"type": "error", "code": 11}
	}
	return object{"type": fmt.Sprint(q["type"], "_ok"), "value": json.RawMessage(body)}
}
