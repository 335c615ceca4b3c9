package maelstrom

import (
	"bytes"
	"fmt"
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// TimerInit is the timer that a Node reserves. When it fires, the host calls [Node.InitTimer].
const TimerInit nodeenv.TimerID = 3

const (
	// initTimeout is how long a program may take to reply to init, as in Maelstrom.
	initTimeout = 10 * time.Second
	// maxLine limits the size of a message.
	maxLine = 16 << 20
	// maxUnread limits the input queued for a program. Further messages are lost, as on a network.
	maxUnread = 4 * maxLine
)

// Config describes one boot of a node.
type Config struct {
	ID      raftdef.NodeID
	Env     nodeenv.Env
	Options nodeenv.Options
	Profile Profile
	// Wake is called when an event has added input. It is not called from [NewNode] or [Node.Stdout], which can add
	// input too.
	Wake func()
	// BeforeSend, if set, is called before each output line is routed. It may suspend the program.
	BeforeSend func()

	// decoder is nil if the program's messages are not decoded.
	decoder *decoder
}

// Node is the protocol side of one running program. A host embeds it in its [nodeenv.Process], adds Timer and Synced,
// and connects the program's streams to ReadStdin, Stdout and Stderr.
type Node struct {
	config  Config
	clients *Clients
	state   state
	stderr  stderr
	traffic traffic

	stdin bytes.Buffer
	// partial is the unterminated last line of stdout.
	partial []byte

	// Maelstrom initializes all nodes before it starts clients, and programs assume that nothing races with init.
	// Input therefore waits in these buffers until the program is ready for it.
	earlyRequests, earlyMessages bytes.Buffer
	initialized, peersAdmitted   bool
	initWaited                   time.Duration
	// replicator is the sender of the latest AppendEntries that this node sent or received.
	replicator raftdef.NodeID
	// hops is the hop count of the latest request, which is taken to be the one that the program forwards next.
	hops int
	// declared are the features listed in init_ok.
	declared []string
}

// NewNode returns a node with the init message queued on stdin.
func NewNode(c Config) *Node {
	n := &Node{config: c, clients: SharedClients(c.Env)}
	n.state.init(c.Options.Voters)
	o, name := &c.Options, n.name(c.ID)
	body := fmt.Appendf(nil, `{"type":"init","msg_id":1,"node_id":%q,"node_ids":%s`, name, n.names(o.Voters))
	if c.Profile.takesSettings() {
		body = fmt.Appendf(body, `,%s,"snapshot_every":%d,"snapshot_keep":%d,"pre_vote":%t`,
			timeoutFields(o.Timeouts), o.SnapshotEvery, o.SnapshotKeep, o.PreVote)
	}
	n.stdin.Write(n.clients.line(initiator, name, append(body, '}')))
	c.Env.SetTimer(TimerInit, c.Env.Now()+time.Second)
	return n
}

// WithInitAdvice adds the way around raftsim's settings to a node's error, if no node has accepted an init with them.
func (n *Node) WithInitAdvice(err error) error {
	if p := &n.config.Profile; n.clients.initAccepted || p.statesTiming || len(p.Features) > 0 {
		return err
	}
	return fmt.Errorf("%w; if the program refuses unknown fields in init, state its timeout with --node-election, "+
		"which leaves raftsim's settings out", err)
}

// InitTimer handles [TimerInit]. It returns an error once the reply to init is overdue.
func (n *Node) InitTimer() error {
	if n.initialized {
		return nil
	}
	// The timeout is counted in steps, so that a clock jump uses up only one of them.
	n.initWaited += time.Second
	if n.initWaited < initTimeout {
		n.config.Env.SetTimer(TimerInit, n.config.Env.Now()+time.Second)
		n.admitPeers()
		n.wake()
		return nil
	}
	err := fmt.Errorf("the program did not reply to init within %v", initTimeout)
	if len(n.partial) > 0 {
		return fmt.Errorf("%w; its last output has no newline: %s", err, short(n.partial))
	}
	return n.WithInitAdvice(err)
}

func (n *Node) initReply(body []byte) error {
	if n.initialized {
		return nil
	}
	reply, err := unmarshal[struct {
		Type     string
		Features []string
	}](body)
	if err != nil || reply.Type != "init_ok" {
		return n.WithInitAdvice(
			fmt.Errorf(`the program replied to init with %s; want {"type":"init_ok","in_reply_to":1}`, short(body)))
	}
	if err := CheckFeatures(reply.Features); err != nil {
		return fmt.Errorf("the program's init_ok: %w", err)
	}
	n.initialized = true
	n.clients.initAccepted = true
	n.declared = reply.Features
	n.config.Env.StopTimer(TimerInit)
	n.admitPeers()
	enqueue(&n.stdin, n.earlyRequests.Bytes())
	n.earlyRequests = bytes.Buffer{}
	return nil
}

// admitPeers starts delivering messages from other nodes. A program may need them to finish its initialization.
func (n *Node) admitPeers() {
	if !n.peersAdmitted {
		n.peersAdmitted = true
		enqueue(&n.stdin, n.earlyMessages.Bytes())
		n.earlyMessages = bytes.Buffer{}
	}
}

// Receive implements [nodeenv.Process].
func (n *Node) Receive(from raftdef.NodeID, received nodeenv.Message) {
	m, ok := received.(*message)
	if !ok || m.delivered && m.forwardsRequest() {
		return
	}
	m.delivered = true
	n.config.decoder.delivered(m)
	if m.hops > 0 {
		n.hops = m.hops
	}
	n.guessLeader(from, m.line)
	if !n.peersAdmitted {
		enqueue(&n.earlyMessages, m.line)
		return
	}
	enqueue(&n.stdin, m.line)
	n.wake()
}

// Request implements [nodeenv.Process].
func (n *Node) Request(from nodeenv.ClientID, q *kv.Request) {
	line := n.clients.Request(from, n.name(n.config.ID), q)
	if line == nil {
		n.config.Env.Answer(from, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.Invalid})
		return
	}
	if q.Value != "" && n.config.Env.Logging() {
		n.config.Env.Log(fmt.Sprintf("%v receives value %s as %s", n.config.ID, short([]byte(q.Value)), line[:len(line)-1]))
	}
	n.hops = 0
	n.deliverRequest(line)
}

func (n *Node) deliverRequest(line []byte) {
	if !n.initialized {
		enqueue(&n.earlyRequests, line)
		return
	}
	enqueue(&n.stdin, line)
	n.wake()
}

func (n *Node) wake() {
	if n.stdin.Len() > 0 {
		n.config.Wake()
	}
}

func enqueue(queue *bytes.Buffer, lines []byte) {
	if queue.Len()+len(lines) <= maxUnread {
		queue.Write(lines)
	}
}

// Unread returns the number of bytes queued on stdin.
func (n *Node) Unread() int { return n.stdin.Len() }

// ReadStdin moves queued input into p and returns the number of bytes, which is 0 if there is none yet.
func (n *Node) ReadStdin(p []byte) int { return copy(p, n.stdin.Next(len(p))) }

// Stdout routes the messages that the program wrote. An error is a protocol violation, and the host halts the node.
func (n *Node) Stdout(p []byte) error {
	for {
		line, rest, complete := bytes.Cut(p, []byte("\n"))
		if len(n.partial)+len(line) > maxLine {
			return fmt.Errorf("the program wrote a line of more than %d MiB", maxLine>>20)
		}
		if !complete {
			n.partial = append(n.partial, line...)
			return nil
		}
		if len(n.partial) > 0 {
			line = append(n.partial, line...)
			n.partial = n.partial[:0]
		}
		if line = bytes.TrimSpace(line); len(line) > 0 {
			if n.config.BeforeSend != nil {
				n.config.BeforeSend()
			}
			if err := n.route(line); err != nil {
				return err
			}
		}
		p = rest
	}
}
