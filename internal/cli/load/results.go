package load

import (
	"fmt"
	"regexp"
	"strconv"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/util/cmdline"
)

// savedName matches the name of a run in a results file: the file and the run's index, "night.jsonl:172".
var savedName = regexp.MustCompile(`^(.+):(\d+)$`)

// loadSaved loads a failure from a results file. It reports false if name does not have that form. A resumed campaign
// can repeat an index. The last run counts, and of its failures the first, unless failure names another.
func loadSaved(s console.Streams, name, failure string) (retest.Record, bool, error) {
	m := savedName.FindStringSubmatch(name)
	if m == nil || userfile.IsRegular(name) || !userfile.IsRegular(m[1]) {
		return retest.Record{}, false, nil
	}
	var saved fuzz.Failure
	named := false
	header, err := fuzz.ReadFailures(m[1], func(f *fuzz.Failure) {
		if strconv.FormatUint(f.Place, 10) != m[2] {
			return
		}
		if !named {
			saved = *f
		}
		for _, one := range f.Split() {
			if run := retest.RunOfFailure(&one); failure != "" && run.Name() == failure {
				saved, named = one, true
			}
		}
	})
	if err == nil && saved.Verdict == "" {
		err = fmt.Errorf("%s has no failure with index %s; raftsim merge %s lists its failures", m[1], m[2],
			cmdline.Quote(m[1]))
	}
	if err != nil {
		return retest.Record{}, true, err
	}
	if _, err := s.Subject.Plays(header.Subject); err != nil {
		fuzz.SetScenario(&saved, name)
		return retest.Record{}, true, fmt.Errorf("cannot run %s: %w; try %s", name, err, saved.Replay)
	}
	record, err := Saved(s, nil).OfResults(m[1], saved)
	return record, true, err
}
