package wasi

import (
	"bytes"
	"context"
	"sync"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"raftsim/internal/hosts/wasi/meter"
)

// machine is what a program runs in: an instance of its module, with a memory. To make one takes as long as Go's runtime takes to start in it. So the
// next program has that of one that has ended, made as new.
type machine struct {
	api.Module
	memory    memory
	variables []variable
	// used is what may be other than it was at first.
	used []byte
}

// variable is a global variable of a module, with the value it begins with.
type variable struct {
	api.MutableGlobal
	first uint64
}

// machines are those of one program. There are never more than have run at the same time.
type machines struct {
	mu   sync.Mutex
	idle []*machine
	// data is how their memory begins. Behind it are zeros.
	data []byte
}

// machine returns one that is new, or as new.
func (p *Program) machine(ctx context.Context) (*machine, error) {
	if m := p.machines.take(); m != nil {
		for _, v := range m.variables {
			v.Set(v.first)
		}
		clear(m.used[copy(m.used, p.machines.data):])
		return m, nil
	}
	m := &machine{}
	ctx = experimental.WithMemoryAllocator(ctx, experimental.MemoryAllocatorFunc(func(_, max uint64) experimental.LinearMemory {
		m.memory.LinearMemory = reserve(min(max, p.memory))
		return &m.memory
	}))
	var err error
	if m.Module, err = p.runtime.InstantiateModule(ctx, p.module, wazero.NewModuleConfig().WithName("").WithStartFunctions()); err != nil {
		return nil, err
	}
	m.memory.first = uint64(len(m.memory.all))
	for {
		v, ok := m.ExportedGlobal(meter.Global(len(m.variables))).(api.MutableGlobal)
		if !ok {
			break
		}
		m.variables = append(m.variables, variable{v, v.Get()})
	}
	if p.renewable {
		p.machines.learn(m.memory.all)
	}
	return m, nil
}

// done takes back a machine whose program has ended.
func (p *Program) done(m *machine) {
	m.used = m.memory.all
	if !p.renewable || len(p.machines.data) > dense || !m.memory.shrink(m.Memory()) {
		_ = m.Close(context.Background())
		return
	}
	if len(m.used) > dense {
		zero(m.used[dense:])
		m.used = m.used[:dense]
	}
	p.machines.put(m)
}

func (s *machines) take() *machine {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := len(s.idle)
	if n == 0 {
		return nil
	}
	m := s.idle[n-1]
	s.idle = s.idle[:n-1]
	return m
}

func (s *machines) put(m *machine) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, m)
}

// learn takes in how a new memory begins.
func (s *machines) learn(memory []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.data == nil {
		s.data = bytes.Clone(bytes.TrimRight(memory, "\x00"))
	}
}
