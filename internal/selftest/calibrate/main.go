//go:build linux

// Calibrate measures Linux's TCP and real clusters of etcd and raftd, for comparison with their simulations. It needs
// root, and runs in a network namespace of its own. `make calibrate` runs it.
package main

import (
	"flag"
	"log"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"
)

// isolated is the name under which the program runs within its namespace.
const isolated = "calibrate-isolated"

func main() {
	figures := flag.String("tcp", "", "measure the TCP workloads in this `file`, and store Linux's figures there")
	rounds := flag.Int("rounds", 100, "real rounds, and seeds, for each row of the clusters")
	flag.Parse()
	if os.Args[0] != isolated {
		// All servers end with the first process of their PID namespace.
		self := &exec.Cmd{Path: "/proc/self/exe", Args: append([]string{isolated}, os.Args[1:]...)}
		self.Stdout, self.Stderr = os.Stdout, os.Stderr
		self.SysProcAttr = &syscall.SysProcAttr{
			Unshareflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS, Cloneflags: syscall.CLONE_NEWPID,
			Pdeathsig: syscall.SIGKILL,
		}
		check(self.Run())
		return
	}
	check(syscall.Mount("proc", "/proc", "proc", 0, ""))
	check(syscall.Mount("ramfs", scratch, "ramfs", 0, "")) // unlike tmpfs, it leaves etcd's preallocated logs sparse
	network := newNetwork()
	if *figures != "" {
		measureTCP(network, *figures)
	}
	if *rounds > 0 {
		compareClusters(network, *rounds)
	}
}

// check ends the program after an error. Its namespaces take all servers, files and devices with them.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// sample calls measure count times, at most parallel at once.
func sample[T any](count, parallel int, measure func() T) []T {
	results, slots := make([]T, count), make(chan bool, parallel)
	var wg sync.WaitGroup
	for i := range results {
		slots <- true
		wg.Go(func() {
			results[i] = measure()
			<-slots
		})
	}
	wg.Wait()
	return results
}

func percentile(values []time.Duration, percent int) time.Duration {
	return slices.Sorted(slices.Values(values))[(len(values)-1)*percent/100]
}
