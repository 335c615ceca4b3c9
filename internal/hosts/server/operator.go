package server

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

const (
	// shutdownLinger keeps a node up after its programs have exited, so that clients see their connections close.
	shutdownLinger = time.Millisecond
	// maxHashLength is the longest hash that is reported as it is. A digest may capture all of a node's data instead.
	maxHashLength = 64
)

var _ operator.Server = (*node)(nil)

// operatorCapabilities returns what the server file lets an operator do.
func (s *server) operatorCapabilities() *capability.Operator {
	o := &capability.Operator{Actions: s.file.ActionNames(), Upgrade: s.file.Upgrade != nil, Landmarks: s.found.Landmarks}
	o.Knobs, o.Moves = s.knobs(), s.moves()
	for _, pattern := range s.file.Rot {
		o.Rot = append(o.Rot, pattern.Text)
	}
	for _, name := range []string{"compact", "snapshot"} {
		if s.file.Actions[name] != nil {
			o.Snapshot = name
		}
	}
	return o
}

// operatorFaults returns the faults that the server file adds to the fault model. A server without a disk loses its
// data in a graceful stop, too.
func (s *server) operatorFaults() []subject.Fault {
	faults := []subject.Fault{subject.FaultAction}
	if !s.skips(subject.FaultCrash) {
		faults = append(faults, subject.FaultStop, subject.FaultUpgrade)
	}
	if s.file.Rot != nil {
		faults = append(faults, subject.FaultCorruption)
	}
	return slices.DeleteFunc(faults, s.skips)
}

func (s *server) skips(fault subject.Fault) bool {
	return slices.ContainsFunc(s.file.SkipFaults, func(t serverfile.Text) bool { return subject.Fault(t.Text) == fault })
}

// runOwnSteps runs steps that concern the node itself, in its next event. done receives what they have captured.
func (n *node) runOwnSteps(steps []serverfile.Step, done func(captured serverfile.Vars, err error)) {
	n.machine.Kernel.After(0, func() {
		self := &member{id: n.id, captured: serverfile.Vars{"number": strconv.FormatInt(n.cluster.numbers.Next(), 10)}}
		n.runSteps(steps, self, func(err error) { done(self.captured, err) })
	})
}

// Run implements [operator.Server].
func (n *node) Run(action string, done func(error)) {
	n.runOwnSteps(n.file.Actions[action], func(_ serverfile.Vars, err error) {
		if err != nil {
			n.machine.Log(fmt.Sprintf("raftsim: %s: %v", action, err))
		} else {
			n.machine.Log(fmt.Sprintf("raftsim: %s: done", action))
		}
		done(err)
	})
}

// Digest implements [operator.Server].
func (n *node) Digest(done func(operator.Digest, error)) {
	n.runOwnSteps(n.file.Operator.Digest, func(captured serverfile.Vars, err error) {
		digest := operator.Digest{Hash: captured[serverfile.DigestHash]}
		if index, ok := captured[serverfile.DigestIndex]; ok && err == nil {
			digest.Indexed = true
			if digest.Index, err = strconv.ParseUint(index, 10, 64); err != nil {
				err = fmt.Errorf("the captured index %.40q is not a decimal number", index)
			}
		}
		digest.Hash = strings.Join(strings.Fields(digest.Hash), " ")
		if digest.Hash == "" && err == nil { // empty hashes would agree, whatever the data
			err = errors.New("the captured hash is empty; make the group (?P<hash>...) match a hash of the node's " +
				"data, and pipe data that may be empty through sha256sum")
		}
		if len(digest.Hash) > maxHashLength {
			digest.Hash = fmt.Sprintf("sha256:%.8x", sha256.Sum256([]byte(digest.Hash)))
		}
		if err != nil {
			n.machine.Log(fmt.Sprintf("raftsim: digest: %v", err))
		} else {
			n.machine.Log(fmt.Sprintf("raftsim: digest: %v", digest))
		}
		done(digest, err)
	})
}

// Exec implements [operator.Server].
func (n *node) Exec(command string, stdout, stderr func([]byte), exited func(code int)) {
	vars := n.main.vars()
	for name := range strings.FieldsSeq("name id ip dir here peers others") { // other braces belong to the shell
		command = strings.ReplaceAll(command, "{"+name+"}", vars[name])
	}
	n.machine.Kernel.After(0, func() {
		var process *kernel.Process
		cancel := n.machine.Kernel.After(CommandTimeout, func() { process.KillSession() })
		process = n.main.start(kernel.Command{
			Args: n.main.shell(command), Stdout: stdout, Stderr: stderr,
			Exited: func(exit kernel.Exit) {
				cancel()
				exited(exit.Code)
			},
		})
	})
}

// shell returns the arguments that run a command line. It also finds the programs on the user's PATH and beside the
// server. A root file system without a shell gets the words as they are.
func (h *host) shell(command string) []string {
	const sh = "/bin/sh"
	search := path.Dir(h.server.desc.programs.Main()) + ":" + os.Getenv("PATH")
	if h.machine.Kernel.Exists(sh) {
		return []string{sh, "-c", `PATH="$PATH:$1"; shift; ` + command, "sh", search}
	}
	args := strings.Fields(command)
	for _, setting := range h.command(&h.spec.Program, kernel.Command{Args: args}).Env {
		if dirs, ok := strings.CutPrefix(setting, "PATH="); ok {
			search = dirs + ":" + search
		}
	}
	for dir := range strings.SplitSeq(search, ":") {
		if program := path.Join(dir, args[0]); !strings.Contains(args[0], "/") && h.machine.Kernel.Exists(program) {
			args[0] = program
		}
	}
	return args
}

// Stop implements [operator.Server].
func (n *node) Stop(stopped func()) (grace time.Duration) {
	n.machine.Kernel.After(0, func() {
		n.machine.Log("raftsim: stopping the server")
		n.stop(true, func(exits []*native.ExitError) {
			for _, exit := range exits {
				n.main.checkShutdown(exit)
			}
			n.machine.Kernel.After(shutdownLinger, stopped)
		})
	})
	for _, h := range n.hosts {
		for _, d := range h.daemons {
			_, own := d.program.Stop()
			grace = max(grace, own)
		}
	}
	return grace
}

// checkShutdown accepts any exit code, because servers differ in what they return after a signal. It does not accept
// a crash.
func (h *host) checkShutdown(exit *native.ExitError) {
	switch status := h.cluster.member(h.node.id).status; {
	case status == absent || status == removing:
	case crashedInShutdown(exit):
		exit.Program += ", while shutting down,"
		h.machine.Crashed(exit)
	case exit.Exit.Signal == int(syscall.SIGKILL):
		h.machine.Warn(exit.Program + " was killed, because it still ran at the end of its grace period")
	}
}

func crashedInShutdown(exit *native.ExitError) bool {
	_, crashed := crashSignals()[exit.Exit.Signal]
	return crashed || exit.Panicked()
}

// Kill implements [operator.Server].
func (n *node) Kill(grace time.Duration) {
	if n.running() {
		n.machine.Log(fmt.Sprintf("raftsim: killing the server after %v", grace))
	}
	for _, h := range n.hosts {
		for _, d := range h.daemons {
			// A shorter grace period is the scenario's way of interrupting the shutdown.
			if _, own := d.program.Stop(); d.process != nil && grace >= own && !n.env.World().Paused(n.id) {
				n.machine.Warn(d.title() + " was killed, because it still ran at the end of its grace period")
			}
		}
		h.machine.Kernel.Kill()
	}
}

// UseUpgrade implements [operator.Server].
func (n *node) UseUpgrade() {
	n.upgraded = true
	n.machine.Log("raftsim: using the upgrade command")
}

// Observe implements [operator.Server].
func (n *node) Observe(observer func(operator.Occurrence)) {
	n.observer = observer
	events := [...]script.Event{
		kernel.FileCreate: script.EventFileCreate, kernel.FileWrite: script.EventFileWrite,
		kernel.FileSync: script.EventFileSync, kernel.FileRename: script.EventFileRename,
		kernel.FileRemove: script.EventFileRemove,
	}
	for _, h := range n.hosts {
		h.machine.Kernel.WatchFiles(func(e kernel.FileEvent) {
			if !n.down { // a crash closes the files
				observer(operator.Occurrence{Event: events[e.Op], Text: e.Path, OldPath: e.OldPath})
			}
		})
	}
}

func (n *node) observeLine(line string) {
	n.cluster.formation.logged(n.id, line)
	n.remarkLine(line)
	if n.observer != nil {
		n.observer(operator.Occurrence{Event: script.EventLog, Text: line})
	}
}

// StallSyncs implements [operator.Server].
func (n *node) StallSyncs(stalls func(path string) bool) {
	for _, h := range n.hosts {
		h.machine.Stalls = stalls
	}
}

// ResumeSyncs implements [operator.Server].
func (n *node) ResumeSyncs() {
	for _, h := range n.hosts {
		h.machine.ResumeSyncs()
	}
}

// Yield implements [operator.Server].
func (n *node) Yield() {
	for _, h := range n.hosts {
		h.machine.Kernel.Yield()
	}
}

// WatchLocks implements [operator.Staller].
func (n *node) WatchLocks(decide func(operator.Lock) time.Duration) {
	for _, h := range n.hosts {
		h.machine.Kernel.WatchLocks(decide)
	}
}
