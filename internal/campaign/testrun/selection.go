package testrun

import (
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"raftsim/internal/model/script"
	"raftsim/internal/util/spelling"
)

// seedPrefix starts the name of the subtest that reports one run.
const seedPrefix = "seed="

// ParseSeedFlags reads the values of -raftsim.seed and -raftsim.seeds. It returns nil if neither is set, and an empty
// set for "all". Like --seeds, the latter refuses a bare number, which could mean a count or a seed.
func ParseSeedFlags(one, many string) (script.Seeds, error) {
	switch {
	case one != "" && many != "":
		return nil, errors.New("-raftsim.seed cannot be combined with -raftsim.seeds")
	case one != "":
		seeds, err := script.ParseSeeds(one)
		if err != nil || seeds.Len() != 1 {
			return nil, fmt.Errorf("-raftsim.seed %s: write one seed, such as 173, or use -raftsim.seeds", one)
		}
		return seeds, nil
	case many == "":
		return nil, nil
	case many == "all":
		return script.Seeds{}, nil
	case script.IsSeedCount(many):
		return nil, fmt.Errorf("-raftsim.seeds %s: write 1..%[1]s for that many seeds, or -raftsim.seed %[1]s for that "+
			"seed only", many)
	}
	seeds, err := script.ParseSeeds(many)
	if err != nil {
		return nil, fmt.Errorf("-raftsim.seeds %s: %w", many, err)
	}
	return seeds, nil
}

// A pattern is one alternative of -run. It has a regular expression for each level of a test's name.
type pattern []string

// runPatterns returns the alternatives of this process's -run flag.
func runPatterns() []pattern { return parsePatterns(flag.Lookup("test.run").Value.String()) }

// parsePatterns splits a value of -run as package testing does, at the slashes and bars outside any brackets.
func parsePatterns(text string) (all []pattern) {
	var current pattern
	start, brackets, parens, escaped := 0, 0, 0, false
	for i, c := range text {
		switch {
		case escaped || c == '\\':
			escaped = !escaped
		case c == '[':
			brackets++
		case c == ']':
			brackets = max(brackets-1, 0)
		case brackets > 0:
		case c == '(':
			parens++
		case c == ')':
			parens--
		case parens == 0 && c == '/':
			current, start = append(current, text[start:i]), i+1
		case parens == 0 && c == '|':
			all, current, start = append(all, append(current, text[start:i])), nil, i+1
		}
	}
	return append(all, append(current, text[start:]))
}

// below reports whether the pattern admits a test, and returns the levels that apply to its subtests.
func (p pattern) below(test string) (rest pattern, admits bool) {
	for level := range strings.SplitSeq(test, "/") {
		if len(p) == 0 {
			break
		}
		if ok, err := regexp.MatchString(strings.ReplaceAll(p[0], " ", "_"), level); err != nil || !ok {
			return nil, false
		}
		p = p[1:]
	}
	if !slices.ContainsFunc(p, func(level string) bool { return level != "" && level != "." && level != ".*" }) {
		return nil, true
	}
	return p, true
}

// literal returns the name that the pattern spells, without the anchors and escapes that editors add.
func (p pattern) literal() string {
	return strings.NewReplacer("^", "", "$", "", `\Q`, "", `\E`, "", `\`, "").Replace(strings.Join(p, "/"))
}

// seeds returns the seeds that a pattern such as seed=7 or seed=(7|9) names, or nil if it has another form.
func (p pattern) seeds() (script.Seeds, error) {
	text := strings.NewReplacer("(", "", ")", "", "|", ",").Replace(p.literal())
	if !strings.HasPrefix(text, seedPrefix) {
		return nil, nil
	}
	seeds, err := script.ParseSeeds(notOfASeed.ReplaceAllString(text, ""))
	if err != nil {
		return nil, fmt.Errorf("-run %s: %w; name a seed, as in seed=7", strings.Join(p, "/"), err)
	}
	return seeds, nil
}

// notOfASeed also matches the suffix that package testing gives to a repeated name.
var notOfASeed = regexp.MustCompile(seedPrefix + `|#\d+|/$`)

// selectedSeeds returns the seeds that patterns name below a test. whole reports whether one of them also selects the
// test without naming a seed.
func selectedSeeds(patterns []pattern, test string) (named script.Seeds, whole bool, err error) {
	for _, p := range patterns {
		if rest, admits := p.below(test); admits {
			seeds, err := rest.seeds()
			if err != nil {
				return nil, false, err
			}
			named, whole = append(named, seeds...), whole || seeds == nil
		}
	}
	return named, whole, nil
}

// overlap reports whether two sets have a seed in common.
func overlap(a, b script.Seeds) bool {
	for _, x := range a {
		for _, y := range b {
			if x.First <= y.Last && y.First <= x.Last {
				return true
			}
		}
	}
	return false
}

// made maps a test to the names of the subtests that all its runners have made, including those that -run excludes.
var made sync.Map

// Subtest runs a subtest, and records its name for [Runner.CheckSelection].
func (r *Runner) Subtest(t *testing.T, name string, run func(*testing.T)) {
	names, _ := made.LoadOrStore(t, new([]string))
	list := names.(*[]string)
	*list = append(*list, strings.ReplaceAll(name, " ", "_"))
	t.Run(name, run)
}

// CheckSelection fails a test if -run names it together with a subtest that it lacks. Unless the runner has made all
// its subtests, that name may be one of the user's own, so only a near miss counts.
func (r *Runner) CheckSelection(t *testing.T, madeAll bool) {
	t.Cleanup(func() { // another runner may still add subtests
		if names, ok := made.LoadAndDelete(t); ok {
			checkSelection(t, *names.(*[]string), madeAll)
		}
	})
}

func checkSelection(t *testing.T, names []string, madeAll bool) {
	var patterns []pattern
	for _, p := range runPatterns() {
		patterns = append(patterns, p.alternatives(t.Name())...)
	}
	for _, p := range patterns {
		switch missing, nearest := p.missing(t.Name(), names); {
		case missing == "":
		case nearest != "":
			t.Errorf("-run: there is no subtest %s; did you mean %s/%s?", missing, t.Name(), nearest)
		case madeAll:
			t.Errorf("-run: there is no subtest %s; -run %s -short -v lists them", missing, t.Name())
		}
	}
}

// choice matches a group of alternatives without inner groups or character classes, and any repetition after it.
var choice = regexp.MustCompile(`\((?:\?:)?([^()[?]*\|[^()[]*)\)([*+?{]?)`)

// alternatives returns a copy of the pattern for each alternative of each group such as (a|b) below a test, so that one
// name cannot hide another that selects nothing. Without such a group, it returns the pattern itself.
func (p pattern) alternatives(test string) (all []pattern) {
	for i := strings.Count(test, "/") + 1; i < len(p); i++ {
		for _, at := range choice.FindAllStringSubmatchIndex(p[i], -1) {
			before, names, after := p[i][:at[0]], p[i][at[2]:at[3]], p[i][at[1]:]
			if at[4] < at[5] || strings.HasSuffix(before, `\`) || strings.Contains(names+"|", `\|`) {
				continue // the group is repeated or escaped
			}
			for name := range strings.SplitSeq(names, "|") {
				one := slices.Clone(p)
				one[i] = before + name + after
				all = append(all, one)
			}
		}
	}
	if all == nil {
		return []pattern{p}
	}
	return all
}

// missing returns the name that a pattern has below a test if it selects none of the subtests, and the most similar of
// those. A pattern that does not spell out the test's name may be meant for another test.
func (p pattern) missing(test string, subtests []string) (name, nearest string) {
	rest, admits := p.below(test)
	if !admits || len(rest) == 0 || "Test"+strings.TrimPrefix(p[:len(p)-len(rest)].literal(), "Test") != test {
		return "", ""
	}
	for _, subtest := range subtests {
		if tail, admits := rest.below(subtest); admits {
			if seeds, err := tail.seeds(); len(tail) == 0 || seeds != nil || err != nil {
				return "", ""
			}
		}
	}
	name = rest.literal()
	bare, _, _ := strings.Cut(name, "/"+seedPrefix)
	bare = strings.TrimSuffix(strings.TrimSuffix(bare, ".yaml"), ".yml")
	if slices.Contains(subtests, bare) {
		return name, regexp.QuoteMeta(bare)
	}
	const typo = 2 // a name that is much longer or shorter is another name
	unlike := func(s string) bool { return max(len(s)-len(bare), len(bare)-len(s)) > typo }
	return name, spelling.Nearest(bare, slices.DeleteFunc(slices.Clone(subtests), unlike))
}
