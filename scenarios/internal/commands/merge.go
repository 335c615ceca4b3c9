package commands

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/scenarios/fuzz"
)

// mergeFlags are those of `raftsim merge`.
type mergeFlags struct {
	out   Optional[string]
	junit Optional[string]
}

func mergeCommand(s Streams) *cobra.Command {
	var f mergeFlags
	cmd := &cobra.Command{
		Use:   "merge FILE…",
		Short: "Make one report of several hunts",
		Long: `Make one report of the files that raftsim fuzz has written with --out or --resume, on this
machine or others.

Failures are grouped by the property that broke and the roles of the nodes concerned, each with
the commands that replay and shrink it. A folder stands for the .jsonl files in it.

--out writes the same as a file for programs, a JSON object a line for each kind of failure.

Parts that are missing, or were not played to their end, are named. If nothing failed, the exit
code is then 5. Otherwise it is that of a raftsim fuzz that had played everything.`,
		Example: `  raftsim merge part-*.jsonl
  raftsim merge results/ --out findings.jsonl --junit report.xml`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("merge takes files of results, and was given none")
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error { return merge(s, args, &f) },
	}
	AddFile(cmd, &f.out, "out", "write what was found to this file, a JSON object a line")
	AddFile(cmd, &f.junit, "junit", "write a summary in JUnit's format to this file")
	return cmd
}

func merge(s Streams, args []string, f *mergeFlags) error {
	paths, err := resultFiles(args)
	if err != nil {
		return err
	}
	reading := s.Busy("reading " + Count(uint64(len(paths)), "file"))
	r, err := fuzz.Merge(paths)
	reading()
	if err != nil {
		return err
	}
	if _, err := s.Subject.Plays(r.Subject); err != nil {
		return fmt.Errorf("%s cannot be merged here: %w", paths[0], err)
	}
	tellGroups(s, r)
	t := &r.Totals
	s.Sayf("%s: %s, %s\n", Count(uint64(r.Files), "file"), Count(t.Runs, "world"), totals(s, t))
	for _, parts := range r.Missing {
		s.Sayf("not all of it is here; missing: shard %s\n", parts)
	}
	for i, part := range r.Unfinished {
		if i == mostUnfinished {
			s.Sayf("and %d more were not played to their end\n", len(r.Unfinished)-i)
			break
		}
		s.Sayf("not played to its end: %s; raftsim fuzz --resume goes on\n", part)
	}
	if len(r.Sources) > 1 {
		s.Sayf("they are of different programs, and a seed may mean another run with each: %s\n", strings.Join(r.Sources, ", "))
	}
	if f.out.Given {
		err = writeFile(f.out.Value, func(w io.Writer) error { return writeFindings(w, r) })
	}
	if f.junit.Given && err == nil {
		err = writeJUnit(f.junit.Value, s, "fuzz", r)
	}
	if err != nil {
		return err
	}
	return End(codeForHunt(t, len(r.Missing)+len(r.Unfinished) > 0))
}

// mostUnfinished is how many parts are named that were not played to their end.
const mostUnfinished = 5

// resultFiles are the files named, and those of folders, which end in .jsonl.
func resultFiles(args []string) (paths []string, err error) {
	for _, arg := range args {
		info, err := os.Stat(arg)
		if err != nil || !info.IsDir() {
			paths = append(paths, arg) // what is wrong with it the reading tells
			continue
		}
		entries, err := os.ReadDir(arg)
		if err != nil {
			return nil, err
		}
		before := len(paths)
		for _, e := range entries {
			if !e.IsDir() && filepath.Ext(e.Name()) == ".jsonl" {
				paths = append(paths, filepath.Join(arg, e.Name()))
			}
		}
		if len(paths) == before {
			return nil, fmt.Errorf("%s is a folder, and no file in it ends in .jsonl", arg)
		}
	}
	return paths, nil
}

// finding is a kind of failure as merge --out writes it.
type finding struct {
	Verdict  string   `json:"verdict"`
	Property string   `json:"property"`
	Roles    []string `json:"roles"`
	// Count is how many worlds failed so, Fastest those with the fewest events.
	Count   uint64         `json:"count"`
	Fastest []fuzz.Failure `json:"fastest"`
}

func writeFindings(w io.Writer, r *fuzz.Report) error {
	to := json.NewEncoder(w)
	to.SetEscapeHTML(false)
	for i := range r.Groups {
		g := &r.Groups[i]
		if err := to.Encode(finding{g.Verdict, g.Property, append([]string{}, g.Roles...), g.Count, g.Failures}); err != nil {
			return err
		}
	}
	return nil
}
