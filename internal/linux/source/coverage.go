package source

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"sync"
	"sync/atomic"
)

// Coverage collects the lines that have run in any process of any simulation. A line that has run gets no further trap,
// so the cost does not grow with the number of runs. The zero value is ready, and safe for concurrent use.
type Coverage struct {
	// Library adds the lines of a Go program's Raft library.
	Library bool

	mu       sync.Mutex
	lines    map[Line]*atomic.Bool
	programs map[uint64]*coveredProgram
	// reason says why the latest program without a table has none.
	reason error
}

// coveredProgram is the [Listener] of all processes of one program.
type coveredProgram struct {
	table *Table
	// ran holds the flag of each site's line.
	ran []*atomic.Bool
	// found counts the lines that the program's processes have been the first to run.
	found atomic.Uint64
}

func (p *coveredProgram) Wants(site int) bool { return !p.ran[site].Load() }

// linesPerRound is the number of new lines after which every process drops their traps. Nodes run much the same code,
// and removing traps together costs far less than hitting each.
const linesPerRound = 128

func (p *coveredProgram) Round() uint64 { return 1 + p.found.Load()/linesPerRound }

func (p *coveredProgram) Hit(site int, _ uint64) bool {
	if !p.ran[site].Swap(true) {
		p.found.Add(1)
	}
	return false
}

// Observe is an [Observer]. It leaves Python alone, because tracing could change the runs that are being checked.
func (c *Coverage) Observe(_ int, p Program) Listener {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case p.Table == nil:
		c.reason = fmt.Errorf("%s %w", path.Base(p.Path), p.Err)
		return nil
	case p.Table.Language == Python:
		c.reason = fmt.Errorf("%s would have to trace its scripts, which can change a run", path.Base(p.Path))
		return nil
	case c.Library && p.Table.HasLibrary:
		return &coveredLibrary{coverage: c}
	}
	return c.program(p.Table)
}

// coveredLibrary is the [StackListener] of one process, which learns its table when the process starts.
type coveredLibrary struct {
	*coveredProgram
	coverage *Coverage
}

func (*coveredLibrary) WantsLibrary() bool { return true }

func (l *coveredLibrary) MayWant(site int) bool { return l.Wants(site) }

func (l *coveredLibrary) Start(table *Table, _ func() []Frame) {
	l.coverage.mu.Lock()
	defer l.coverage.mu.Unlock()
	l.coveredProgram = l.coverage.program(table)
}

// program returns the listener for a table. The caller holds the mutex.
func (c *Coverage) program(table *Table) *coveredProgram {
	if c.programs == nil {
		c.lines, c.programs = map[Line]*atomic.Bool{}, map[uint64]*coveredProgram{}
	}
	program := c.programs[table.ID]
	if program == nil {
		program = &coveredProgram{table: table, ran: make([]*atomic.Bool, len(table.Sites))}
		for site := range program.ran {
			line := table.LineOf(site)
			if c.lines[line] == nil {
				c.lines[line] = new(atomic.Bool)
			}
			program.ran[site] = c.lines[line]
		}
		c.programs[table.ID] = program
	}
	return program
}

// Profile returns the coverage so far, with the paths of the files that the finder has. If no program had lines, the
// error says why, or else both results are nil.
func (c *Coverage) Profile(finder *Finder) (*Profile, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.programs) == 0 {
		return nil, c.reason
	}
	profile := &Profile{}
	for _, id := range slices.Sorted(maps.Keys(c.programs)) {
		profile.Merge(c.programs[id].profile(finder))
	}
	return profile, nil
}

// profile counts a function as run if one of its own lines has, also where that line was inlined.
func (p *coveredProgram) profile(finder *Finder) *Profile {
	t := p.table
	profile, files := &Profile{}, make([]*FileProfile, len(t.Files))
	for i, name := range t.Files {
		if text := finder.Find(t, name); text != nil {
			name = text.Path
		}
		files[i] = profile.file(name)
	}
	called := make([]bool, len(t.Functions))
	for i, site := range t.Sites {
		ran := p.ran[i].Load()
		files[site.File].addLine(int(site.Line), ran)
		if f := &t.Functions[site.Function]; ran && !site.Inlined && site.File == f.File && site.Line >= f.Line {
			called[site.Function] = true
		}
	}
	for i, f := range t.Functions {
		if f.File >= 0 && !isClosure(f.Name) {
			files[f.File].addFunction(FunctionProfile{ShortName(f.Name), int(f.Line)}, called[i])
		}
	}
	return profile
}

// Profile says which lines and functions have run.
type Profile struct {
	// Build identifies the programs. Line numbers of different builds cannot be compared.
	Build string
	Files map[string]*FileProfile
}

// FileProfile maps each line and function of a file that has code to whether it ran.
type FileProfile struct {
	Lines     map[int]bool
	Functions map[FunctionProfile]bool
}

// FunctionProfile identifies a function within its file.
type FunctionProfile struct {
	Name string
	Line int
}

func (p *Profile) file(name string) *FileProfile {
	if p.Files == nil {
		p.Files = map[string]*FileProfile{}
	}
	if p.Files[name] == nil {
		p.Files[name] = &FileProfile{Lines: map[int]bool{}, Functions: map[FunctionProfile]bool{}}
	}
	return p.Files[name]
}

func (f *FileProfile) addLine(line int, ran bool) { f.Lines[line] = f.Lines[line] || ran }

func (f *FileProfile) addFunction(function FunctionProfile, ran bool) {
	f.Functions[function] = f.Functions[function] || ran
}

// SortedFunctions returns the functions in the order of their lines.
func (f *FileProfile) SortedFunctions() []FunctionProfile {
	// determinism: the comparison orders all keys
	return slices.SortedFunc(maps.Keys(f.Functions), func(a, b FunctionProfile) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Name, b.Name))
	})
}

// Merge adds another profile of the same build.
func (p *Profile) Merge(other *Profile) {
	for _, name := range slices.Sorted(maps.Keys(other.Files)) {
		from, to := other.Files[name], p.file(name)
		// determinism: each key is handled by itself
		for line, ran := range from.Lines {
			to.addLine(line, ran)
		}
		for _, function := range from.SortedFunctions() {
			to.addFunction(function, from.Functions[function])
		}
	}
}

// Count returns the number of lines that ran, and of all lines.
func (p *Profile) Count() (ran, all int) {
	// determinism: the sums do not depend on the order
	for _, f := range p.Files {
		ran, all = ran+countTrue(f.Lines), all+len(f.Lines)
	}
	return ran, all
}

// Count is like [Profile.Count].
func (f *FileProfile) Count() (ran, all int) { return countTrue(f.Lines), len(f.Lines) }

func countTrue[K comparable](flags map[K]bool) (count int) {
	// determinism: the sum does not depend on the order
	for _, set := range flags {
		if set {
			count++
		}
	}
	return count
}
