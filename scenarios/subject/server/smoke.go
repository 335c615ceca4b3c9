package server

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/scenarios/internal/hosts/serverclient"
	"raftsim/sim"
)

const (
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
	*startup
	id     sim.ClientID
	steps  []smokeStep
	step   int
	target raft.NodeID
	// session is new for each request, and waiting is set until that request is answered.
	session kv.SessionID
	waiting bool

	// problem ended the attempt that got furthest, at step furthest on node culprit.
	problem  error
	furthest int
	culprit  raft.NodeID
}

func newSmokeClient(u *startup) *smokeClient {
	c := &smokeClient{startup: u, steps: smokeSteps(), target: 1}
	c.id = u.world.AddHost(c)
	u.world.WakeAt(c.id, smokePause)
	return c
}

func (c *smokeClient) done() bool { return c.step == len(c.steps) }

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
	var response *serverclient.ResponseError
	switch step, err := c.steps[c.step], c.nodes[from].lastError; {
	case step.request.Op != kv.Put && errors.Is(err, serverclient.ErrUnsupported):
		c.noRead, c.noCAS, c.step = step.request.Op == kv.Get, true, len(c.steps)
	case step.name == readMissing && errors.As(err, &response) && response.Reason != "":
		c.missing = response.Reason
		c.step++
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
		if c.steps[c.step].name == readMissing && errors.As(err, new(*serverclient.ResponseError)) {
			kind := "http"
			if c.Client.GRPC != nil {
				kind = "grpc"
			}
			c.problem = fmt.Errorf("%w; if that is the normal response, set client.%s.read.missing", c.problem, kind)
		}
		c.furthest, c.culprit = c.step, c.target
	}
	c.step, c.target = 0, c.target%startupNodes+1
}
