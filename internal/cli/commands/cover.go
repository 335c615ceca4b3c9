package commands

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/render"
	"raftsim/internal/explain/where"
	"raftsim/internal/linux/source"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// withCover gives a command that runs scenarios the flag --cover, if its subject can be a native program.
func withCover(cmd *cobra.Command, s console.Streams) *cobra.Command {
	if !s.MayBeNative() {
		return cmd
	}
	var file option.Optional[string]
	option.AddFile(cmd, &file, "cover", "write the source lines that native nodes ran to this file, as LCOV")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !file.Given {
			return run(cmd, args)
		}
		if where.Unavailable(&scenarios.Options{Subject: s.Subject}) != nil {
			return errors.New("--cover: only native programs (--server, --compose or --node) have line coverage; " +
				"for Go code in this program, use go test -coverpkg")
		}
		if _, err := os.Stat(filepath.Dir(file.Value)); err != nil {
			return fmt.Errorf("--cover: %w", err)
		}
		changed := func(name string) bool { return cmd.Flag(name) != nil && cmd.Flag(name).Changed }
		out := s.ForReport(changed("json"))
		profile := &source.Profile{Build: source.BuildName(s.Subject.String())}
		if changed("resume") {
			if err := resumeCoverage(out, profile, file.Value, cmd.Flag("resume")); err != nil {
				return err
			}
		}
		// The command's options already refer to the subject.
		coverage := source.Coverage{Library: true}
		boot := s.Subject.Boot
		s.Subject.Boot = where.Observed(s.Subject, coverage.Observe).Boot
		outcome := run(cmd, args)
		s.Subject.Boot = boot
		return finishCoverage(out, &coverage, profile, file.Value, outcome)
	}
	return cmd
}

// finishCoverage writes and summarizes the coverage. A failure to do so does not hide the outcome of failed runs.
func finishCoverage(s console.Streams, c *source.Coverage, profile *source.Profile, file string, outcome error) error {
	collected, err := c.Profile(&source.Finder{Dirs: append(s.SourceDirs(), ".")})
	switch {
	case collected != nil:
		profile.Merge(collected)
		err = writeCoverage(s, profile, file)
		printCoverageLimits(s, collected)
	case err != nil:
		err = fmt.Errorf("no source lines, because %w", err)
	case len(profile.Files) > 0: // a resumed campaign had no runs left
		err = writeCoverage(s, profile, file)
	case outcome == nil:
		err = errors.New("no run started a program")
	}
	if err == nil {
		return outcome
	}
	if outcome == nil {
		return fmt.Errorf("--cover: %w", err)
	}
	s.Sayf("--cover: %v\n", err)
	return outcome
}

// resumeCoverage adds the coverage of a resumed campaign's earlier runs, or says that it is missing.
func resumeCoverage(s console.Streams, profile *source.Profile, file string, results *pflag.Flag) error {
	if _, err := os.Stat(results.Value.(*option.Optional[string]).Value); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	earlier, err := readCoverage(file)
	switch {
	case errors.Is(err, fs.ErrNotExist) || err == nil && earlier.Build != profile.Build:
		s.Sayf("%s will lack the earlier runs, because it has no coverage of this build\n", file)
	case err != nil:
		return fmt.Errorf("--cover: %w", err)
	default:
		profile.Merge(earlier)
	}
	return nil
}

func readCoverage(name string) (*source.Profile, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	profile, err := source.ReadLCOV(name, file)
	return profile, errors.Join(err, file.Close())
}

// mergeCoverage returns the union of coverage files, or nil without --cover.
func mergeCoverage(files []string, output option.Optional[string]) (all *source.Profile, err error) {
	switch {
	case !output.Given && len(files) > 0:
		return nil, errors.New("coverage files need --cover, which names the file to merge them into")
	case !output.Given:
		return nil, nil
	case len(files) == 0:
		return nil, errors.New("--cover: no argument is a coverage file; run each shard with --cover, and name those")
	}
	for _, name := range files {
		one, err := readCoverage(name)
		if err != nil {
			return nil, err
		}
		if all == nil {
			all = &source.Profile{Build: one.Build}
		}
		if one.Build != all.Build {
			return nil, fmt.Errorf("%s and %s cover different builds; merge them separately", files[0], name)
		}
		all.Merge(one)
	}
	return all, nil
}

// keepCoverage adds the coverage in merge's output file to the union, because in `merge --cover *.info` that file is a
// shard's. Another build's coverage cannot be added. It is replaced only if no argument follows the flag, since a
// pattern cannot have put the name there.
func keepCoverage(s console.Streams, union *source.Profile, file string, argumentsFollow bool) error {
	if isDescriptor(file) || userfile.KindOf(file) != userfile.Coverage {
		return nil
	}
	earlier, err := readCoverage(file)
	foreign := err != nil || earlier.Build != union.Build
	if foreign && argumentsFollow {
		return fmt.Errorf("--cover %s would overwrite the coverage of another build; "+
			"name another file after --cover, or put the flag last to replace this one", file)
	}
	if foreign {
		s.Sayf("replacing %s, which covers another build\n", file)
		return nil
	}
	ran, all := union.Count()
	union.Merge(earlier)
	if ranNow, allNow := union.Count(); ranNow != ran || allNow != all {
		s.Sayf("kept the coverage that %s already had; delete the file first to start again\n", file)
	}
	return nil
}

// writeCoverage writes a profile, and prints its summary.
func writeCoverage(s console.Streams, p *source.Profile, file string) error {
	if err := userfile.Write(file, p.WriteLCOV); err != nil {
		return err
	}
	ran, all := p.Count()
	s.Printf("lines: %d of %d ran (%d%%); wrote %s\n", ran, all, 100*ran/max(all, 1), file)
	uncovered, others := uncoveredFunctions(p)
	shown := uncovered[:min(len(uncovered), maxUncovered)]
	if len(shown) > 0 {
		s.Printf("never ran, although their names suggest Raft's messages or files:\n")
	}
	var places []string
	for _, f := range shown {
		places = append(places, f.place)
	}
	for _, f := range shown {
		s.Printf("  %s  %s\n", render.ToTheLeft(places)(f.place), f.name)
	}
	if more := len(uncovered) - len(shown); more > 0 {
		s.Printf("  and %d more\n", more)
	}
	if others > 0 {
		s.Printf("%s with other names never ran\n", phrase.Count(others, "function"))
	}
	return nil
}

// printCoverageLimits says which code the figure leaves out, and which files other tools will not find.
func printCoverageLimits(s console.Streams, p *source.Profile) {
	names := slices.Sorted(maps.Keys(p.Files))
	if slices.ContainsFunc(names, func(name string) bool { return path.Ext(name) != ".go" }) {
		s.Printf("only the executable's lines are counted; link your own shared libraries statically to include them\n")
	}
	if missing := slices.DeleteFunc(names, userfile.IsRegular); len(missing) > 0 {
		s.Printf("warning: genhtml needs the source, but %d of %s cannot be found, such as %s; "+
			"collect coverage in a directory that holds the source\n",
			len(missing), phrase.Count(len(p.Files), "file"), missing[0])
	}
}

// uncoveredFunction is a function that never ran. percent is the share of its file's lines that did.
type uncoveredFunction struct {
	place, name string
	percent     int
}

// uncoveredFunctions returns those whose names fit Raft, and counts the others. The files that ran most come first,
// because a file that hardly ran usually holds a feature that the runs do not use.
func uncoveredFunctions(p *source.Profile) (found []uncoveredFunction, others uint64) {
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		file := p.Files[name]
		ran, all := file.Count()
		for _, f := range file.SortedFunctions() {
			switch {
			case file.Functions[f]:
			case assess.SuggestsRaft(f.Name):
				place := fmt.Sprintf("%s:%d", path.Base(name), f.Line)
				found = append(found, uncoveredFunction{place, f.Name, 100 * ran / max(all, 1)})
			default:
				others++
			}
		}
	}
	slices.SortStableFunc(found, func(a, b uncoveredFunction) int { return cmp.Compare(b.percent, a.percent) })
	return found, others
}

// maxUncovered is the number of functions that the summary names.
const maxUncovered = 12
