package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/capability"
)

// addClientKeys adds an element of [findings.ClientKeys] to the client of a server that is not shared yet.
func (s *server) addClientKeys(keys string) error {
	file, err := s.file.WithClient(keys)
	if err != nil {
		return err
	}
	s.file = file
	return errors.Join(serverclient.CheckMessages(&file.Client), s.findMethods())
}

// findMethods looks up the methods of a gRPC client.
func (s *server) findMethods() (err error) {
	if s.file.Client.GRPC != nil {
		s.methods, err = serverclient.FindMethods(s.file.Client.GRPC, s.schema.Method)
	}
	return err
}

// completeClient follows a start-up check that has passed. It looks for a write if the file has no client, tests the
// optional operations, and looks for those that are missing.
func (s *survey) completeClient(found findings) (_ findings, err error) {
	client := &s.desc.file.Client
	if !client.Present() && !client.None && s.desc.plan == nil && found.Protocol != nil {
		found, err = s.addWrite(found)
		if err != nil {
			return found, err
		}
	}
	if s.desc.generated != nil { // its client is correct, so a wrong answer is for the scenarios to report
		found.Operations |= optionalOperations(client)
		return found, nil
	}
	t, err := newTrial(s.ctx, s.desc, found, false)
	if err != nil {
		return found, err
	}
	o := &operationTrial{trial: t, server: t.server}
	defer func() { o.trial.close() }()
	client = &t.file.Client
	// A workload of commands has data of its own, and etcd's API has a workload.
	guesses := client.Kind() != "" && !client.WriteOnly() && s.desc.plan == nil && client.Etcd == nil
	if client.Guess != nil {
		guesses = *client.Guess && client.Kind() != "" && !found.WritesOnlyAccepted
	}
	if !guesses && optionalOperations(client) == 0 || !restart(t, "trying the client's operations") {
		return found, s.ctx.Err()
	}
	if err := o.verifyDeclared(); err != nil && s.ctx.Err() == nil {
		return found, err
	}
	if guesses {
		routes := s.desc.findRoutes()
		if !client.WriteOnly() || o.addRead(&found, routes) {
			o.addOptionals(&found, routes)
		}
	}
	if s.ctx.Err() != nil {
		return found, o.trial.interrupted()
	}
	completed, err := s.desc.with(found)
	if err == nil && !completed.file.Client.WriteOnly() {
		found.Operations |= capability.Reads | optionalOperations(&completed.file.Client)
	}
	return found, err
}

// restart waits until a cluster that has passed the start-up check works again, and reports whether it does.
func restart(t *trial, phase string) bool {
	t.setPhase(phase)
	t.watchdog.starting = false
	return t.runFor(startupPoll) && t.within(2*max(t.found.Ready, t.found.Joins.Took)+measureLimit, func() bool {
		return t.client.Done() && t.silentNode() == nil && t.formation().Formed() &&
			(t.found.Protocol == nil || t.stopwatch.followed(0))
	})
}

// addWrite looks for a write, and keeps it if the start-up check passes with it.
func (s *survey) addWrite(without findings) (findings, error) {
	write, advice, err := s.desc.findWrite(s.ctx, without)
	if write == nil {
		if advice != "" {
			without.notef("%s", advice)
		}
		return without, err
	}
	found := s.desc.declared()
	found.SharedLocalhost, found.OutdatedProtos = without.SharedLocalhost, without.OutdatedProtos
	found.Joins, found.Soloists = without.Joins, without.Soloists
	found.ClientKeys = []string{write.Incomplete().JSON()}
	guessed, err := s.desc.with(found)
	if err == nil {
		found.Operations = declaredOperations(&guessed.file.Client)
		found, err = s.check(found)
	}
	switch {
	case s.ctx.Err() != nil:
		return found, err
	case err == nil && found.Protocol == nil:
		err = errors.New(found.WireOff)
	case err == nil:
		found.notef("%s", describeWrite(write))
		return found, nil
	}
	without.notef("a request that seemed to append entries is not used: %s", disproof(err))
	return without, nil
}

func describeWrite(write *serverclient.Guess) string {
	if write.Protocol() == "" {
		return "client: raftd's own"
	}
	return fmt.Sprintf("client: %s appends an entry", write.Describe(serverfile.OpWrite))
}

// findWrite runs a trial that looks for a write. Without one, it returns advice for the user, or "".
func (s *description) findWrite(ctx context.Context, found findings) (*serverclient.Guess, string, error) {
	t, err := newTrial(ctx, s, found, false)
	if err != nil {
		return nil, "", err
	}
	defer t.close()
	if !restart(t, "looking for a write") || t.stopwatch.nodes < 2 {
		return nil, "", ctx.Err()
	}
	w, note := newWriteSearch(t, s.findRoutes())
	if w == nil {
		return nil, note, ctx.Err()
	}
	tried := w.search(t.cluster.nodes[1:t.stopwatch.nodes+1], int(t.stopwatch.leader)-1)
	e := likeliest(tried, func(*endpoint) bool { return false })
	if e == nil || ctx.Err() != nil {
		return nil, "", ctx.Err()
	}
	port, known := portTemplate(e)
	if e.write != nil && known {
		return e.write.AtPort(port), "", nil
	}
	block := w.template(e, port)
	if e.write != nil {
		e.problem, block = "the nodes take writes at unrelated ports", e.write.JSON()
	}
	if !known {
		block += fmt.Sprintf("\n    # and under nodes, the key port of each: %v", e.ports)
	}
	return nil, noWriteNote(e.problem) + "complete this, and add it to the server file:\n    client: " + block, nil
}

// portTemplate returns the port of an endpoint for any node, and reports whether the server file defines it.
func portTemplate(e *endpoint) (template string, known bool) {
	for _, text := range []string{strconv.Itoa(e.ports[0]), fmt.Sprintf("{id+%d}", e.ports[0]-1), "{port}"} {
		port := serverfile.Template{Text: text}
		if !slices.ContainsFunc(e.peers, func(n *node) bool {
			return port.Expand(n.main.spec.Identity()) != strconv.Itoa(e.ports[n.id-1])
		}) {
			return text, true
		}
	}
	return "{port}", false
}
