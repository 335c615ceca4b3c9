package trial

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/source"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// This file boots a cluster with each value of each knob. A value that the server rejects would otherwise look like a
// violation, and one that it ignores like a pass.

const (
	// knobRounds bursts of knobBurst writes exceed small limits on batches, and fill a small segment.
	knobRounds, knobBurst = 8, 6
	knobSnapshotEvery     = 20
	// maxKnobSites bounds the programs whose lines are followed, because every boot sets a trap for each line that has
	// not run yet.
	maxKnobSites = 50_000
)

// knobSurvey holds the code that its trials have reached so far.
type knobSurvey struct {
	ctx      context.Context
	desc     *server.Description
	found    server.Profile
	coverage source.Coverage
	// events holds the kinds of log line and file operation. They stand in for the lines of other programs.
	events map[capability.Landmark]bool
	// allAccept is set if, with the defaults, every follower was seen to accept an append.
	allAccept bool
}

// knobOutcome is the result of a trial in which the cluster has started.
type knobOutcome struct {
	fingerprint uint64
	// newCode is set if the trial has run a line, or had an event, that no earlier one has.
	newCode bool
}

// CheckKnobs follows a start-up check that has passed, and adds the values that reach new code to its profile. It
// returns an error for a knob that no node receives, and for values with which the cluster does not start.
func CheckKnobs(ctx context.Context, d *server.Description, found server.Profile) (server.Profile, error) {
	file := d.File()
	for _, name := range file.KnobNames() {
		if file.Receivers(name) == nil {
			return found, fmt.Errorf("the knob %s (line %d) has no effect, because no node receives it; "+
				"use {%[1]s} in the command, environment or files", name, file.Knobs[name].Line)
		}
	}
	if len(file.Knobs) == 0 {
		return found, nil
	}
	s := &knobSurvey{ctx: ctx, desc: d, found: found, events: map[capability.Landmark]bool{}}
	usual, err := s.try(nil, "the server does not start reliably")
	if err != nil {
		return found, err
	}
	for _, name := range file.KnobNames() {
		for _, value := range file.Knobs[name].Values[1:] {
			k := script.Knob{Name: name, Value: value.Text}
			outcome, err := s.try(script.Knobs{k}, fmt.Sprintf("remove that value from line %d, unless it is legal", value.Line))
			switch {
			case err != nil:
				return found, err
			case outcome.newCode:
				found.FavoredKnobs = append(found.FavoredKnobs, k)
			case outcome.fingerprint == usual.fingerprint:
				found.Notef("the knob %v (line %d) had no effect in the start-up check; check that the server reads it",
					k, value.Line)
			}
		}
	}
	if len(found.FavoredKnobs) > 0 {
		found.Notef("knobs that reach new code: %v", found.FavoredKnobs)
		found.Details = append(found.Details, found.Summary[len(found.Summary)-1])
	}
	_, err = s.try(oddNode(file), "each value works alone; if the nodes must agree, rewrite the knob as "+
		"{values: [...], same: true}, and list only values that are legal together")
	return found, err
}

// oddNode gives the last node the last value of every knob. The other nodes get only those in which they must agree.
func oddNode(file *serverfile.File) (knobs script.Knobs) {
	for _, name := range file.KnobNames() {
		declared := file.Knobs[name]
		k := script.Knob{Name: name, Value: declared.Values[len(declared.Values)-1].Text}
		if !declared.Same {
			k.Node = raftdef.NodeID(file.StartupNodes())
		}
		knobs = append(knobs, k)
	}
	return knobs
}

// try boots a cluster and puts it under load. A crash after it has served a client is left for the scenarios, which
// can explain and replay it.
func (s *knobSurvey) try(knobs script.Knobs, advice string) (knobOutcome, error) {
	u, err := New(s.ctx, s.desc, s.found, Options{})
	if err != nil {
		return knobOutcome{}, err
	}
	defer u.Close()
	before, seen := s.reached(), landmarks{phase: capability.PhaseServing}
	u.options.SnapshotEvery = knobSnapshotEvery
	u.booting = func(store source.Store) {
		operator.SetKnobs(store, knobs)
		source.Attach(store, s.observe)
	}
	started := u.AwaitService("trying the knobs " + knobs.String())
	if started && s.allAccept { // a majority also serves clients without a node that refuses its peers
		started = u.Within(MeasureLimit, u.allAccept)
	}
	if started {
		for _, n := range u.Nodes() {
			n.Observe(func(o operator.Occurrence) { seen.add(n.ID, o) })
		}
		u.writeBursts()
	}
	switch {
	case s.ctx.Err() != nil:
		return knobOutcome{}, u.Interrupted()
	case !started && !u.crashedInService():
		return knobOutcome{}, u.errorf("%s does not start with the knobs %v; %s: %w", u.file.Name.Text, knobs, advice,
			u.whyNoService())
	}
	if knobs == nil {
		s.allAccept = u.allAccept()
	}
	for _, mark := range seen.marks {
		// A file operation also counts as new if it has become much more or much less frequent.
		mark.Count = bits.Len(uint(mark.Count)) / 2
		if mark.Event == script.EventLog {
			mark.Count = 0
		}
		s.events[mark] = true
	}
	return knobOutcome{u.world.Fingerprint(), s.reached() > before || u.world.Stopped()}, nil
}

func (s *knobSurvey) observe(node int, p source.Program) source.Listener {
	if p.Table == nil || len(p.Table.Sites) > maxKnobSites {
		return nil
	}
	return s.coverage.Observe(node, p)
}

// reached counts the lines and events of all trials so far.
func (s *knobSurvey) reached() int {
	profile, err := s.coverage.Profile(&source.Finder{})
	if err != nil || profile == nil { // the programs have no lines
		return len(s.events)
	}
	lines, _ := profile.Count()
	return lines + len(s.events)
}

func (u *Trial) allAccept() bool {
	w := &u.stopwatch
	return !slices.ContainsFunc(u.Nodes(), func(n *server.Node) bool { return n.ID != w.leader && !w.accepted[n.ID] })
}

// crashedInService reports whether a server has panicked in a cluster that had formed.
func (u *Trial) crashedInService() bool {
	f := u.world.Failure()
	return f != nil && u.blameCrash(f) != ""
}

// whyNoService returns the reason why [Trial.AwaitService] has failed.
func (u *Trial) whyNoService() error {
	if f := u.world.Failure(); f != nil {
		output, cause := ExplainFailure(f)
		return fmt.Errorf("%w%s", cause, output)
	}
	if n := u.cluster.SilentNode(); n != nil {
		return fmt.Errorf("%v is not listening%s", n.ID, outputOf(n))
	}
	if !u.client.Done() {
		n := u.suspect()
		return fmt.Errorf("%w%s", u.trialProblem(n.Listening(), n.Unfinished()), outputOf(n))
	}
	return errors.New("no leader is followed by all other nodes")
}

// writeBursts sends concurrent writes to the node that has served the client, while another node falls behind.
func (u *Trial) writeBursts() {
	if u.found.Operations&capability.Writes == 0 || len(u.exchanges) == 0 {
		u.RunFor(time.Second)
		return
	}
	target := u.cluster.Node(u.exchanges[len(u.exchanges)-1].node)
	send, lagging := target.Sender(u.cluster.Client(), 0), raftdef.None
	for id := raftdef.NodeID(1); id <= u.Size() && u.Size() >= 3; id++ {
		if id != target.ID && id != u.stopwatch.leader {
			lagging = id
		}
	}
	u.world.Pause(lagging)
	for range knobRounds {
		pending := knobBurst
		for range knobBurst {
			number := u.cluster.Number()
			q := kv.Request{
				Op: kv.Put, Key: server.ProbeKey, Value: fmt.Sprint("c1-", number, strings.Repeat("0", 64)),
				Session: kv.SessionID(1000 + number), Seq: 1,
			}
			target.Machine.Kernel.After(0, func() { send(q, func(serverclient.Reply) { pending-- }) })
		}
		if !u.Within(server.CommandTimeout/10, func() bool { return pending == 0 }) {
			break
		}
	}
	u.world.Resume(lagging)
	u.RunFor(time.Second)
}
