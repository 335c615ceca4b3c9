// Journal is a small server for the tests of operator actions. Node n1 keeps a journal, which the others copy. It can
// compact the journal, shut down gracefully, and report a digest.
package main

import (
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
)

const primary = "http://127.0.1.1:7000"

// lateStart is over 40 election timeouts after the end of a test's timeline, but less than 10 s.
const lateStart = 13500 * time.Millisecond

var (
	name    = flag.String("name", "", "node name")
	version = flag.String("version", "1", "printed at the start")
	bug     = flag.String("bug", "", "deliberate misbehavior")

	started = time.Now()
	mu      sync.Mutex
	journal *os.File
	// records holds lines of the form "checksum key value".
	records []string
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func sum(text string) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text))) }

func main() {
	flag.Parse()
	log.Printf("%s runs version %s", *name, *version)
	load()
	go shutDown()
	if *name == "n1" {
		log.Printf("leader of term %d", time.Now().UnixMilli())
	} else {
		go follow()
	}
	check(http.ListenAndServe(":7000", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if _, err := io.WriteString(w, serve(w, r)); err != nil {
			log.Print(err)
		}
	})))
}

func load() {
	var err error
	journal, err = os.OpenFile("log-7", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	check(err)
	data, err := io.ReadAll(journal)
	check(err)
	for record := range strings.Lines(string(data)) {
		if checksum, rest, _ := strings.Cut(record, " "); checksum != sum(rest) && *bug != "no-checksum" {
			log.Fatal("the journal is corrupt")
		}
		records = append(records, record)
	}
}

func shutDown() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
	switch *bug {
	case "ignore-term":
		return
	case "panic-at-term":
		panic("close of a closed journal")
	}
	time.Sleep(300 * time.Millisecond)
	mu.Lock()
	if *bug == "buffered" {
		rewrite()
	}
	if *bug == "concealed-corruption" && len(records) > 20 {
		records[0] = "?" + records[0][1:]
		rewrite()
	}
	os.Exit(1) // as some servers do after a signal
}

func add(record string) {
	if records = append(records, record); *bug != "buffered" {
		_, err := journal.WriteString(record)
		check(errors.Join(err, journal.Sync()))
	}
}

func rewrite() {
	log.Print("compacting the journal of ", *name)
	next, err := os.OpenFile("next", os.O_CREATE|os.O_TRUNC|os.O_WRONLY|os.O_APPEND, 0o600)
	check(err)
	_, err = next.WriteString(strings.Join(records, ""))
	check(errors.Join(err, next.Sync(), journal.Close()))
	if *bug == "remove-first" {
		check(os.Remove("log-7"))
	}
	check(errors.Join(os.Rename("next", "log-7"), next.Sync()))
	journal = next
	assert("the journal was rewritten")
}

func assert(message string) {
	out, err := os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_WRONLY|os.O_APPEND, 0)
	check(err)
	_, err = fmt.Fprintf(out, `{"antithesis_assert": {"message": %q, "id": %[1]q, "assert_type": "sometimes", `+
		`"display_type": "Sometimes", "condition": true, "hit": true, "must_hit": true}}`+"\n", message)
	check(errors.Join(err, out.Close()))
}

func follow() {
	for client := (&http.Client{Timeout: time.Second}); ; time.Sleep(200 * time.Millisecond) {
		if *bug == "concealed-partition" && *name == "n3" && len(records) > 20 {
			return
		}
		response, err := client.Get(primary + "/records")
		if err != nil {
			continue
		}
		data, err := io.ReadAll(response.Body)
		if errors.Join(err, response.Body.Close()) != nil {
			continue
		}
		mu.Lock()
		all := strings.SplitAfter(string(data), "\n")
		for i := len(records); i < len(all)-1 && !(*bug == "stall" && i >= 20); i++ {
			if *bug == "diverge" && i == 20 {
				all[i] = all[0]
			}
			add(all[i])
		}
		mu.Unlock()
	}
}

func serve(w http.ResponseWriter, r *http.Request) string {
	switch key, value := r.URL.Path, r.FormValue("set"); {
	case key == "/records":
		return strings.Join(records, "")
	case key == "/digest" && *bug == "no-digest" && *name == "n3" && len(records) > 20:
		w.WriteHeader(http.StatusInternalServerError)
	case key == "/digest" && *bug == "late-digest" && *name == "n3" && len(records) > 20 &&
		time.Since(started) < lateStart:
		w.WriteHeader(http.StatusServiceUnavailable)
	case key == "/digest" && *bug == "late-digest" && time.Since(started) > lateStart:
		// The late node adds an entry when it starts to serve, which the others show a little later.
		index := len(records)
		if *name == "n3" || time.Since(started) > lateStart+500*time.Millisecond {
			index++
		}
		return fmt.Sprint(index, " ", sum(strings.Join(records, "")))
	case key == "/digest":
		return fmt.Sprint(len(records), " ", sum(strings.Join(records, "")))
	case key == "/compact" && *name != "n1":
		w.WriteHeader(http.StatusConflict)
	case key == "/compact":
		rewrite()
	case *name != "n1":
		http.Redirect(w, r, primary+r.RequestURI, http.StatusTemporaryRedirect)
	case value != "":
		rest := key + " " + value + "\n"
		add(sum(rest) + " " + rest)
	default:
		for _, record := range records {
			if fields := strings.Fields(record); len(fields) == 3 && fields[1] == key {
				value = fields[2]
			}
		}
		return value
	}
	return ""
}
