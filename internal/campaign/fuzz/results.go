package fuzz

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Format is the version of the results' format that this package writes and reads.
const Format = 1

// Header is the first line of a results file. It records the fuzzing parameters.
type Header struct {
	Format   int    `json:"raftsim_fuzz"`
	Strategy string `json:"strategy"`
	From     uint64 `json:"from"`
	Shard    string `json:"shard"`
	Mutant   string `json:"mutant,omitempty"`
	// Nodes is the initial cluster size, or 0 if it is random.
	Nodes int `json:"nodes,omitempty"`
	// Scenario is the name and hash of the scenario that the strategy [Around] varied.
	Scenario string `json:"scenario,omitempty"`
	// Faults is the selection of faults, such as "skip=crash". It is empty for the subject's fault model.
	Faults string `json:"faults,omitempty"`
	// Ends reports whether the final totals record how the campaign ended. It is false in older files.
	Ends bool `json:"ends,omitempty"`
	// Subject is the name and version of the Raft under test, or "" for the built-in Raft.
	Subject string `json:"subject,omitempty"`
	// Arch is the architecture of a subject that runs native programs. It is empty in older files, which imply amd64.
	Arch string `json:"arch,omitempty"`
	// Source is the program's revision, or its checksum if the revision is unknown. Another version may produce
	// different runs for the same seeds.
	Source string `json:"source"`
}

// Failure is a run that did not pass.
type Failure struct {
	// Place is the run's index within its shard, starting at 0, and Seed is its seed.
	Place uint64 `json:"place"`
	Seed  uint64 `json:"seed"`
	// Verdict, Property, Roles and Line come from the [scenarios.Result].
	Verdict  string   `json:"verdict"`
	Property string   `json:"property"`
	Roles    []string `json:"roles"`
	Line     string   `json:"line"`
	// Events is the number of events in the run.
	Events uint64 `json:"events"`
	// Replay and Shrink are the command lines that replay and shrink the run.
	Replay string `json:"replay"`
	Shrink string `json:"shrink"`

	// The remaining fields are absent from files of earlier releases.

	// Code and Fields come from the [scenarios.Result]. For an earlier release they are recovered from Line, if it
	// determines them.
	Code   string         `json:"code,omitempty"`
	Fields failure.Fields `json:"fields,omitzero"`
	// Site is the location of a panic and its caller. Handler is the RPC handler on its stack, if any.
	Site    string `json:"site,omitempty"`
	Handler string `json:"handler,omitempty"`
	// Faults are the kinds of fault that took effect or were requested.
	Faults []string `json:"faults,omitempty"`
	// Situations is the result of [triage.Situations].
	Situations []string `json:"situations,omitzero"`
	// LostFiles and Losses come from the [scenarios.Result].
	LostFiles []string         `json:"lost_files,omitempty"`
	Losses    verdict.LossTest `json:"losses,omitempty"`
	// Reads is the scenario's read mode.
	Reads string `json:"reads,omitempty"`
	// Name is the scenario's name, without the seed.
	Name string `json:"name,omitempty"`
	// Scenario is the scenario as YAML. It stays valid when a later release generates another one from the seed.
	Scenario    string `json:"scenario,omitempty"`
	Fingerprint string `json:"fingerprint,omitempty"`
	// Checkpoints are evenly spaced samples of the running fingerprint. Only the shortest runs of a group have them.
	Checkpoints []byte `json:"checkpoints,omitempty"`
	// Source identifies the build that found the failure. It defaults to the header's.
	Source string `json:"source,omitempty"`
	// After lists the IDs of the run's earlier failures, and Continue is the run's [scenarios.Options].Continue.
	After    []string `json:"after,omitempty"`
	Continue []string `json:"continue,omitempty"`
	// Others holds the run's failures with other causes, without the fields that describe the whole run; see
	// [Failure.Split].
	Others []Failure `json:"others,omitempty"`
	// Stack is the stack trace of a panic. It is not saved.
	Stack string `json:"-"`
	// Path is the results file that the failure was read from, if any, and Mutant and Arch are from its header.
	Path   string `json:"-"`
	Mutant string `json:"-"`
	Arch   string `json:"-"`

	// origin is the scenario of Replay before [SetScenario] has replaced it.
	origin string
	parts  textParts
}

// Split returns every failure of the run, starting with f. Each is complete and has no Others.
func (f *Failure) Split() []Failure {
	all := append([]Failure{*f}, f.Others...)
	for i := range all {
		one := &all[i]
		one.Scenario, one.Checkpoints, one.Continue, one.Others = f.Scenario, f.Checkpoints, f.Continue, nil
		one.Source, one.Path, one.Mutant, one.Arch = f.Source, f.Path, f.Mutant, f.Arch
	}
	return all
}

// Totals holds a campaign's cumulative counts, including runs from before a resume.
type Totals struct {
	// Next is the index at which to resume.
	Next         uint64 `json:"next"`
	Runs         uint64 `json:"runs"`
	Violations   uint64 `json:"violations"`
	Inconclusive uint64 `json:"inconclusive"`
	Errors       uint64 `json:"errors"`
	Events       uint64 `json:"events"`
	// Ended is [Done] or [Interrupted], or "" if the campaign is running or was killed.
	Ended string `json:"ended,omitempty"`
	// VirtualS and RunS are the virtual and wall time summed over all runs, in seconds.
	VirtualS float64 `json:"virtual_s"`
	RunS     float64 `json:"run_s"`
	// Source identifies the build that resumed the campaign, if it is not the header's.
	Source string `json:"source,omitempty"`
	// First is the index at which that build started. Of the runs before it, only the failures count.
	First uint64 `json:"first,omitempty"`
}

// Ways in which a campaign ends.
const (
	Done        = "done"
	Interrupted = "interrupted"
)

// line is a line of a file after its header: one of these.
type line struct {
	Failure *Failure `json:"failure,omitempty"`
	Totals  *Totals  `json:"totals,omitempty"`
	// Parts accompanies a failure, in the order of [Failure.Split]. Older files have none.
	Parts []textParts `json:"parts,omitempty"`
	// Plan accompanies some totals, and the last. It has the obligations of all runs so far. Older files have none.
	Plan *triage.Account `json:"plan,omitempty"`
	// NewBuild accompanies the first totals of another build. The plan and the assertions before it no longer count.
	NewBuild bool `json:"new_build,omitempty"`
	// Assertions are the outcomes of one run.
	Assertions assertion.Summary `json:"assertions,omitzero"`
}

// Log writes a results file.
type Log struct {
	file   io.WriteCloser
	w      *bufio.Writer
	header Header
	totals Totals
	// assertions covers the same runs as totals. It is a pointer so that Log stays comparable.
	assertions *assertion.Summary
	// account is what the runs have shown, and accounted the number of runs that it had when it was last written.
	account   *triage.Account
	accounted uint64
	err       error
	// replaced is the build whose passes [Resume] has dropped, or "".
	replaced string
	// afterFailures is the index after the last failure of the resumed file.
	afterFailures uint64
}

// Create creates a results file, and locks it until the log is closed. It fails if the file exists.
func Create(path string, h Header) (*Log, error) {
	f, err := createLocked(path)
	if err != nil {
		return nil, err
	}
	return startLog(f, h)
}

// startLog writes the header to an empty file.
func startLog(f *lockedFile, h Header) (*Log, error) {
	l := newLog(f, h)
	l.put(l.header)
	if err := l.Flush(); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return l, nil
}

// Resume opens a results file to continue its campaign, or creates it if it does not exist. It refuses a file with a
// different format, subject, strategy, first seed, shard, mutant or node count. Of another build's runs, only the
// failures still count. It locks the file until the log is closed, and fails if the file has another writer.
// It truncates the file after the last totals; any failure recorded after them will be found again.
func Resume(path string, h Header) (*Log, error) {
	f, err := openLocked(path, os.O_CREATE)
	if err != nil {
		return nil, err
	}
	if f.empty { // the file is new, or a kill came before the first line
		return startLog(f, h)
	}
	r, err := resumed(path, f.File, h)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	l := newLog(f, h)
	l.totals, l.assertions, l.account = r.totals, &r.assertions, &r.account
	l.totals.Ended, l.totals.Source = "", ""
	if r.header.Source != h.Source {
		l.totals.Source = h.Source
	}
	l.afterFailures = r.afterFailures
	if last := cmp.Or(r.totals.Source, r.header.Source); last != h.Source {
		l.dropPasses(last)
	}
	return l, nil
}

// resumed reads what is in a file and leaves it where there is to be gone on.
func resumed(path string, f *os.File, h Header) (*recorded, error) {
	r, err := read(path, f, func(*Failure) {})
	if err != nil {
		return nil, err
	}
	if err := r.header.same(path, h); err != nil {
		return nil, err
	}
	locateFollowUps(path, &r.account)
	if err := f.Truncate(r.sound); err != nil {
		return nil, err
	}
	_, err = f.Seek(r.sound, io.SeekStart)
	if err == nil && r.unterminated {
		_, err = f.WriteString("\n")
	}
	return r, err
}

// Discard returns a Log that keeps totals but writes nothing.
func Discard(h Header) *Log { return newLog(nowhere{}, h) }

type nowhere struct{}

func (nowhere) Write(p []byte) (int, error) { return len(p), nil }
func (nowhere) Close() error                { return nil }

// IsSaved reports whether a log writes to a file.
func IsSaved(l *Log) bool { return l.file != nowhere{} }

func newLog(f io.WriteCloser, h Header) *Log {
	h.Ends = true
	return &Log{assertions: &assertion.Summary{}, account: &triage.Account{}, file: f, w: bufio.NewWriter(f), header: h}
}

// same refuses to go on with a file that was begun otherwise.
func (h Header) same(path string, now Header) error {
	for _, part := range []struct{ what, was, is string }{
		{"the strategy", h.Strategy, now.Strategy},
		{"the scenario", h.Scenario, now.Scenario},
		{"the mutant", h.Mutant, now.Mutant},
		{"the shard", h.Shard, now.Shard},
		{"the first seed", fmt.Sprint(h.From), fmt.Sprint(now.From)},
		{"the number of nodes", fmt.Sprint(h.Nodes), fmt.Sprint(now.Nodes)},
		{"the fault selection", cmp.Or(h.Faults, "default"), cmp.Or(now.Faults, "default")},
		{"the subject", cmp.Or(h.Subject, subject.Shipped), cmp.Or(now.Subject, subject.Shipped)},
	} {
		if part.was != part.is {
			return fmt.Errorf("%s was started with %s %q, not %q; use the same flags or a new file",
				path, part.what, part.was, part.is)
		}
	}
	return nil
}

// Totals returns the cumulative counts.
func (l *Log) Totals() Totals { return l.totals }

// Assertions returns the cumulative outcomes of the assertions that programs reported.
func (l *Log) Assertions() assertion.Summary { return *l.assertions }

// Add counts a run. If the run failed, it also writes it with its replay and shrink commands.
func (l *Log) Add(p *Played, replay, shrink string) (*Failure, error) {
	var f *Failure
	if triage.Failed(&p.Result) {
		f = NewFailure(p, replay, shrink)
	}
	return f, l.Record(p, f)
}

// Record counts a run and writes its failure, which is nil for a run that passed.
func (l *Log) Record(p *Played, f *Failure) error {
	l.totals.add(p)
	if news := l.assertions.News(p.Result.Assertions); !news.IsZero() {
		l.assertions.Add(news)
		l.put(line{Assertions: news})
	}
	if f != nil {
		f.Source = l.totals.Source
		l.put(line{Failure: f, Parts: f.allParts()})
	}
	return l.err
}

// NewFailure describes a run that did not pass. The commands are for its main failure. Any others get the commands of
// their [scenarios.Result].
func NewFailure(p *Played, replay, shrink string) *Failure {
	f := DescribeFailure(p, func(c cmdline.Command) cmdline.Command { return c })
	f.Replay, f.Shrink = replay, shrink
	return f
}

// DescribeFailure is like [NewFailure]. complete adds the program and its flags to each command.
func DescribeFailure(p *Played, complete func(cmdline.Command) cmdline.Command) *Failure {
	r := &p.Result
	f := newFailure(p.Place, r, complete)
	if p.File.Scenario != nil {
		f.Scenario = string(script.Format(p.File.For(p.Subject, r.Seed)))
	}
	for i, other := range triage.Failures(r) {
		if i > 0 {
			f.Others = append(f.Others, *newFailure(p.Place, &other, complete))
		}
	}
	return f
}

func newFailure(place uint64, r *scenarios.Result, complete func(cmdline.Command) cmdline.Command) *Failure {
	s := triage.SymptomOf(r)
	f := &Failure{
		Place: place, Seed: r.Seed, Verdict: string(r.Verdict), Property: r.Property, Roles: []string{}, Line: r.Line(),
		Events: r.Events, parts: textParts{Detail: r.Detail}, Reads: s.Reads, Code: r.Code, Fields: r.Fields,
		Site: s.Site, Faults: s.Faults, Name: s.Scenario, Fingerprint: fmt.Sprintf("%016x", r.Fingerprint), Stack: r.Stack,
		Handler: s.Handler,
		After:   r.After, LostFiles: r.LostFiles, Losses: r.Losses, Situations: triage.Situations(r),
	}
	f.setCommands(complete(verdict.ReplayCommand(r)), complete(verdict.ShrinkCommand(r)))
	for _, role := range r.Roles {
		f.Roles = append(f.Roles, role.String())
	}
	return f
}

func (t *Totals) add(p *Played) {
	r := &p.Result
	t.Next = p.Place + 1
	t.Runs++
	switch r.Verdict {
	case scenarios.Violation:
		t.Violations++
	case scenarios.Inconclusive:
		t.Inconclusive++
	case scenarios.Error:
		t.Errors++
	}
	t.Events += r.Events
	t.VirtualS += r.Virtual.Seconds()
	t.RunS += r.Wall.Seconds()
}

// FlushEvery is the recommended interval for [Log.Flush], which bounds the work lost if the process is killed.
const FlushEvery = time.Second

// Flush writes the totals and flushes buffered output.
func (l *Log) Flush() error {
	next := line{Totals: &l.totals}
	// The plan is long, so it is written only when the runs have doubled, and at the end.
	if runs := l.account.Runs; runs > l.accounted && (runs >= 2*l.accounted || l.totals.Ended != "") {
		next.Plan, l.accounted = l.account, runs
	}
	l.put(next)
	if l.err == nil {
		l.err = l.w.Flush()
	}
	return l.err
}

// End records [Done] or [Interrupted] and closes the file.
func (l *Log) End(how string) error {
	l.totals.Ended = how
	return l.Close()
}

// Close flushes and closes the file.
func (l *Log) Close() error { return errors.Join(l.Flush(), l.file.Close()) }

func (l *Log) put(v any) {
	if l.err != nil {
		return
	}
	text, err := json.Marshal(v)
	if err == nil {
		_, err = l.w.Write(append(text, '\n'))
	}
	l.err = err
}

const (
	// mostLine bounds a line of a file, in bytes: whatever else is given for one does not fill the memory.
	mostLine = 4 << 20
	// mostSince is how many failures there may be between two totals, which are written with every failure.
	mostSince = 10_000
)

// readLine is ReadBytes for a line of bounded length.
func readLine(in *bufio.Reader) ([]byte, error) {
	var line []byte
	for {
		part, err := in.ReadSlice('\n')
		line = append(line, part...)
		switch {
		case len(line) > mostLine:
			return line, errTooLong
		case err != bufio.ErrBufferFull:
			return line, err
		}
	}
}

var errTooLong = fmt.Errorf("the line is longer than %d MiB", mostLine>>20)

// recorded is what a file holds.
type recorded struct {
	header     Header
	totals     Totals
	assertions assertion.Summary
	account    triage.Account
	// afterFailures is the index after the last failure.
	afterFailures uint64
	// sound is where the last line of totals ends.
	sound int64
	// unterminated is set if that line lacks its line end.
	unterminated bool
}

// beginning is how every file of results begins.
var beginning = []byte(`{"raftsim_fuzz":`)

func noResults(path string) error {
	return fmt.Errorf("%s: not a results file of raftsim fuzz", path)
}

// read reads a file of results up to its last totals, and hands each failure on: there may be more than memory has room for.
func read(path string, from io.Reader, each func(*Failure)) (*recorded, error) {
	r := &recorded{}
	in := bufio.NewReader(from)
	var at int64
	var since []Failure
	var assertions assertion.Summary
	for n := 1; ; n++ {
		text, err := readLine(in)
		at += int64(len(text))
		first, unterminated := r.header.Format == 0, err == io.EOF
		if first && err == errTooLong {
			return nil, noResults(path)
		}
		if err != nil && !unterminated {
			return nil, fmt.Errorf("%s:%d: %w", path, n, err)
		}
		text = bytes.TrimSpace(bytes.TrimPrefix(text, []byte("\ufeff")))
		if unterminated && !json.Valid(text) {
			if first && !bytes.HasPrefix(text, beginning[:min(len(beginning), len(text))]) {
				return nil, noResults(path)
			}
			break // the file has ended, or its writer was killed within a record
		}
		if len(text) == 0 {
			continue
		}
		if first {
			if err := json.Unmarshal(text, &r.header); err != nil || r.header.Format == 0 {
				return nil, noResults(path)
			}
			if r.header.Format != Format {
				return nil, fmt.Errorf("%s has format %d, but this raftsim reads format %d; use the version that wrote it (%s)",
					path, r.header.Format, Format, r.header.Source)
			}
			continue
		}
		var l line
		switch err := json.Unmarshal(text, &l); {
		case err != nil:
			return nil, fmt.Errorf("%s:%d: corrupt line: %w", path, n, err)
		case l.Failure != nil:
			l.Failure.Path, l.Failure.Mutant, l.Failure.Arch = path, r.header.Mutant, r.header.Arch
			l.Failure.restoreParts(l.Parts)
			if f := l.Failure; f.Code == "" {
				f.Code, f.Fields = SymptomOf(f).Recognize()
			}
			l.Failure.Source = cmp.Or(l.Failure.Source, r.header.Source)
			if since = append(since, *l.Failure); len(since) > mostSince {
				return nil, fmt.Errorf("%s:%d: corrupt file: %d failures without totals", path, n, len(since))
			}
		case !l.Assertions.IsZero():
			assertions.Add(l.Assertions)
		case l.Totals != nil:
			r.assertions.Add(assertions)
			assertions = assertion.Summary{}
			for i := range since {
				r.afterFailures = max(r.afterFailures, since[i].Place+1)
				each(&since[i])
			}
			if l.NewBuild {
				r.account, r.assertions = triage.Account{}, assertion.Summary{}
			}
			r.totals, r.sound, since = *l.Totals, at, since[:0]
			r.unterminated = unterminated
			if l.Plan != nil {
				r.account = *l.Plan
			}
		default:
			return nil, fmt.Errorf("%s:%d: corrupt line: neither a failure nor totals", path, n)
		}
	}
	if r.sound == 0 {
		return nil, fmt.Errorf("%s: truncated before the first totals; delete it and start again", path)
	}
	return r, nil
}

// ReadFailures calls each for every failure in a results file, and returns the file's header.
func ReadFailures(path string, each func(*Failure)) (Header, error) {
	r, err := readFile(path, each)
	if err != nil {
		return Header{}, err
	}
	return r.header, nil
}

func readFile(path string, each func(*Failure)) (*recorded, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	r, err := read(path, f, each)
	return r, errors.Join(err, f.Close())
}
