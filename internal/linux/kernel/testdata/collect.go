// A server with a heap of 100 MB collects garbage now and then. It prints the milliseconds of each cycle.
package main

import (
	"fmt"
	"net"
	"runtime"
	"time"
)

type node struct{ left, right *node }

var heap []*node

func main() {
	listener, err := net.Listen("tcp", "127.0.0.1:7000")
	if err != nil {
		panic(err)
	}
	go func() { // the GC polls the network only while a goroutine waits for it
		_, err := listener.Accept()
		panic(err)
	}()
	time.Sleep(time.Millisecond)
	for range 6 << 20 {
		heap = append(heap, new(node))
	}
	for range 6 {
		time.Sleep(time.Second)
		begun := time.Now()
		runtime.GC()
		fmt.Println(time.Since(begun).Milliseconds())
	}
}
