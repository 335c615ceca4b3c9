package server

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft"
	"raftsim/raft/kv"
)

// Without a client, the log stays empty, and a pass says nothing about replication. So a trial tries likely requests
// on the leader. It keeps one only if each repetition succeeds and makes the leader send the next entry of one log.

const (
	// probeTimeout is the time within which a response must come, unless the leader's heartbeats are slower.
	probeTimeout = 3 * time.Second
	probeRepeats = 3
	// latePort is how long a search without a result waits for another port.
	latePort = 10 * time.Second
	// noticeableWait is far longer than a server needs to refuse a request.
	noticeableWait = 100 * time.Millisecond
)

// writeSearch is the search for a request that appends an entry.
type writeSearch struct {
	trial  *trial
	routes *serverclient.Routes
	// protocol is that of Raft's messages, and raftPorts holds the addresses that receive them.
	protocol  record.Protocol
	raftPorts map[nodePort]bool
	// patience is the time within which the leader sends an entry that it has appended.
	patience time.Duration
	// newest is the position of the latest new entry outside any named group. Its term is 0 if there is none.
	newest entryID
	// configurations counts the new entries that change the members. A request that appends one is no write.
	configurations int
}

type nodePort struct {
	node raft.NodeID
	port uint16
}

// endpoint is a port of the leader, with the corresponding port of each other node.
type endpoint struct {
	peers  []*node
	ports  []int
	leader int
	// ofPeers is set if the port receives Raft's messages.
	ofPeers bool

	// write is the request that appends an entry, or nil.
	write *serverclient.Guess
	// answered is the latest protocol in which the port has responded, or "".
	answered string
	// suspect is the first request that behaves like a write, but cannot be used. problem says why.
	suspect *serverclient.Guess
	problem string
}

func (e *endpoint) follower() int { return (e.leader + 1) % len(e.peers) }

func (e *endpoint) suspects(guess *serverclient.Guess, problem string) {
	if e.suspect == nil {
		e.suspect, e.problem = guess, guess.Describe(serverfile.OpWrite)+" "+problem
	}
}

// logGrowsNote explains why no write is looked for.
const logGrowsNote = "the log grows although raftsim sends no request"

// newWriteSearch observes an idle cluster. It returns nil if messages cannot show a write, with a note or "".
func newWriteSearch(t *trial, routes *serverclient.Routes) (_ *writeSearch, note string) {
	vocabulary, err := t.decoder.Mapper().Vocabulary()
	if err != nil {
		return nil, ""
	}
	w := &writeSearch{trial: t, routes: routes, protocol: vocabulary.Protocol(), raftPorts: map[nodePort]bool{}}
	t.decoder.OnMessage = w.observe
	w.patience = 2*t.measureHeartbeat() + startupPoll
	grew := w.appends(func() {}) // once may be a new leader's no-op
	if grew && w.appends(func() {}) {
		return nil, logGrowsNote
	}
	return w, ""
}

// observe sees each message before the trial does.
func (w *writeSearch) observe(m *wire.Message, listener raft.NodeID, port uint16) {
	w.raftPorts[nodePort{listener, port}] = true
	for i, e := range m.Entries {
		id := entryID{m.Index + int64(i), e.Term, e.Digest}
		if !w.trial.entries[id] && e.Configuration {
			w.configurations++
		}
		if !w.trial.entries[id] && m.Has&wire.HasIndex != 0 && m.Group == "" {
			w.newest = entryID{index: id.index, term: m.Term}
		}
	}
}

// search tries the leader's ports, first those that Raft does not use. It returns the ports that it has tried, of which
// only the last may have a write.
func (w *writeSearch) search(peers []*node, leader int) []*endpoint {
	listeners := func() (count int) {
		for _, n := range peers {
			count += len(n.listening())
		}
		return count
	}
	before, tried := listeners(), w.searchPorts(peers, leader)
	found := len(tried) > 0 && tried[len(tried)-1].write != nil
	// Some servers open their port for clients only a while after they have a leader.
	if !found && w.trial.within(latePort, func() bool { return listeners() > before }) && w.trial.runFor(latePort/2) {
		return w.searchPorts(peers, leader)
	}
	return tried
}

func (w *writeSearch) searchPorts(peers []*node, leader int) (tried []*endpoint) {
	var all []*endpoint
	for _, port := range sortedPorts(peers[leader]) {
		e := &endpoint{peers: peers, ports: correspondingPorts(peers, leader, port), leader: leader}
		if e.ports != nil {
			// A follower's port shows whether the nodes use it, because they need not connect to the leader.
			e.ofPeers = w.raftPorts[nodePort{peers[e.follower()].id, uint16(e.ports[e.follower()])}]
			all = append(all, e)
		}
	}
	for _, ofPeers := range []bool{false, true} {
		for _, e := range all {
			if e.ofPeers != ofPeers {
				continue
			}
			tried = append(tried, e)
			if w.searchPort(e) {
				return tried
			}
		}
	}
	return tried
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

// searchPort sets the first guess that is a write at the leader's port, and reports whether there is one.
func (w *writeSearch) searchPort(e *endpoint) bool {
	families := serverclient.GuessWrites(w.trial.server.schema, w.routes, w.protocol, e.ofPeers)
	return slices.ContainsFunc(families, func(family serverclient.Family) bool {
		return tryGuesses(family, func(guess *serverclient.Guess) outcome { return w.try(e, guess) })
	})
}

// try repeats a guess at the leader, for as long as it appends entries.
func (w *writeSearch) try(e *endpoint, guess *serverclient.Guess) outcome {
	var reply serverclient.Reply
	for successes := range probeRepeats {
		before, begun, configurations := len(w.trial.entries), w.trial.world.Now(), w.configurations
		reply = w.send(e, e.leader, guess, "k1")
		if reply.Raw != nil {
			e.answered = guess.Protocol()
		}
		if w.trial.world.Now()-begun >= noticeableWait && reply.Err != nil && successes == 0 {
			w.noteWait(e, guess, len(w.trial.entries) > before)
		}
		switch {
		case reply.Err == nil && w.grows(before):
			if w.configurations > configurations && successes > 0 { // the first may overlap with the last join
				return noRoute
			}
		case reply.Err != nil && reply.Raw == nil && (e.answered == "" || e.answered != guess.Protocol()):
			return hopeless
		case reply.Err != nil && successes > 0 && guess.WithNewKeys() != nil:
			return w.try(e, guess.WithNewKeys()) // the route may create a key, but not overwrite it
		default:
			return disproved(reply)
		}
	}
	if guess.MayBeRedis(reply.Raw) && w.try(e, serverclient.GuessRedis()) == confirmed {
		return confirmed
	}
	return w.adopt(e, guess, reply.Raw)
}

// adopt makes a guess that appends entries the endpoint's write, if its responses can be interpreted.
func (w *writeSearch) adopt(e *endpoint, guess *serverclient.Guess, success *serverclient.Response) outcome {
	guess.LearnSuccess(success)
	guess = w.forOneLog(e, guess)
	if guess == nil {
		return noRoute
	}
	// A follower's refusal may look like a success.
	var refusal serverclient.Reply
	forwarded := w.appends(func() { refusal = w.send(e, e.follower(), guess, "k1") })
	if !forwarded && refusal.Err == nil && !guess.Exclude(success, refusal.Raw) {
		return noRoute
	}
	guess.ExcludeOtherOutcomes(success)
	e.write = guess
	return confirmed
}

// noteWait suspects a request that the leader has kept waiting in vain, if a follower responds to it or the port has
// answered others.
func (w *writeSearch) noteWait(e *endpoint, guess *serverclient.Guess, sentEntry bool) {
	if e.suspect != nil || e.answered != guess.Protocol() && w.send(e, e.follower(), guess, "k1").Raw == nil {
		return
	}
	e.answered = guess.Protocol()
	if sentEntry {
		e.suspects(guess, "makes the leader send an entry, but waits there and does not succeed")
	} else {
		e.suspects(guess, "waits at the leader, which sends no entry for it")
	}
}

// forOneLog returns a write whose repetitions extend one log, or nil. A field that varies may select a log, such as a
// board or a topic, whose entries the checks would take for conflicting ones.
func (w *writeSearch) forOneLog(e *endpoint, guess *serverclient.Guess) *serverclient.Guess {
	if _, repeats := w.positions(e, guess); !repeats {
		return guess
	}
	for _, pinned := range guess.Pinned() {
		if writes, repeats := w.positions(e, pinned); writes && !repeats {
			return pinned
		}
	}
	e.suspects(guess, "starts another log with each request")
	return nil
}

// positions writes to new keys. It reports whether each request appends an entry, and whether two have one position.
func (w *writeSearch) positions(e *endpoint, guess *serverclient.Guess) (writes, repeats bool) {
	var seen []entryID
	for range probeRepeats {
		before, key := len(w.trial.entries), "k"+strconv.FormatInt(w.trial.cluster.number(), 10)
		w.newest = entryID{}
		if w.send(e, e.leader, guess, key).Err != nil || !w.grows(before) {
			return false, repeats
		}
		repeats = repeats || w.newest.term > 0 && slices.Contains(seen, w.newest)
		seen = append(seen, w.newest)
	}
	return true, repeats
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

// send makes one write at the peer with an index, and waits for the reply.
func (w *writeSearch) send(e *endpoint, peer int, guess *serverclient.Guess, key string) serverclient.Reply {
	s, err := w.trial.server.withOnlyClient(guess.JSON())
	if err != nil {
		return serverclient.Reply{Err: err}
	}
	q := kv.Request{Op: kv.Put, Key: key, Value: "c1-" + strconv.FormatInt(w.trial.cluster.number(), 10)}
	x := startRequest(w.trial, s, e.peers[peer], e.ports[peer], q)
	w.trial.within(max(probeTimeout, w.patience), x.answered)
	if x.Raw != nil && !guess.Understands(x.Raw) {
		return serverclient.Reply{Err: fmt.Errorf("a response in another protocol: %v", x.Raw)}
	}
	return x.Reply
}

// likeliest returns the port that clients most likely use, or nil. published reports whether users can reach a port.
func likeliest(tried []*endpoint, published func(*endpoint) bool) *endpoint {
	if len(tried) == 0 {
		return nil
	}
	rank := func(e *endpoint) (rank int) {
		// An unpublished port that answers may serve only metrics, and the peers' port answers in their protocol.
		for _, sign := range []bool{e.write != nil, e.suspect != nil, published(e), !e.ofPeers, e.answered != ""} {
			rank *= 2
			if sign {
				rank++
			}
		}
		return rank
	}
	return slices.MaxFunc(tried, func(a, b *endpoint) int { return cmp.Compare(rank(a), rank(b)) })
}

// template returns a client for the user to complete. port is the template of the port.
func (w *writeSearch) template(e *endpoint, port string) string {
	if e.suspect != nil {
		return e.suspect.AtPort(port).JSON()
	}
	return serverclient.Template(cmp.Or(e.answered, w.routes.LikelyProtocol()), port)
}

// noWriteNote starts the advice for a subject without a client. problem is that of an [endpoint].
func noWriteNote(problem string) string {
	if problem != "" {
		return problem + ", so replication is not tested under load; "
	}
	return "no request was found that appends an entry, so replication is not tested under load; "
}
