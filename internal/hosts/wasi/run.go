package wasi

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/sys"

	"raftsim/internal/hosts/wasi/meter"
)

// Start holds a program's startup parameters.
type Start struct {
	// Args are its arguments, its name first.
	Args []string
	// Env are its environment variables, as NAME=VALUE.
	Env []string
	// Files is its disk, nil for none.
	Files *Tree
	// Dir is the absolute path of the working directory, or "" for the root. Go reads it from PWD in Env instead.
	Dir string
	// Stream makes stdin a stream that may be temporarily empty, rather than a file.
	Stream bool
	// Patience limits the loop iterations between host calls. A CPU runs about a billion per second.
	Patience int64
}

// Exit says how a program ended. One of its fields is set, or none when it ended with exit code 0.
type Exit struct {
	Code uint32
	// Ended reports that the World terminated the program.
	Ended bool
	// Trap describes a WebAssembly trap, such as an out-of-bounds access, with a stack trace.
	Trap string
	// Spinning is the call stack, innermost first, of a program stopped in a busy loop.
	Spinning []string
}

// instance is a program that runs.
type instance struct {
	world    World
	start    Start
	fuel     api.MutableGlobal
	patience int64
	open     []*descriptor
	memory   api.Memory
	imports  int // how many functions it has from outside
	// deadlines are those of a call of poll_oneoff.
	deadlines []time.Duration
	// syncs holds the background syncs in progress, by ID.
	syncs map[uint64]func() Errno
}

// callLoops is how much work a call of its host is, in iterations of loops.
const callLoops = 100

// passes is called where the program has called its host, which lets time pass.
func (i *instance) passes() {
	i.world.Worked(i.patience - int64(i.fuel.Get()) + callLoops)
	i.fuel.Set(uint64(i.patience))
}

type instanceKey struct{}

// Run runs the program to completion. Panics in the World propagate.
func (p *Program) Run(world World, start Start) (exit Exit) {
	i := &instance{world: world, start: start, patience: start.Patience}
	i.openFirst(p.builtByGo)
	i.imports = len(p.module.ImportedFunctions())
	ctx := context.WithValue(context.Background(), instanceKey{}, i)
	m, err := p.machine(ctx)
	if err != nil {
		return Exit{Trap: firstLine(err.Error())}
	}
	defer p.done(m)
	i.memory = m.Memory()
	i.fuel = m.ExportedGlobal(meter.Fuel).(api.MutableGlobal)
	i.fuel.Set(uint64(i.patience))
	for _, name := range []string{meter.Start, "_initialize", "_start"} {
		if f := m.ExportedFunction(name); f != nil {
			if _, err := f.Call(ctx); err != nil {
				return i.exit(err)
			}
		}
	}
	return Exit{}
}

// exit reads how the program ended from the error of its call.
func (i *instance) exit(err error) Exit {
	var (
		code *sys.ExitError
		by   ended
	)
	switch {
	case errors.As(err, &code):
		return Exit{Code: code.ExitCode()}
	case errors.As(err, &by) && !by.spinning:
		return Exit{Ended: true}
	}
	text, stack, _ := strings.Cut(err.Error(), "\nwasm stack trace:")
	in := i.named(functions(stack), i.imports)
	if by.spinning || int64(i.fuel.Get()) < 0 {
		return Exit{Spinning: in}
	}
	return Exit{Trap: strings.Join(append([]string{text}, in...), "\n\t")}
}

// functions are the names in a trace of wazero's, innermost first: it has a line for each call, with types behind the name.
func functions(stack string) []string {
	var names []string
	for line := range strings.Lines(stack) {
		line = strings.TrimPrefix(strings.TrimSpace(line), ".")
		if end := strings.LastIndexByte(line, '('); end > 0 && !strings.HasPrefix(line, "0x") {
			names = append(names, line[:end])
		}
	}
	return names
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}
