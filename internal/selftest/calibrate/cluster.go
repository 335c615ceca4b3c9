//go:build linux

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// scratch is in memory, so that the servers' syncs are as short as those of the scenario.
	scratch = "/dev/shm"

	latency, cut, clientTimeout = 10 * time.Millisecond, 4 * time.Second, 500 * time.Millisecond
	// parallelRounds is low, because servers that start would delay those that are being measured.
	parallelRounds = 4
)

// scenario is the simulation of a round. It takes a duration and a fault.
const scenario = `name: calibrate
about: The simulation of a real round.
duration: %s
cluster: {nodes: 3, election_timeout: 1s..2s, heartbeat: 100ms, pre_vote: true, check_quorum: true, disk_sync: 100us}
network: {latency: 10ms}
clients: {count: 1, rate: 10/s, timeout: 500ms, mix: {put: 100%%}, api: none}
timeline:
  - {at: 0s, disk: {unsynced: kept}}
  - {at: 0s, await: {name: first, event: elected}}
  - {after: first, delay: 1s..2s, %s}
expect: [always: safety]
`

// commands take a node's number, its directory, its two ports, the peers' address and the peers.
var commands = map[string]string{
	"etcd": "etcd --name=n%d --data-dir=%s --listen-peer-urls=http://10.9.0.1:%d " +
		"--listen-client-urls=http://10.9.0.1:%d --advertise-client-urls=http://10.9.0.1:%[4]d " +
		"--initial-advertise-peer-urls=http://%[5]s:%[3]d --initial-cluster=%[6]s --pre-vote",
	"raftd": "raftd serve --id=n%d --data=%s --listen=10.9.0.1:%d --advertise=%[5]s:%[3]d --peers=%[6]s --insecure " +
		"--election-timeout=1s..2s --heartbeat=100ms --log-format=json",
}

var leads = regexp.MustCompile(`became leader at term|"role":"leader"`)

// fault is a signal for the leader, or a partition of all nodes if that is 0.
type fault struct {
	name, duration, entry string
	signal                syscall.Signal
}

// outage holds the time without a leader, and the longest wait for a write.
type outage struct {
	Failover float64 `json:"failover_s"`
	Downtime float64 `json:"downtime_s"`
}

func compareClusters(n *network, rounds int) {
	fmt.Println("| server | fault | until | real median, p95 | simulated |\n|---|---|---|--:|--:|")
	for _, server := range []string{"etcd", "raftd"} {
		for _, f := range []fault{
			{"frozen leader", "8s", "pause: leader", syscall.SIGSTOP},
			{"killed leader", "8s", "crash: leader", syscall.SIGKILL},
			{"healed partition", "13s", fmt.Sprintf("for: %v, partition: [[n1], [n2], [n3]]", cut), 0},
		} {
			measured := f.summarize(sample(rounds, parallelRounds, func() outage { return f.measure(n, server) }))
			simulated := f.summarize(f.simulate(server, rounds))
			for i, until := range []string{"leader", "write"} {
				fmt.Printf("| %s | %s | %s | %s | %s |\n", server, f.name, until, measured[i], simulated[i])
			}
		}
	}
}

// summarize formats the figures of failover and downtime. Those of a partition count from its end.
func (f fault) summarize(outages []outage) (cells [2]string) {
	for i := range cells {
		var times []time.Duration
		for _, o := range outages {
			t := time.Duration([]float64{o.Failover, o.Downtime}[i] * 1e9)
			if f.signal == 0 {
				t -= cut
			}
			times = append(times, t)
		}
		cells[i] = fmt.Sprintf("%.2f, %.2f s", percentile(times, 50).Seconds(), percentile(times, 95).Seconds())
	}
	return cells
}

func (f fault) simulate(server string, seeds int) []outage {
	const path = scratch + "/calibrate.yaml"
	check(os.WriteFile(path, fmt.Appendf(nil, scenario, f.duration, f.entry), 0o666))
	run := exec.Command("raftsim", "run", path, "--json", "--keep-going", "--server", server,
		"--seeds", fmt.Sprint("1..", seeds))
	var report bytes.Buffer
	run.Stderr = &report
	out, err := run.Output()
	if err != nil { // the figures of a run that did not pass still count
		log.Printf("raftsim: %v\n%s", err, &report)
	}
	results, outages := json.NewDecoder(bytes.NewReader(out)), make([]outage, seeds)
	for i := range outages {
		check(results.Decode(&outages[i]))
	}
	return outages
}

// ports counts the ports that have been given to rounds. A round has ended long before its ports are used again.
var ports atomic.Int64

// election is a node's report that it leads.
type election struct {
	node *os.Process
	at   time.Time
}

// measure runs one round with a new cluster, as each seed does.
func (f fault) measure(n *network, server string) (o outage) {
	port, peerLink := 20000+int(ports.Add(6)%6000), n.newLink(latency)
	watchdog := time.AfterFunc(2*time.Minute, func() { log.Fatalf("%s, %s: a round is stuck", server, f.name) })
	defer watchdog.Stop()
	var peers []string
	for i := range 3 {
		scheme := map[string]string{"etcd": "http://"}[server]
		peers = append(peers, fmt.Sprintf("n%d=%s%s:%d", i+1, scheme, peerLink.address, port+i))
	}
	dir := must(os.MkdirTemp(scratch, ""))
	defer func() { check(os.RemoveAll(dir)) }()
	var latest atomic.Pointer[election]
	latest.Store(&election{})
	for i := range 3 {
		time.Sleep(rand.N(ms(200))) // two ticks, because machines do not start in step
		args := strings.Fields(fmt.Sprintf(commands[server], i+1, fmt.Sprint(dir, "/", i), port+i, port+3+i,
			peerLink.address, strings.Join(peers, ",")))
		node := exec.Command(args[0], args[1:]...)
		lines := bufio.NewScanner(must(node.StdoutPipe()))
		node.Stderr, node.Env = node.Stdout, []string{"GOMAXPROCS=1"}
		check(node.Start())
		defer func() {
			check(node.Process.Kill())
			must(node.Process.Wait())
		}()
		go func() {
			for lines.Scan() {
				if leads.Match(lines.Bytes()) {
					latest.Store(&election{node.Process, time.Now()})
				}
			}
		}()
	}
	c := newClient(server, n.newLink(latency).address, port)
	defer c.close()
	c.write()
	due := time.Now().Add(time.Second + rand.N(time.Second))
	time.AfterFunc(time.Until(due), func() {
		if f.signal != 0 {
			check(latest.Load().node.Signal(f.signal))
			return
		}
		n.setLoss(peerLink, 100)
		time.Sleep(cut)
		n.setLoss(peerLink, 0)
	})
	for o.Failover <= 0 {
		time.Sleep(ms(30) + rand.N(ms(100)))
		began := time.Now()
		c.write()
		if time.Now().After(due) {
			o.Downtime = max(o.Downtime, time.Since(began).Seconds())
		}
		o.Failover = latest.Load().at.Sub(due).Seconds()
	}
	return o
}
