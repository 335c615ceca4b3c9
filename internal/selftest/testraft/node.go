package main

import (
	"log"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

type role int

const (
	follower role = iota
	candidate
	leader
)

// node is one Raft server. Methods expect mu to be held, unless they are HTTP handlers or say otherwise.
type node struct {
	config
	client *http.Client
	// defeated is the state of the bug loser-ignores-clients.
	defeated atomic.Bool
	senders  sync.Map // of *sender, by peer
	mu       sync.Mutex
	// turn is held by the client that is being served, if they are served one at a time.
	turn sync.Mutex
	// forwarded maps keys to the reads in flight that the node has passed on.
	forwarded sync.Map

	// Persistent state.
	term     int
	votedFor string
	log      raftLog

	role       role
	commit     int // committed entries are applied at once, so this is also the last applied index
	data       map[string]string
	waiters    map[int][]waiter // by log index
	timer      *time.Timer
	deadline   time.Time     // of the election timer
	timeout    time.Duration // the latest that was drawn
	leaderSeen time.Time
	leaderID   string // the sender of the latest append that was not outdated

	votes    int             // granted in the current election
	answered map[string]bool // peers that have replied in the current election
	granted  map[string]bool // those of them that have voted for this node
	progress map[string]*progress
	hasLed   bool

	initial, members configuration
	initialSize      int
	advanced         sync.Cond // signals a commit, and the end of a leadership
	booted           time.Time

	saveFailed bool // a save has had to be repeated
	changeLost bool // a leadership has ended during a change

	successor  string // during a transfer
	handedOver bool   // TimeoutNow has been sent to successor
	leaseVoid  bool
	invitedTo  int // the term of the election that a TimeoutNow has started

	incoming      []byte // the chunks so far of the snapshot of incomingIndex
	incomingIndex int

	keptUntil int // the commit index to which the option keeps-log has put off the next compaction
}

// start recovers a node from its directory and starts its election timer.
func start(c config) (*node, error) {
	transport := &http.Transport{MaxIdleConnsPerHost: 4, DisableKeepAlives: dialPerCall.on}
	if oneConnection.on {
		transport.Protocols = new(http.Protocols)
		transport.Protocols.SetUnencryptedHTTP2(true)
	}
	if shortDeadlines.on {
		c.rpcTimeout = c.electionMin
	}
	n := &node{
		config:   c,
		client:   &http.Client{Timeout: c.rpcTimeout, Transport: transport},
		waiters:  map[int][]waiter{},
		progress: map[string]*progress{},
		booted:   time.Now(),
	}
	n.advanced.L = &n.mu
	if err := n.load(); err != nil {
		return nil, err
	}
	n.restoreSnapshot()
	if bootSkipsEntry.on {
		clear(n.data)
	}
	n.loadMembers()
	log.Printf("starting in term %d with last index %d", n.term, n.log.lastIndex())
	n.mu.Lock()
	defer n.mu.Unlock()
	if bootstrapEntry.on && n.log.lastIndex() == 0 {
		n.appendConfiguration()
	}
	if bootCommitsLog.on {
		n.commitTo(n.log.lastIndex())
	}
	if timerCompacts.on {
		n.spawn(n.compactPeriodically)
	}
	n.timer = time.AfterFunc(c.electionMax, n.onTimeout)
	n.resetTimer()
	if pollsDeadline.on {
		go n.pollDeadline()
	}
	if pings.on || gossips.on {
		n.spawn(n.checkPeers)
	}
	if founderLeads.on && n.id == "n1" && n.term == 0 && n.votedFor == "" {
		n.votedFor = n.id // it must not lead this term again after a restart
		n.saveTerm()
		n.becomeLeader()
	}
	return n, nil
}

func (n *node) restoreSnapshot() {
	n.commit, n.data = n.log.Snapshot.Index, map[string]string{}
	maps.Copy(n.data, n.log.Snapshot.Data)
}

func (n *node) size() int {
	if quorumFixed.on {
		return n.initialSize
	}
	if learnerInSize.on {
		return len(n.members.voters) + len(n.members.learners)
	}
	return len(n.members.voters)
}

func (n *node) majority() int {
	if pairNeedsNoVote.on && n.size() == 2 {
		return 1
	}
	return n.size()/2 + 1
}

// observeTerm makes the node a follower in term, if that is higher than its own.
func (n *node) observeTerm(term int) {
	if term > n.term {
		n.adoptTerm(term)
		if n.role != leader || !deposedKeepsRole.on {
			n.stepDown()
		}
	}
}

func (n *node) adoptTerm(term int) {
	n.term = term
	if !voteNeverCleared.on {
		n.votedFor = ""
	}
	n.saveTerm()
}

func (n *node) stepDown() {
	if loserIgnoresClients.on && n.role == candidate && !n.leaderSeen.IsZero() &&
		time.Since(n.leaderSeen) > 10*n.electionMax {
		n.defeated.Store(true)
	}
	if n.role == leader {
		log.Printf("stepping down in term %d", n.term)
	}
	if n.role == leader && !deposedWithoutTimer.on {
		n.resetTimer()
	}
	if n.role == leader && failOnStepDown.on {
		n.dismissClients()
	}
	n.role = follower
	n.advanced.Broadcast()
}

// sleep releases the lock for d.
func (n *node) sleep(d time.Duration) {
	n.mu.Unlock()
	time.Sleep(d)
	n.mu.Lock()
}

// spawn runs f in a new goroutine that holds the lock.
func (n *node) spawn(f func()) {
	go func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		f()
	}()
}
