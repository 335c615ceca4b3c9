package render

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/option"
	"raftsim/internal/util/abandon"
	"raftsim/scenarios"
)

// ReportFlag is --report and --open of `raftsim replay`.
type ReportFlag struct {
	file option.Optional[string]
	open bool
}

// Add declares the flags.
func (f *ReportFlag) Add(cmd *cobra.Command) {
	option.AddFile(cmd, &f.file, "report", "write an HTML report of the run to this file")
	cmd.Flags().BoolVar(&f.open, "open", false, "open the report in a browser")
}

// Wanted says whether a page is.
func (f *ReportFlag) Wanted() bool { return f.file.Given || f.open }

// Write writes the page, if one is wanted, and opens it.
func (f *ReportFlag) Write(s console.Streams, again *scenarios.Replay, r *scenarios.Result, m *mutant.Flag) error {
	if !f.Wanted() {
		return nil
	}
	path := f.file.Value
	if !f.file.Given {
		var err error
		if path, err = s.TempReport(reportName(r)); err != nil {
			return err
		}
	}
	done := s.Busy("writing the report")
	err := userfile.Write(path, func(w io.Writer) error { return writeReport(s, w, again, r, m) })
	done()
	if err != nil {
		return err
	}
	s.Sayf("  report: %s\n", path)
	if f.open {
		if err := s.Browse(path); err != nil {
			s.Sayf("  cannot start a browser (%v); open the file manually\n", err)
		}
	}
	return nil
}

// reportName is the name of the file that a run's page is written to where none is given.
func reportName(r *scenarios.Result) string {
	seed := fmt.Sprintf("-%d", r.Seed) // which the names of drawn worlds end in
	name := strings.TrimSuffix(safeName(r.Scenario), seed) + seed
	if len(r.After) > 0 {
		name += fmt.Sprintf("-failure%d", len(r.After)+1)
	}
	return name + ".html"
}

// ReportsFlag is --reports, which run and fuzz take.
type ReportsFlag struct {
	folder option.Optional[string]
	// written counts the pages by what failed.
	written map[string]int
	files   userfile.Names
	// cmd is the command whose other outputs a report must not replace, or nil.
	cmd *cobra.Command
}

// Add declares the flag.
func (f *ReportsFlag) Add(cmd *cobra.Command) {
	option.AddFile(cmd, &f.folder, "reports",
		fmt.Sprintf("write HTML reports to this directory, up to %d per kind of failure", tellMost))
	f.folder.Kind, f.cmd = "dir", cmd
}

// Wanted reports whether the flag is given.
func (f *ReportsFlag) Wanted() bool { return f.folder.Given }

// write writes the page of a run that failed, unless there are enough of its kind, and says where.
func (f *ReportsFlag) write(ctx context.Context, s console.Streams, file scenarios.File, r *scenarios.Result,
	kind string, o scenarios.Options, m *mutant.Flag) error {
	if r.Verdict == scenarios.Error || r.Fatal || f.written[kind] == tellMost {
		return nil
	}
	if f.written == nil {
		f.written = map[string]int{}
		if f.cmd != nil {
			for _, out := range option.OutputFlags(f.cmd) {
				f.files.Taken = append(f.files.Taken, out.Path)
			}
		}
		if err := os.MkdirAll(f.folder.Value, 0o777); err != nil {
			return err
		}
	}
	f.written[kind]++
	path := f.files.Claim(filepath.Join(f.folder.Value, reportName(r)), userfile.HTML)
	var page bytes.Buffer
	err, finished := abandon.Call(ctx, func() error {
		again := file.Again(r, o)
		mutant.Compare(again, file, r.Seed)
		return writeReport(s, &page, again, r, m)
	})
	if !finished {
		s.Sayf("  no time was left for %s; raftsim replay --report writes it\n", path)
		return nil
	}
	if err != nil {
		return err
	}
	replaces := userfile.Exists(path)
	if err := os.WriteFile(path, page.Bytes(), 0o666); err != nil {
		return err
	}
	if replaces { // it may be from another scenario of the same name
		s.Sayf("  replaced the earlier %s\n", path)
	}
	s.Sayf("  report: %s\n", path)
	return nil
}

// safeName makes part of a file's name of any text.
func safeName(text string) string {
	return strings.Map(func(c rune) rune {
		if c == '-' || c == '.' || unicode.IsLetter(c) || unicode.IsDigit(c) {
			return c
		}
		return '-'
	}, text)
}

// writeReport writes the page of a run, with the commands that investigate it further.
func writeReport(s console.Streams, w io.Writer, again *scenarios.Replay, r *scenarios.Result, m *mutant.Flag) error {
	again.SourceDirs = s.SourceDirs()
	next := []scenarios.ReportCommand{
		{Does: "replay this run", Line: s.ForOthers(m.Replay(r))},
		{Does: "step through its events", Line: s.ForOthers(m.Replay(r).With("--step"))},
	}
	if shrink := s.ForOthers(m.Shrink(r)); shrink != "" {
		next = append(next, scenarios.ReportCommand{Does: "shrink it to a minimal scenario", Line: shrink})
	}
	return again.WriteReport(w, next...)
}

// DrawHistory writes the picture of what a check could not explain, if one is wanted, and otherwise says how to get it.
func DrawHistory(s console.Streams, path string, out *checker.Outcome) error {
	drawable := out != nil && out.Verdict != checker.VerdictLinearizable
	switch {
	case path != "" && out == nil:
		s.Sayf("no picture was written: the clients' history was not checked\n")
	case path == "" && drawable:
		s.Sayf("  --picture FILE draws the history\n")
	case path != "" && !drawable:
		s.Sayf("no picture was written: the history is linearizable\n")
	case path != "":
		return userfile.Write(path, out.WritePicture)
	}
	return nil
}
