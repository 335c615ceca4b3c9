package server

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/record"
	"raftsim/raft/kv"
)

// Without a client, the log stays empty, and a pass says nothing about replication. So the survey tries likely requests
// on the leader. It keeps one only if each repetition succeeds and makes the leader send a new entry.

const (
	// probeTimeout is the time within which a response must come, unless the leader's heartbeats are slower.
	probeTimeout = 3 * time.Second
	probeRepeats = 3
	// maxFruitless bounds the guesses of a family that succeed without an entry, or that get no response from a port
	// that has answered others. Each costs several heartbeats.
	maxFruitless = 24
)

// writeSearch is the search for a request that appends an entry.
type writeSearch struct {
	survey *projectSurvey
	trial  *trial
	// patience is the time within which the leader sends an entry that it has appended.
	patience  time.Duration
	fruitless int
	// templateRank rates the port of the result's template.
	templateRank int
	// answered is the protocol in which the port being tried has responded, or "".
	answered string
}

// findWrite sets the client of a result if it finds a write. The container that takes it becomes each node's main host.
func (v *projectSurvey) findWrite(result *surveyResult) {
	leader := slices.IndexFunc(result.Nodes, func(node []string) bool {
		return v.trial.stopwatch.leader > 0 && slices.Contains(node, v.names[v.trial.stopwatch.leader-1])
	})
	vocabulary, err := v.trial.decoder.mapper.Vocabulary()
	if leader < 0 || err != nil || len(result.Nodes) < 2 {
		return
	}
	w := &writeSearch{survey: v, trial: v.trial, patience: 2*v.trial.measureHeartbeat() + startupPoll}
	grew := w.appends(func() {}) // once may be a new leader's no-op
	if grew && w.appends(func() {}) {
		result.Notes = append(result.Notes, "the log grows without a client of raftsim's")
		return
	}
	for part := range result.Nodes[leader] {
		var peers []*node
		for _, node := range result.Nodes {
			if part < len(node) && slices.Contains(v.names, node[part]) {
				peers = append(peers, v.nodeCalled(node[part]))
			}
		}
		if len(peers) < len(result.Nodes) {
			continue
		}
		for _, port := range sortedPorts(peers[leader]) {
			ports := correspondingPorts(peers, leader, port)
			if ports == nil {
				continue
			}
			result.Client = w.search(peers, leader, ports, vocabulary.Protocol())
			if result.Client == "" {
				w.offerTemplate(result, peers, ports, leader)
				continue
			}
			result.Ports, w.templateRank = ports, 0
			w.offerTemplate(result, peers, ports, leader)
			for _, node := range result.Nodes {
				node[0], node[part] = node[part], node[0]
			}
			return
		}
	}
}

// offerTemplate sets the result's template for the ports that were just tried, unless it has one for likelier ones.
func (w *writeSearch) offerTemplate(result *surveyResult, peers []*node, ports []int, leader int) {
	var mains []string
	for _, n := range peers {
		mains = append(mains, w.survey.names[n.id-1])
	}
	likeliest := w.survey.clientPorts(mains[leader], result.Nodes)
	rank := len(likeliest) - slices.Index(likeliest, ports[leader])
	if w.answered != "" {
		rank += len(likeliest)
	}
	// An unpublished port that answers may serve only metrics.
	if w.survey.project.Publishes(mains[leader], ports[leader]) {
		rank += 2 * len(likeliest)
	}
	if rank > w.templateRank {
		result.Template, w.templateRank = w.survey.clientTemplate(mains, ports, w.answered), rank
	}
}

func sortedPorts(n *node) []uint16 {
	return slices.Compact(slices.Sorted(slices.Values(n.listening())))
}

// correspondingPorts returns the port of each peer that corresponds to a port of the leader: the same one if all have
// it, and otherwise the one of the same rank. It returns nil if the peers have different numbers of ports.
func correspondingPorts(peers []*node, leader int, port uint16) []int {
	if !slices.ContainsFunc(peers, func(n *node) bool { return !slices.Contains(n.listening(), port) }) {
		return slices.Repeat([]int{int(port)}, len(peers))
	}
	var ports []int
	own := sortedPorts(peers[leader])
	for _, n := range peers {
		theirs, rank := sortedPorts(n), slices.Index(own, port)
		if len(theirs) != len(own) || rank < 0 {
			return nil
		}
		ports = append(ports, int(theirs[rank]))
	}
	return ports
}

// search returns the first guess that is a write at the leader's port, as the JSON of a client, or "".
func (w *writeSearch) search(peers []*node, leader int, ports []int, protocol record.Protocol) string {
	n, port := peers[leader], ports[leader]
	// A follower's port shows whether the nodes use it, because they need not connect to the leader.
	follower := (leader + 1) % len(peers)
	ofPeers := w.survey.dialed[netip.AddrPortFrom(peers[follower].main.spec.Addr, uint16(ports[follower]))]
	w.answered = ""
	for _, family := range serverclient.GuessWrites(w.trial.server.schema, w.survey.routes, protocol, ofPeers) {
		w.fruitless = 0
		for _, route := range family {
			guess, reply, reachable := w.tryRoute(n, port, route)
			if !reachable {
				break
			}
			if guess == nil {
				continue
			}
			// A follower's refusal may look like a success.
			var refusal serverclient.Reply
			forwarded := w.appends(func() { refusal = w.send(peers[follower], ports[follower], guess) })
			if !forwarded && refusal.Err == nil && !guess.Exclude(reply.Raw, refusal.Raw) {
				continue
			}
			guess.ExcludeOtherOutcomes(reply.Raw)
			return guess.JSON()
		}
	}
	return ""
}

// tryRoute tries the guesses for one method or URL, and returns the one that is a write. reachable is false if the port
// speaks another protocol, or if the search has to end.
func (w *writeSearch) tryRoute(n *node, port int, route []*serverclient.Guess) (
	found *serverclient.Guess, reply serverclient.Reply, reachable bool,
) {
	for len(route) > 0 {
		guess := route[0]
		route = route[1:]
		successes := 0
		for ; successes < probeRepeats; successes++ {
			before := len(w.trial.entries)
			reply = w.send(n, port, guess)
			if reply.Raw != nil {
				w.answered = guess.Protocol()
			}
			if reply.Err != nil {
				break
			}
			if !w.grows(before) {
				w.fruitless++
				break
			}
		}
		silent := reply.Err != nil && reply.Raw == nil
		if silent { // a handler may panic, or wait, on a request that it does not expect
			w.fruitless += maxFruitless / 4
		}
		switch {
		case successes == probeRepeats:
			return guess, reply, true
		case silent && (w.answered == "" || w.answered != guess.Protocol()), w.fruitless >= maxFruitless:
			return nil, reply, false
		case successes > 0 && reply.Err != nil && guess.WithNewKeys() != nil:
			// The route may create a key, but not overwrite it.
			route = append([]*serverclient.Guess{guess.WithNewKeys()}, route...)
		case reply.Raw != nil && isNoSuchRoute(reply.Raw.Status):
			return nil, reply, true
		}
	}
	return nil, reply, true
}

func isNoSuchRoute(status int) bool {
	const unimplemented = 12 // gRPC's code
	return slices.Contains([]int{
		http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented, unimplemented,
	}, status)
}

// appends reports whether a leader sends a new entry during an action, or soon after it.
func (w *writeSearch) appends(action func()) bool {
	before := len(w.trial.entries)
	action()
	return w.grows(before)
}

func (w *writeSearch) grows(before int) bool {
	return w.trial.within(w.patience, func() bool { return len(w.trial.entries) > before })
}

// send makes one request, and waits for the reply.
func (w *writeSearch) send(n *node, port int, guess *serverclient.Guess) serverclient.Reply {
	const header = `{"name": "guess", "size": 1, "command": ["guess"], "port": 1, "client": `
	f, err := serverfile.Parse("guess", []byte(header+guess.JSON()+"}"))
	if err != nil {
		return serverclient.Reply{Err: err}
	}
	s := &server{file: f, found: &findings{}}
	if f.Client.GRPC != nil {
		if s.methods, err = serverclient.FindMethods(f.Client.GRPC, w.trial.server.schema.Method); err != nil {
			return serverclient.Reply{Err: err}
		}
	}
	vars := n.main.vars()
	vars["port"] = strconv.Itoa(port)
	var reply *serverclient.Reply
	w.trial.world.At(w.trial.world.Now(), func() {
		number := w.trial.cluster.number()
		q := kv.Request{Op: kv.Put, Key: "k1", Value: "c1-" + strconv.FormatInt(number, 10), Seq: 1}
		q.Session = kv.SessionID(number)
		n.gateway.clientFor(s, vars).Do(q, func(r serverclient.Reply) { reply = &r })
	})
	if !w.trial.within(max(probeTimeout, w.patience), func() bool { return reply != nil }) {
		return serverclient.Reply{Err: errors.New("no response")}
	}
	return *reply
}

// clientSetting returns the client of a result as a value of the server file.
func (r *surveyResult) clientSetting() (client map[string]any, err error) {
	err = json.Unmarshal([]byte(r.Client), &client)
	return client, err
}
