package server

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"syscall"
	"time"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

const (
	CommandTimeout   = time.Minute
	maxCommandOutput = 1 << 20
)

type memberOperation = serverclient.MemberOperation

const (
	addMember          = serverclient.AddMember
	promoteMember      = serverclient.PromoteMember
	removeMember       = serverclient.RemoveMember
	transferLeadership = serverclient.TransferLeadership
)

// admitted reports whether the server should be running. A node that joins as a voter starts without waiting for the
// confirmation, because the new quorum may need it.
func (n *node) admitted() bool {
	m := n.cluster.member(n.id)
	return m.joinedAs == m.disk && m.status != absent && m.status != addingLearner
}

// Reconfigure implements [nodeenv.Reconfigurable]. It takes one step, and the timeline calls it until all are done.
func (n *node) Reconfigure(change *nodeenv.Change) error {
	if n.changing {
		return nil
	}
	commands, adding := &n.file.Members, addingVoter
	if commands.Promote != nil {
		adding = addingLearner
	}
	m := n.cluster.begin(change, adding)
	if m == nil {
		return nil
	}
	op := addMember
	switch m.status {
	case promoting:
		op = promoteMember
	case removing:
		op = removeMember
	}
	// Only the server file can promise that a success means a committed change. Otherwise the new member has to show it.
	learned := op == addMember && commands.Add == nil
	switch f, joiner := &n.cluster.formation, n.cluster.nodes[m.id]; {
	case !learned:
	case f.joined(m.id):
		n.cluster.confirm(m)
		return nil
	case f.reached(m.id) || joiner == nil || joiner.down || !joiner.serves():
		return nil
	}
	n.changing, n.memberCommand = true, nil
	pending, changes := m.status, n.cluster.changes
	n.administer(op, m, func(err error) {
		n.changing = false
		if err == nil && !learned && m.status == pending && n.cluster.changes == changes { // no later leader was faster
			n.cluster.confirm(m)
			n.cancelSupersededCommands()
		}
	})
	return nil
}

// cancelSupersededCommands ends the member commands that earlier leaders are still running, as an operator would. Such
// a command may retry at the new leader and undo a later step, for example by adding a promoted node as a learner.
func (n *node) cancelSupersededCommands() {
	w := n.env.World()
	for _, other := range n.cluster.nodes {
		if other == nil || !other.changing || other.memberCommand == nil {
			continue
		}
		command := other.memberCommand
		other.memberCommand = nil
		w.At(w.Now(), func() {
			if other.changing && n.cluster.nodes[other.id] == other && w.Up(other.id) {
				command.Signal(int(syscall.SIGKILL))
			}
		})
	}
}

// TransferLeadership implements [nodeenv.Transferable].
func (n *node) TransferLeadership(to raftdef.NodeID) error {
	n.remarkTransfer()
	n.administer(transferLeadership, n.cluster.member(to), func(error) {})
	return nil
}

// administer runs the member command of the server file, or else the guessed one.
func (n *node) administer(op memberOperation, m *member, done func(error)) {
	commands, plan := &n.file.Members, &n.server.found.Joins
	steps, guess := commands.Add, plan.Add
	switch op {
	case promoteMember:
		steps, guess = commands.Promote, nil
	case removeMember:
		steps, guess = commands.Remove, plan.Remove
	case transferLeadership:
		steps, guess = commands.Transfer, plan.Transfer
	}
	command := &operator.MemberCommand{Operation: string(op), Node: n.id, Target: m.id, Start: n.env.World().Now()}
	if n.env.Logging() && op != transferLeadership && (steps != nil || guess != nil) {
		n.cluster.memberCommands = append(n.cluster.memberCommands, command)
	}
	finished := func(err error) {
		command.Returned, command.Err = true, err
		n.main.logOutcome(string(op), m, err)
		done(err)
	}
	switch {
	case steps != nil:
		n.runTrackedSteps(steps, m, func(p *kernel.Process) {
			if op != transferLeadership {
				n.memberCommand = p
			}
		}, finished)
	case guess != nil:
		guess.send(n, m.id, func(reply serverclient.Reply) { finished(reply.Err) })
	default: // the node asks by itself
		done(errors.ErrUnsupported)
	}
}

// MemberCommands implements [operator.CommandLog].
func (n *node) MemberCommands() []*operator.MemberCommand { return n.cluster.memberCommands }

func (s *server) canAdd() bool {
	return s.file.Members.Add != nil || s.found.Joins.Add != nil || s.found.Joins.ByItself
}

func (s *server) canRemove() bool { return s.file.Members.Remove != nil || s.found.Joins.Remove != nil }

func (s *server) memberLimits() capability.MemberLimits {
	return capability.MemberLimits{
		NoAdd: !s.canAdd() && s.canRemove(), NoRemove: s.canAdd() && !s.canRemove(),
		LearnedAdd: s.canAdd() && s.file.Members.Add == nil, LearnedRemove: s.found.Joins.Remove != nil,
	}
}

func (h *host) logOutcome(operation string, m *member, err error) {
	outcome := "done"
	if err != nil {
		outcome = err.Error()
	}
	h.machine.Log(fmt.Sprintf("raftsim: %s %v: %s", operation, m.id, outcome))
}

// runSteps runs the steps in order, up to the first one that fails.
func (n *node) runSteps(steps []serverfile.Step, m *member, done func(error)) {
	n.runTrackedSteps(steps, m, func(*kernel.Process) {}, done)
}

// runTrackedSteps also passes the process of each command to started.
func (n *node) runTrackedSteps(steps []serverfile.Step, m *member, started func(*kernel.Process), done func(error)) {
	if len(steps) == 0 {
		done(nil)
		return
	}
	step, vars := &steps[0], n.main.vars()
	maps.Copy(vars, m.captured)
	vars["member"], vars["member_id"] = m.id.String(), strconv.Itoa(int(m.id))
	vars["member_ip"] = cmp.Or(m.announced, n.cluster.placement(n.file.Layout, m.id).Addr).String()
	finished := func(ok bool, code int, output []byte) {
		if !ok && !step.Accept.Matches(code, output) {
			done(fmt.Errorf("failed with code %d: %.200q", code, bytes.TrimSpace(output)))
		} else if err := m.capture(step, vars, output); err != nil {
			done(err)
		} else {
			n.runTrackedSteps(steps[1:], m, started, done)
		}
	}
	if step.Command != nil {
		started(n.main.runCommand(serverfile.ExpandAll(step.Command, vars), finished))
		return
	}
	n.gateway.transport.Send(&step.Request, vars, func(r serverclient.Response, err error) {
		if err != nil {
			done(err)
			return
		}
		finished(r.OK(), r.Status, r.Body)
	})
}

func (h *host) runCommand(args []string, finished func(ok bool, code int, output []byte)) *kernel.Process {
	var (
		output  []byte
		process *kernel.Process
	)
	// One more byte shows that the output was cut.
	collect := func(p []byte) { output = append(output, p[:min(len(p), maxCommandOutput+1-len(output))]...) }
	cancel := h.machine.Kernel.After(CommandTimeout, func() { process.Signal(int(syscall.SIGKILL)) })
	process = h.start(kernel.Command{Args: args, Stdout: collect, Stderr: collect, Exited: func(exit kernel.Exit) {
		cancel()
		finished(exit.Code == 0, exit.Code, output)
	}})
	return process
}

// capture stores the named groups of a step's capture pattern. Without a match, earlier values remain.
func (m *member) capture(step *serverfile.Step, vars serverfile.Vars, output []byte) error {
	if step.Capture == nil {
		return nil
	}
	pattern, err := step.CapturePattern(vars)
	if err != nil {
		return err
	}
	// Replicas that differ only in the lost part would seem to agree.
	if step.Command != nil && len(output) > maxCommandOutput && pattern.SubexpIndex(serverfile.DigestHash) >= 0 {
		return fmt.Errorf("the output is longer than %d MiB; pipe it through sha256sum", maxCommandOutput>>20)
	}
	if m.captured == nil {
		m.captured = serverfile.Vars{}
	}
	match := pattern.FindSubmatch(output)
	for i, name := range pattern.SubexpNames() {
		switch {
		case name == "":
		case match != nil:
			m.captured[name] = string(match[i])
		case m.captured[name] == "":
			return errors.New("the output does not match " + pattern.String())
		}
	}
	return nil
}
