//go:build linux

package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// local is the address on which everything listens.
const local = "10.9.0.1"

// network is a TUN device that returns each packet with its addresses swapped, which preserves the checksums. Every
// other address of the subnet is thus a link that leads back to local.
type network struct {
	tun   *os.File
	mu    sync.Mutex
	links []*link
}

type link struct {
	address string
	delay   time.Duration
	queue   chan packet
	// drops, if set, decides whether a packet is lost. network.mu guards it.
	drops func(packet []byte) bool
}

type packet struct {
	due  time.Time
	data []byte
}

func newNetwork() *network {
	fd := must(unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0))
	request := must(unix.NewIfreq("t0"))
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	check(unix.IoctlIfreq(fd, unix.TUNSETIFF, request))
	setup := exec.Command("sh", "-ec", "ip link set lo up; ip link set t0 up txqueuelen 10000; ip addr add "+local+
		" dev t0; ip route add 10.9.0.0/16 dev t0 congctl cubic")
	setup.Stderr = os.Stderr
	check(setup.Run())
	n := &network{tun: os.NewFile(uintptr(fd), "t0")}
	go n.forward()
	return n
}

func (n *network) forward() {
	buffer := make([]byte, 2000)
	for {
		p := buffer[:must(n.tun.Read(buffer))]
		if p[0] != 0x45 { // IPv6's own traffic
			continue
		}
		n.mu.Lock()
		l := n.links[int(p[18]-1)<<8|int(p[19])]
		lost := l.drops != nil && l.drops(p)
		n.mu.Unlock()
		if !lost {
			l.queue <- packet{time.Now().Add(l.delay), slices.Concat(p[:12], p[16:20], p[12:16], p[20:])}
		}
	}
}

// newLink returns a link with a one-way delay.
func (n *network) newLink(delay time.Duration) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	address := fmt.Sprintf("10.9.%d.%d", 1+len(n.links)>>8, len(n.links)&255)
	l := &link{address: address, delay: delay, queue: make(chan packet, 1000)}
	n.links = append(n.links, l)
	go func() {
		for p := range l.queue {
			time.Sleep(time.Until(p.due))
			must(n.tun.Write(p.data))
		}
	}()
	return l
}

func (n *network) setDrops(l *link, drops func([]byte) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l.drops = drops
}

func (n *network) setLoss(l *link, percent int) {
	n.setDrops(l, func([]byte) bool { return rand.N(100) < percent })
}
