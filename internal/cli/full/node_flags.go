package full

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"raftsim/internal/generate/cases"
	"raftsim/internal/hosts/maelstrom"
	"raftsim/internal/util/cmdline"
)

// nodeFlags are the flags that select a subject: a server, a compose project, a lab solution or a node program.
type nodeFlags struct {
	server, lab           string
	path, electionTimeout string
	profile               maelstrom.Profile
	compose               composeFlags
	container             bool
	// typed repeats the flags, except for --container, for replay commands, quoted for a shell.
	typed []string
}

func (n *nodeFlags) declare(f *pflag.FlagSet) {
	p := &n.profile
	f.StringVar(&n.server, "server", "", "run a real `server` as every node: etcd, nats, raftd or a server file")
	f.StringVar(&n.lab, "lab", "", "build and run MIT's 6.5840 (6.824) Raft or key-value lab in this `directory`")
	n.compose.declare(f)
	addContainerFlag(f, &n.container)
	f.StringVar(&n.path, "node", "", "run this `program` as every node; it must speak Maelstrom's protocol")
	f.StringVar(&n.electionTimeout, "node-election", "", "the program's fixed election timeout, a `range` like 2s..4s")
	f.DurationVar(&p.Timing.Heartbeat, "node-heartbeat", 0, "the program's fixed heartbeat `time`")
	f.StringSliceVar(&p.Features, "node-features", nil, "`list` of the program's features, like pre_vote,check_quorum")
	f.BoolVar(&p.InMemory, "node-in-memory", false, "the program has no disk, so do not crash it")
	f.BoolVar(&p.POSIXDisk, "node-posix-disk", false, "let crashes do to the program's files all that POSIX allows")
	f.BoolVar(&p.ZeroBased, "node-zero-based", false, "name the nodes n0, n1, ... in the program's messages")
}

// take parses the flags and returns the remaining arguments.
func (n *nodeFlags) take(args []string) (rest []string, err error) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	n.declare(flags)
	for i := 0; i < len(args); i++ {
		if args[i] == "--" {
			rest = append(rest, args[i:]...)
			break
		}
		name, value, hasValue := strings.Cut(args[i], "=")
		flag := flags.Lookup(strings.TrimPrefix(name, "--"))
		switch {
		case flag == nil || !strings.HasPrefix(name, "--"):
			rest = append(rest, args[i])
			continue
		case flag.Changed && !slices.Contains([]string{"compose", "profile", "skip-services", "images"}, flag.Name):
			return nil, fmt.Errorf("%s is given twice; all nodes are instances of one program", name)
		case flag.NoOptDefVal != "":
			if !hasValue {
				value = flag.NoOptDefVal
			}
			if flag.Name != buildFlag && flag.Name != containerFlag {
				n.typed = append(n.typed, args[i])
			}
		case !hasValue && i+1 == len(args):
			return nil, fmt.Errorf("%s needs a value", name)
		default:
			if !hasValue {
				i++
				value = args[i]
			}
			n.typed = append(n.typed, name, cmdline.Quote(value))
		}
		if err := flags.Set(flag.Name, value); err != nil {
			return nil, err
		}
	}
	return rest, n.check()
}

// native reports whether the flags select native programs.
func (n *nodeFlags) native() bool {
	return n.server != "" || n.lab != "" || n.compose.files != nil || n.path != "" && isNative(n.path)
}

func (n *nodeFlags) check() error {
	if err := n.compose.check(); err != nil {
		return err
	}
	if slices.Contains(n.typed, "--lab") {
		if n.lab == "" || len(n.typed) > 2 {
			return errors.New("--lab needs a directory, and cannot be combined with the flags of another subject")
		}
		return nil
	}
	if n.compose.files != nil {
		if slices.ContainsFunc(n.typed, func(w string) bool { return w == "--server" || strings.HasPrefix(w, "--node") }) {
			return errors.New("--compose cannot be combined with --server or the --node flags")
		}
		return nil
	}
	if slices.Contains(n.typed, "--server") {
		if n.server == "" || len(n.typed) > 2+2*len(n.compose.images) {
			return errors.New("--server needs a name or a file, and cannot be combined with the --node flags")
		}
		return nil
	}
	if n.compose.images != nil {
		return errors.New("--images needs --compose or --server")
	}
	if n.path == "" && len(n.typed) > 0 {
		return errors.New("--node needs the path of a program, and the --node-* flags need --node")
	}
	if err := maelstrom.CheckFeatures(n.profile.Features); err != nil {
		return fmt.Errorf("--node-features: %w", err)
	}
	t := &n.profile.Timing
	if n.electionTimeout != "" {
		low, high, _ := strings.Cut(n.electionTimeout, "..")
		var lowErr, highErr error
		t.ElectionMin, lowErr = time.ParseDuration(low)
		t.ElectionMax, highErr = time.ParseDuration(high)
		if lowErr != nil || highErr != nil || t.ElectionMin <= 0 || t.ElectionMax < t.ElectionMin {
			return fmt.Errorf("--node-election %s: want the shortest and longest timeout, like 2s..4s", n.electionTimeout)
		}
	}
	if t.Heartbeat < 0 || t.Heartbeat > 0 && t.Heartbeat >= t.ElectionMin {
		return errors.New("--node-heartbeat must be positive, and needs a longer timeout in --node-election")
	}
	return nil
}

// startupOptions are the flags of a command that also apply to a server's start-up check.
type startupOptions struct {
	// limit is --time, or 0.
	limit time.Duration
	log   bool
	// details is --unchecked.
	details bool
	// replays is set if the command replays the fault-free case, which needs no check to pass.
	replays bool
}

const faultFreeCase = cases.Group + "/" + cases.FaultFree

// startupOptionsOf reads those flags before the command does. The command reports invalid values.
func startupOptionsOf(args []string) (o startupOptions) {
	o.replays = len(args) > 0 && args[0] == "replay" && slices.Contains(args, faultFreeCase)
	for i, arg := range args {
		name, value, hasValue := strings.Cut(arg, "=")
		if !hasValue && i+1 < len(args) {
			value = args[i+1]
		}
		switch name {
		case "--unchecked":
			o.details = !hasValue || value != "false"
		case "--log":
			o.log = true
		case "--time":
			if limit, err := time.ParseDuration(value); err == nil {
				o.limit = limit
			}
		}
	}
	return o
}
