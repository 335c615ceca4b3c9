// Moved is a Redis server for tests, in which only n1 serves. After a while, it answers some writes with -MOVED. Its
// argument says whether it "executes" them all the same, or instead "invents" the results of reads.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"strconv"
	"sync"
)

const moved = "-MOVED 0 127.0.1.1:6379"

var (
	name, mode = os.Args[1], os.Args[2]

	mu       sync.Mutex
	values   = map[string]string{}
	requests int
)

func main() {
	listener, err := net.Listen("tcp", ":6379")
	if err != nil {
		log.Fatal(err)
	}
	if name == "n1" {
		log.Print("leader of term 1")
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go serve(conn)
	}
}

func serve(conn net.Conn) {
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		count, err := strconv.Atoi(lines.Text()[1:])
		if err != nil {
			break
		}
		var words []string
		for len(words) < count && lines.Scan() && lines.Scan() {
			words = append(words, lines.Text())
		}
		fmt.Fprint(conn, answer(words), "\r\n")
	}
	if err := conn.Close(); err != nil {
		log.Print(err)
	}
}

func answer(words []string) string {
	mu.Lock()
	defer mu.Unlock()
	if name != "n1" || len(words) < 2 {
		return moved
	}
	requests++
	key, odd := words[1], requests > 150 && requests%5 == 0
	switch {
	case words[0] == "GET" && odd && mode == "invents":
		return "+0"
	case words[0] == "GET" && values[key] == "":
		return "$-1"
	case words[0] == "GET":
		return "+" + values[key]
	case odd && mode != "executes":
		return moved
	case words[0] == "SET":
		values[key] = words[2]
	case words[0] == "INCR":
		values["count of "+key] += "|"
		values[key] = strconv.Itoa(len(values["count of "+key]))
	default:
		return "-ERR unknown command"
	}
	if odd {
		return moved
	}
	return "+OK"
}
