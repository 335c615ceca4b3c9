// Goroutines and a child process feed a connection to the next of three hosts. Every line also passes through a
// loopback echo, with sizes around the limits of the calls that Go programs answer without a stop.
package main

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"time"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func work(out net.Conn) {
	listener := must(net.Listen("tcp", "localhost:0"))
	near, far := must(net.Dial("tcp", listener.Addr().String())), must(listener.Accept())
	go func() { must(io.Copy(far, far)) }()
	defer func() { must(0, near.Close()) }()
	must(out.Write(must(exec.Command("date", "+%N").Output())))
	file, written := must(os.CreateTemp(".", "")), 0
	for range 49 {
		time.Sleep(mathrand.N(10 * time.Millisecond))
		size := 16<<mathrand.N(11) - 5 + mathrand.N(7)
		sent, received := make([]byte, size), make([]byte, size)
		must(rand.Read(sent))
		cut := mathrand.N(size)
		must(near.Write(sent[:cut]))
		must(near.Write(sent[cut:]))
		must(io.ReadFull(near, received[:cut/2]))
		must(io.ReadFull(near, received[cut/2:]))
		if !bytes.Equal(sent, received) {
			panic("the echo differs")
		}
		written += must(file.Write(sent))
		if must(file.Seek(0, io.SeekCurrent)) != int64(written) {
			panic("wrong file position")
		}
		must(fmt.Fprintf(out, "%x %p %d\n", sent[:8], sent, time.Now().UnixNano()))
	}
}

func main() {
	id := must(strconv.Atoi(os.Args[1]))
	if len(must(net.InterfaceAddrs())) != 2 {
		panic("wrong interfaces")
	}
	listener := must(net.Listen("tcp", ":7000"))
	time.Sleep(time.Second)
	out := must(net.Dial("tcp", fmt.Sprintf("n%d:7000", id%3+1)))
	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() { work(out) })
	}
	workers.Wait()
	must(0, out.Close())
	must(io.Copy(os.Stdout, must(listener.Accept())))
}
