package replay

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/explain/where"
	"raftsim/internal/linux/source"
	"raftsim/internal/util/clihelp"
	"raftsim/internal/util/cmdline"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// coreFlags are --core and --break of `raftsim replay`.
type coreFlags struct {
	// file holds the path of --core, and node the name before it.
	file option.Optional[string]
	node string
	line option.Optional[source.Line]
}

func (f *coreFlags) add(cmd *cobra.Command) {
	option.AddFile(cmd, &f.file, "core",
		"write a node's core file at --at, --event, --break or the end, given as `node=file`")
	f.file.Read = func(text string) (file string, err error) {
		if f.node, file, _ = strings.Cut(text, "="); f.node == "" || file == "" {
			return "", errors.New("want a node and a file, such as n1=n1.core")
		}
		return file, nil
	}
	option.AddOptional(cmd, &f.line, "break", "file:line", source.ParseLine,
		"write --core when the node first reaches this line, from --at or --event on")
}

// checkCore checks --core and the flags that go with it.
func (f *replayFlags) checkCore() error {
	switch {
	case f.core.line.Given && !f.core.file.Given:
		return errors.New("--break needs --core, such as --core n1=n1.core")
	case !f.core.file.Given:
		return nil
	case where.Unavailable(&f.options) != nil:
		return errors.New("--core needs --server, --compose, or --node with a native program")
	case f.json || f.trace || f.step || f.log.wanted() || f.odds.Given || f.history.Given || f.picture.Given ||
		f.report.Wanted() || len(f.exec) > 0:
		return errors.New("--core ends the run, so its only other outputs are --save-data and --strace")
	}
	return nil
}

// coreDump writes the core file of one run.
type coreDump struct {
	*replayFlags
	s    console.Streams
	node raftdef.NodeID
	run  *scenarios.Run
	// done is set once the file has been attempted, with the result err.
	done bool
	err  error
	// moment says when the file was written, and advice how to open it.
	moment, advice string
	// resolved reports that a program has the line of --break. unresolved says why another has not.
	resolved   bool
	unresolved error
}

// writeCore runs a seed until --core is due.
func (f *replayFlags) writeCore(s console.Streams, file scenarios.File, seed uint64) error {
	d := &coreDump{replayFlags: f, s: s}
	cluster := s.Subject.Capabilities().Cluster
	for id := raftdef.NodeID(1); id <= sim.MaxNodes; id++ {
		if id.String() == f.core.node || cluster.Name(id) == f.core.node {
			d.node = id
		}
	}
	if d.node == raftdef.None {
		return fmt.Errorf("--core: there is no node %s; name one as in n1=%s", clihelp.Quoted(f.core.node), f.core.file.Value)
	}
	o := f.options
	if !f.core.line.Given {
		o = f.untilStop()
		o.AtEnd = d.atEnd
	}
	o.Subject = where.Observed(o.Subject, d.observe)
	o.Each = func(r *scenarios.Run, _ *sim.Event) { d.run = r }
	stop := s.Busy(fmt.Sprintf("running %s with seed %d", file.Scenario.Name, seed))
	r := file.Run(seed, o)
	stop()
	switch {
	case d.err != nil:
		return d.err
	case d.done:
		s.Printf("wrote the core file of %v %s (fingerprint %016x); %s", d.node, d.moment, r.Fingerprint, d.advice)
		return nil
	case r.Verdict == scenarios.Error:
		return fmt.Errorf("--core: %s", r.Line())
	case !f.core.line.Given:
		return fmt.Errorf("--core: the run ends at %v, after event %d, before %s", r.Virtual, r.Events, f.where())
	case !d.resolved && d.unresolved != nil:
		return fmt.Errorf("--break: %w", d.unresolved)
	case f.stops():
		return fmt.Errorf("--break: %v does not reach %v from %s on", d.node, f.core.line.Value, f.where())
	}
	return fmt.Errorf("--break: %v never reaches %v in this run", d.node, f.core.line.Value)
}

// due reports whether the run has reached --at or --event, if either is given.
func (d *coreDump) due() bool {
	return d.run != nil && d.run.World().Now() >= d.at.Value && uint64(d.run.Event()) >= d.event.Value
}

func (d *coreDump) atEnd(*scenarios.Run) {
	if d.due() {
		d.take()
	}
}

func (d *coreDump) observe(node int, p source.Program) source.Listener {
	if !d.core.line.Given || raftdef.NodeID(node) != d.node {
		return nil
	}
	var line source.Line
	err := p.Err
	if err == nil && p.Table.Language == source.Python {
		err = errors.New("is an interpreter, which stops at no line of a script; use --at or --event")
	} else if err == nil {
		line, err = p.Table.Resolve(d.core.line.Value)
	}
	if err != nil {
		d.unresolved = fmt.Errorf("%s %w", path.Base(p.Path), err)
		return nil
	}
	d.resolved = true
	return &source.Breakpoint{Table: p.Table, Line: line, Enabled: d.due, Reached: d.take}
}

// take writes the file at its first call, and ends the run.
func (d *coreDump) take() {
	if d.done {
		return
	}
	d.done = true
	d.run.World().Stop()
	if err := d.write(); errors.Is(err, source.ErrNoProcess) {
		d.err = fmt.Errorf("--core: %v runs no process at %v; choose another time or node", d.node, d.run.World().Now())
	} else if err != nil {
		d.err = fmt.Errorf("--core: %w", err)
	}
}

func (d *coreDump) write() error {
	nodes, ok := d.run.World().Resource().(interface {
		Snapshot(raftdef.NodeID) (*source.Snapshot, error)
	})
	if !ok {
		return source.ErrNoProcess
	}
	snapshot, err := nodes.Snapshot(d.node)
	if err != nil {
		return err
	}
	name := d.core.file.Value
	executable, err := d.executable(snapshot)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600) // memory may hold secrets
	if err != nil {
		return err
	}
	sparse := &sparseFile{file: file}
	if err := errors.Join(snapshot.WriteCore(sparse, executable), file.Close()); err != nil {
		return err
	}
	d.moment = fmt.Sprintf("at %v, after event %d", d.run.World().Now(), d.run.Event())
	if d.core.line.Given {
		d.moment = fmt.Sprintf("before %v, at %v, in event %d", d.core.line.Value, d.run.World().Now(), d.run.Event())
	}
	command, err := d.debugger(snapshot)
	if err != nil {
		return err
	}
	d.advice = "open it with\n  " + cmdline.Join(append(command, executable, name)) + "\n" + sparse.note()
	switch err := source.CheckDebugInfo(bytes.NewReader(snapshot.Image), snapshot.Executable); {
	case errors.Is(err, source.ErrNoDebugFile):
		d.advice += "to show variables, the debugger needs the program's separate file of debug information\n"
	case err != nil:
		d.advice += "the program has no debug information, which a debugger needs to show variables; " +
			"build it unstripped, and find a failing seed again\n"
	}
	return nil
}

// sparseFile measures a file that is written with holes.
type sparseFile struct {
	file       io.WriterAt
	size, data int64
}

func (f *sparseFile) WriteAt(b []byte, offset int64) (int, error) {
	f.size, f.data = max(f.size, offset+int64(len(b))), f.data+int64(len(b))
	return f.file.WriteAt(b, offset)
}

// note returns a line if a copy of the file could take much more space than the file does.
func (f *sparseFile) note() string {
	const negligible = 64 << 20
	if f.size-f.data < negligible {
		return ""
	}
	return fmt.Sprintf("the file is sparse, with %d MiB of data in %d MiB; compress it before you send it\n",
		f.data>>20, f.size>>20)
}

// debugger returns the start of the debugger's command. It copies the libraries of an image next to the core file,
// because gdb cannot unwind a stack with those of this machine.
func (d *coreDump) debugger(snapshot *source.Snapshot) ([]string, error) {
	if snapshot.IsGo {
		return []string{"dlv", "core"}, nil
	}
	libraries, dir := snapshot.Libraries(), d.core.file.Value+".lib"
	switch {
	case snapshot.Executable != "" || len(libraries) == 0:
		return []string{"gdb"}, nil
	case d.s.Remote != nil:
		return []string{"gdb", "-iex", "set sysroot ROOT-OF-THE-IMAGE"}, nil
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, err
	}
	for name, original := range libraries {
		data, err := os.ReadFile(original)
		if err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o666); err != nil {
			return nil, err
		}
	}
	return []string{"gdb", "-iex", "set sysroot " + dir, "-iex", "set solib-search-path " + dir}, nil
}

// executable returns the path of the program for a debugger. One from an image is copied next to the core file.
func (d *coreDump) executable(snapshot *source.Snapshot) (string, error) {
	name := d.core.file.Value + ".exe"
	switch {
	case snapshot.Executable != "":
		return snapshot.Executable, nil
	case d.s.Remote != nil: // only the outputs that the command line names reach the user
		return "PROGRAM-OF-THE-IMAGE", nil
	}
	name, err := userfile.SaveAs(name, snapshot.Image)
	if err != nil {
		return "", err
	}
	return name, os.Chmod(name, 0o700)
}
