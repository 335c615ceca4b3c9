package server

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/scenarios/internal/hosts/serverclient"
	"raftsim/sim"
)

const (
	smokeNodes = 3
	// smokePause separates requests, so that even a server with stale reads passes and is left to the real checks.
	smokePause   = 200 * time.Millisecond
	smokeTimeout = 3 * time.Second

	readMissing = "read of a missing key"
)

// smokeStep is a request and its correct result.
type smokeStep struct {
	name    string
	request kv.Request
	value   string
	swapped bool
}

func smokeSteps() []smokeStep {
	return []smokeStep{
		{name: "write", request: kv.Request{Op: kv.Put, Key: "k1", Value: "c1-1"}},
		{name: "read", request: kv.Request{Op: kv.Get, Key: "k1"}, value: "c1-1"},
		{name: readMissing, request: kv.Request{Op: kv.Get, Key: "k2"}},
		{name: "mismatching cas", request: kv.Request{Op: kv.CAS, Key: "k1", Expect: "c1-2", Value: "c1-3"}, value: "c1-1"},
		{name: "cas", request: kv.Request{Op: kv.CAS, Key: "k1", Expect: "c1-1", Value: "c1-4"}, swapped: true},
	}
}

// smokeClient sends the steps to one node. After any error it starts over with the next node.
type smokeClient struct {
	world  *sim.World
	id     sim.ClientID
	steps  []smokeStep
	step   int
	target raft.NodeID
	// session is new for each request, and waiting is set until that request is answered.
	session kv.SessionID
	waiting bool
	hasCAS  bool

	// problem ended the attempt that got furthest, at step furthest on node culprit.
	problem  error
	furthest int
	culprit  raft.NodeID
}

// smokeTest runs the server without faults. A mistake in the server file would otherwise look like a violation, or
// like a pass in which no request was answered.
func (s *server) smokeTest() (hasCAS bool, err error) {
	w := s.smokeWorld()
	defer w.Close()
	c := &smokeClient{world: w, steps: smokeSteps(), target: 1, hasCAS: true}
	c.id = w.AddHost(c)
	w.WakeAt(c.id, smokePause)
	timing := s.Timing()
	for deadline := 30*time.Second + timing.Startup + 4*timing.ElectionMax; !w.Stopped(); {
		w.RunUntil(w.Now() + smokePause)
		n := c.node(cmp.Or(c.culprit, 1))
		if n == nil || w.Stopped() {
			break
		}
		problem := c.diagnose(n)
		if problem == nil {
			return c.hasCAS, nil
		}
		if w.Now() >= deadline {
			n.Abort(fmt.Errorf("after %v, %w", deadline, problem))
		}
	}
	return false, s.smokeError(w.Failure())
}

func (s *server) smokeWorld() *sim.World {
	latency := sim.Range{Min: 200 * time.Microsecond, Max: time.Millisecond}
	link := sim.Link{Latency: latency}
	w := sim.New(sim.Config{Seed: 1, Link: link, ClientLink: link, Disk: sim.Disk{SyncLatency: latency}})
	options := replica.Options{
		Timeouts: raft.Timeouts{ElectionMin: time.Second / 2, ElectionMax: time.Second, Heartbeat: time.Second / 10},
	}
	for range smokeNodes {
		id := w.AddNode(func(id raft.NodeID, env sim.Env) (sim.Process, error) { return s.boot(id, env, options) })
		options.Voters = append(options.Voters, id)
	}
	return w
}

func (s *server) smokeError(f *sim.Failure) error {
	cause, log := cmp.Or(f.Err, error(f)), f.Stack
	if crash, ok := f.Err.(interface{ Stack() string }); ok {
		cause, log = fmt.Errorf("%v: %w", f.Node, f.Err), crash.Stack()
	}
	if log != "" {
		log = fmt.Sprintf("\nlast output of %v:\n    %s", f.Node, strings.ReplaceAll(log, "\n", "\n    "))
	}
	return fmt.Errorf("%s does not work without faults: %w%s", s.Name.Text, cause, log)
}

// diagnose returns the reason why the test has not passed yet.
func (c *smokeClient) diagnose(n *node) error {
	switch log, ports := &n.server.Log, n.Kernel.Listening(); {
	case !c.done() && len(ports) == 0:
		return errors.New("the server is not listening on any TCP port")
	case !c.done() && errors.Is(c.problem, serverclient.ErrNotSent):
		return fmt.Errorf("%w; the server listens on ports %v", c.problem, ports)
	case !c.done():
		return cmp.Or(c.problem, errors.New("no request was answered"))
	case log.Leader != nil && !n.cluster.matched[raft.Leader]:
		return fmt.Errorf("requests succeed, but no output matches log.leader (line %d)", log.Leader.Line)
	case log.Follower != nil && !n.cluster.matched[raft.Follower]:
		return fmt.Errorf("requests succeed, but no output matches log.follower (line %d)", log.Follower.Line)
	}
	return nil
}

func (c *smokeClient) done() bool { return c.step == len(c.steps) }

// node returns nil for a node that is down.
func (c *smokeClient) node(id raft.NodeID) *node {
	if n, ok := c.world.Process(id).(*node); ok {
		return n
	}
	return nil
}

// Wake implements [sim.Host].
func (c *smokeClient) Wake() {
	if c.done() {
		return
	}
	if c.waiting {
		c.startOver(fmt.Errorf("no response within %v", smokeTimeout))
	}
	c.session++
	q := c.steps[c.step].request
	q.Session, q.Seq = c.session, 1
	c.waiting = true
	c.world.Request(c.id, c.target, &q)
	c.world.WakeAt(c.id, c.world.Now()+smokeTimeout)
}

// Answered implements [sim.Host].
func (c *smokeClient) Answered(from raft.NodeID, r *sim.Response) {
	if !c.waiting || r.Session != c.session {
		return
	}
	c.waiting = false
	c.world.WakeAt(c.id, c.world.Now()+smokePause)
	switch step, err := c.steps[c.step], c.node(from).lastError; {
	case step.request.Op == kv.CAS && errors.Is(err, serverclient.ErrUnsupported):
		c.hasCAS, c.step = false, len(c.steps)
	case r.Status != kv.OK && (r.Status != kv.Refused || step.request.Op != kv.CAS):
		c.startOver(cmp.Or(err, errors.New(r.Status.String())))
	case r.Result.Swapped != step.swapped:
		c.startOver(fmt.Errorf("swapped is %t, expected %t", r.Result.Swapped, step.swapped))
	case r.Status == kv.OK && !step.swapped && r.Result.Value != step.value:
		c.startOver(fmt.Errorf("it returned %.200q, expected %q", r.Result.Value, step.value))
	default:
		c.step++
	}
}

func (c *smokeClient) startOver(err error) {
	if c.step >= c.furthest {
		c.problem = fmt.Errorf("a %s still fails: %w", c.steps[c.step].name, err)
		if c.steps[c.step].name == readMissing && strings.HasPrefix(err.Error(), "HTTP ") {
			c.problem = fmt.Errorf("%w; if that is the normal response, set client.http.read.missing", c.problem)
		}
		c.furthest, c.culprit = c.step, c.target
	}
	c.step, c.target = 0, c.target%smokeNodes+1
}
