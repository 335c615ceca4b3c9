package replay

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/model/operator"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// execRequest is one value of --exec.
type execRequest struct{ target, command string }

// execRequests checks --exec and the flags that go with it.
func (f *replayFlags) execRequests(s console.Streams) ([]execRequest, error) {
	switch {
	case len(f.exec) == 0:
		return nil, nil
	case s.Subject.Capabilities().Operable().Open():
		return nil, errors.New("--exec needs a real server; add --server")
	case !f.at.Given:
		return nil, errors.New("--exec needs --at, the time at which the command runs")
	case f.json || f.trace || f.step || f.odds.Given || f.history.Given || f.picture.Given || f.report.Wanted():
		return nil, errors.New("--exec changes the run, so its only other outputs are --log and --save-data")
	}
	var requests []execRequest
	for _, text := range f.exec {
		target, command, _ := strings.Cut(text, ":")
		r := execRequest{strings.TrimSpace(target), strings.TrimSpace(command)}
		if r.target == "" || r.command == "" || strings.ContainsAny(r.target, " \t") {
			return nil, fmt.Errorf("--exec %q: want a node and a command, as in 'n1: ls -l'", text)
		}
		requests = append(requests, r)
	}
	return requests, nil
}

// execAt runs a seed up to --at, and then runs the commands one after the other. The simulation continues meanwhile,
// without checks, because the commands may change the data.
func (f *replayFlags) execAt(s console.Streams, file scenarios.File, seed uint64, requests []execRequest) error {
	o, log := f.untilStop(), logger{s: s, all: f.log.all}
	if f.log.wanted() {
		o.Log = log.line
	}
	var err error
	reached := false
	o.AtEnd = func(r *scenarios.Run) {
		if reached = r.World().Now() >= f.at.Value && !r.World().Stopped(); reached {
			r.Watch().Blind = true
			err = execAll(s, r, requests)
		}
	}
	res := file.Run(seed, o)
	log.fold()
	switch {
	case reached:
		return err
	case res.Verdict == scenarios.Pass:
		return fmt.Errorf("--exec: the run ends at %v; choose an earlier --at", res.Virtual)
	}
	return fmt.Errorf("--exec: the run ends at %v; choose an earlier --at. It ends with: %s", res.Virtual, res.Line())
}

func execAll(s console.Streams, r *scenarios.Run, requests []execRequest) error {
	failed := false
	for _, request := range requests {
		nodes, err := execTargets(r, request.target)
		if err != nil {
			return err
		}
		for _, id := range nodes {
			s.Sayf("%v at %v: %s\n", id, r.World().Now(), request.command)
			code, err := execOn(s, r, id, request.command)
			if err != nil {
				return fmt.Errorf("--exec: %w", err)
			}
			if code != 0 {
				s.Sayf("the command exited with code %d\n", code)
				failed = true
			}
		}
	}
	if failed {
		return console.Exit(console.ExitViolation)
	}
	return nil
}

// execTargets returns the nodes that a name, leader or all stands for. A node with one service also has its name.
func execTargets(r *scenarios.Run, target string) ([]raftdef.NodeID, error) {
	var nodes []raftdef.NodeID
	for _, n := range r.Watch().Nodes() {
		if target == n.ID.String() || target == "leader" && n.ID == r.Watch().Leader() ||
			target == "all" && n.Up && !r.World().Paused(n.ID) {
			nodes = append(nodes, n.ID)
		}
	}
	cluster := r.Watch().Capabilities().Cluster
	for _, n := range r.Watch().Nodes() {
		if nodes == nil && cluster.Name(n.ID) == target && target != "leader" && target != "all" {
			nodes = append(nodes, n.ID)
		}
	}
	switch {
	case len(nodes) > 0:
		return nodes, nil
	case target == "leader" || target == "all":
		return nil, fmt.Errorf("--exec: no node matches %s at %v; name a node, or choose another --at",
			target, r.World().Now())
	}
	return nil, fmt.Errorf("--exec: there is no node %q; want n1 to n%d, leader or all", target, len(r.Watch().Nodes()))
}

// execOn runs a command to its end, and returns its exit code.
func execOn(s console.Streams, r *scenarios.Run, id raftdef.NodeID, command string) (int, error) {
	w := r.World()
	server, up := w.Process(id).(operator.Server)
	if !up || w.Paused(id) {
		return 0, fmt.Errorf("%v is down or paused at %v; choose another --at, or copy its files with --save-data",
			id, w.Now())
	}
	code, ended := 0, false
	var writeErr error
	forward := func(to io.Writer) func([]byte) {
		return func(p []byte) {
			_, err := to.Write(p)
			writeErr = cmp.Or(writeErr, err)
		}
	}
	server.Exec(command, forward(s.Out), forward(s.Err), func(exit int) { code, ended = exit, true })
	for !ended && writeErr == nil {
		switch stepped := w.Step(); {
		case ended:
		case w.Failure() != nil:
			return 0, fmt.Errorf("the run failed while the command ran: %w", w.Failure())
		case !stepped || any(w.Process(id)) != server || w.Paused(id):
			return 0, fmt.Errorf("the scenario interrupted %v at %v, before the command ended; choose an earlier --at",
				id, w.Now())
		}
	}
	return code, writeErr
}
