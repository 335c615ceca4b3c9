package commands

import (
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/failure"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// The terms come from their declarations and from real results, so a new stage, outcome or label needs an entry in
// the reference, such as a row of reference.Labels.
func TestDocsFindsEveryTermOfAResult(t *testing.T) {
	inFolder(t, nil)
	terms := []string{string(retest.Gone), string(retest.StillFails)}
	for _, kind := range failure.Kinds() {
		terms = append(terms, kind.Check, kind.Code, kind.Check+"/"+kind.Code)
	}
	for _, caveat := range failure.Caveats() {
		terms = append(terms, caveat.Name)
	}
	for _, state := range script.States() {
		terms = append(terms, state.Name)
	}
	for _, fault := range subject.AllFaults() {
		terms = append(terms, string(fault))
	}
	terms = slices.Concat(terms, fuzz.Strategies(), interruption.Faults())
	some := []string{""}
	for _, section := range (&narrative.Context{Faults: some, Lost: some, Advice: some, Repeats: some}).Sections() {
		terms = append(terms, section.Title)
	}

	got := mysim(t, correctSubject(), "run", "--seed", "1", "--skip-faults", "crash,pause,clock,partition", "--json")
	runs := records(t, got.out)
	assessment := runs[len(runs)-1].Assessment
	require.NotEmpty(t, assessment.NotTested)
	for _, l := range assessment.Lines {
		terms = append(terms, l.Name, l.Title, l.Outcome)
	}
	for _, omission := range assessment.NotTested {
		terms = append(terms, omission.What...)
	}
	text := got.err + mysim(t, unrestartableSubject(), "run", "--seed", "1", "--details").out +
		mysim(t, correctSubject(), "run", "--seed", "1").out +
		mysim(t, unrestartableSubject(), "replay", "cases/leader-failure", "--seed", "1").out
	for _, label := range regexp.MustCompile(`(?m)^([A-Za-z][A-Za-z -]*):`).FindAllStringSubmatch(text, -1) {
		terms = append(terms, label[1])
	}
	require.Subset(t, terms, []string{"next", "FAIL", "what led to it", "generated runs"})

	d, all := newDictionary(), Topics()
	for _, term := range slices.Compact(slices.Sorted(slices.Values(terms))) {
		if term != "" {
			_, err := lookUp(d, all, term)
			assert.NoError(t, err)
		}
	}
}

func TestDocsFindsFlagsPluralsAndMentions(t *testing.T) {
	for word, want := range map[string]string{
		"--failed": "retest", "--known": "fuzz", "situations": "that arose", "busiest": "progress line",
		"thread stalls": "mutex", "durability": "incomplete", "probe": "once the faults", "Figure": "own-term-commits",
		"isolate-leader": "cut off", "leader-sends-configuration-to-follower.2": "is interrupted at",
		"lying-sync": "saves nothing", "premise": "definition", "resembles": "known bug",
	} {
		got := raftsim(t, "docs", "--", word)
		assert.Contains(t, got.out, want, got.err)
	}
	require.Contains(t, raftsim(t, "docs", "leader-crashd").err, "did you mean")
	require.Contains(t, raftsim(t, "docs", "leader-apend-only").err, "did you mean raftsim docs leader-append-only?")
	require.Equal(t, console.ExitUsage, raftsim(t, "docs", "--", "--no-such-flag").code)
}
