package formats

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/util/tier"
)

func TestVersionsAreChecked(t *testing.T) {
	write := func(version, value int) string {
		return op(0, "write", fmt.Sprintf("[7 [nil %d]]", value), fmt.Sprintf("[7 [%d %d]]", version, value))
	}
	read := func(result string) string { return op(1, "read", "[7 [nil nil]]", "[7 "+result+"]") }
	ended := func(process int, kind, f, value string) string {
		return strings.Replace(op(process, f, "[7 [nil "+value+"]]", "[7 [nil "+value+"]]"), ":ok", ":"+kind, 1)
	}
	const passes = `^linearizable`
	lost, swap := ended(2, "info", "write", "3"), ended(3, "info", "cas", "[4 3]")
	for name, c := range map[string]struct{ text, want string }{
		"current read": {write(1, 3) + write(2, 4) + write(3, 3) + read("[3 3]"), `^linearizable$`},
		"stale read of an equal value": {
			write(1, 3) + write(2, 4) + write(3, 3) + read("[1 3]"),
			`^key "7": client 1 read \[1 3\] \(line 8\), expected \[3 3\]$`,
		},
		"stale read of version 0": {write(1, 3) + read("[0 nil]"), `read nil \(line 4\), expected 3`},
		"read without a version":  {write(1, 3) + read("[nil 3]"), `^linearizable \| 1 operation completed without a`},
		"write without a version": {ended(2, "ok", "write", "3") + read("[1 3]"), passes},
		"repeated version": {
			read("[0 nil]") + write(1, 3) + write(1, 3),
			`^key "7": client 0's write of 3 returned version 1 \(line 6\), and so did the write on line 4`,
		},
		"skipped version": {
			write(1, 3) + read("[1 3]") + write(3, 4), `returned version 3 \(line 6\), but the register held \[1 3\]$`,
		},
		"huge version":           {write(1, 3) + read("[4000000000000 3]"), `read \[4000000000000 3\]`},
		"timed-out write":        {write(1, 3) + lost + read("[1 3]") + read("[2 3]") + write(3, 4), passes},
		"read that goes back":    {write(1, 3) + lost + read("[2 3]") + read("[1 3]"), `read \[1 3\] \(line 8\)`},
		"write applied twice":    {write(1, 3) + lost + read("[3 3]"), `read \[3 3\] \(line 6\), expected for example`},
		"write invoked too late": {write(1, 3) + read("[2 3]") + lost, `read \[2 3\] \(line 4\)`},
		"failed write":           {write(1, 3) + ended(2, "fail", "write", "3") + read("[2 3]"), `read \[2 3\]`},
		"cas that can apply":     {write(1, 3) + swap + ended(2, "info", "write", "4") + read("[3 3]"), passes},
		"cas that cannot apply":  {write(1, 3) + swap + lost + read("[3 3]"), `read \[3 3\]`},
		"another key":            {write(1, 3) + strings.ReplaceAll(write(1, 4)+read("[1 4]"), "[7", "[8"), passes},
	} {
		require.Regexp(t, c.want, summary(c.text), name)
	}
	excerpt := read("[5 3]") + write(6, 3)
	require.Equal(t, "linearizable", summary(excerpt, "3"))
	require.Contains(t, summary(excerpt+read("[5 3]"), "3"), "expected [6 3]")
}

// modelOp is an operation of a generated history. Its value is 0 for nil, and ret is 0 if it has timed out.
type modelOp struct {
	f                      string
	expect, value, version int
	call, ret              int
	failed, applied        bool
}

// versionedWorkload describes generated histories. One in timeouts writes times out, and one in bugs operations
// meets an earlier state, or has its effect although it fails. There are no such operations if bugs is 0.
type versionedWorkload struct{ operations, clients, values, timeouts, bugs int }

func (w versionedWorkload) generate(r *rand.Rand) (ops []*modelOp, text string) {
	var lines strings.Builder
	var pending []*modelOp
	now, states := 0, []modelOp{{}}
	record := func(o *modelOp, kind string) {
		version, value := "nil", "nil"
		if kind == "ok" {
			version = fmt.Sprint(o.version)
		}
		if o.f == "cas" {
			value = fmt.Sprintf("[%d %d]", o.expect, o.value)
		} else if o.value != 0 {
			value = fmt.Sprint(o.value)
		}
		fmt.Fprintf(&lines, "{:process %d, :type :%s, :f :%s, :value [0 [%s %s]]}\n", o.call, kind, o.f, version, value)
	}
	apply := func(o *modelOp) {
		state, buggy := states[len(states)-1], w.bugs > 0 && r.IntN(w.bugs) == 0
		if buggy && r.IntN(2) == 0 {
			state, buggy = states[r.IntN(len(states))], false
		}
		o.applied = true
		switch {
		case o.f == "read":
			o.version, o.value = state.version, state.value
		case o.f == "cas" && o.expect != state.value && !buggy:
			o.failed = true
		default:
			o.version, o.failed = state.version+1, buggy
			states = append(states, *o)
		}
	}
	var late []*modelOp
	for len(ops) < w.operations || len(pending) > 0 {
		now++
		if len(late) > 0 && r.IntN(4) == 0 {
			apply(late[0])
			late = late[1:]
		}
		if len(ops) < w.operations && r.IntN(w.clients) >= len(pending) {
			o := &modelOp{f: []string{"read", "write", "cas"}[r.IntN(3)], call: now}
			if len(ops) == 0 { // a history of writes alone is not recognized
				o.f = "read"
			}
			if o.f != "read" {
				o.expect, o.value = 1+r.IntN(w.values), 1+r.IntN(w.values)
			}
			ops, pending = append(ops, o), append(pending, o)
			record(o, "invoke")
			continue
		}
		i := r.IntN(len(pending))
		o := pending[i]
		switch {
		case r.IntN(2*w.timeouts) == 0:
			record(o, "info")
			if !o.applied && r.IntN(2) == 0 {
				late = append(late, o)
			}
		case !o.applied:
			apply(o)
			continue
		case o.failed:
			o.ret = now
			record(o, "fail")
		default:
			o.ret = now
			record(o, "ok")
		}
		pending = slices.Delete(pending, i, i+1)
	}
	return ops, lines.String()
}

// hasOrder tries every order of the remaining operations against the model, from a version and a value.
func hasOrder(ops []*modelOp, version, value int) bool {
	if !slices.ContainsFunc(ops, func(o *modelOp) bool { return o.ret != 0 }) {
		return true
	}
	for i, o := range ops {
		if slices.ContainsFunc(ops, func(other *modelOp) bool { return other.ret != 0 && other.ret < o.call }) {
			continue
		}
		nextVersion, nextValue, legal := version+1, o.value, o.f != "cas" || o.expect == value
		if o.f == "read" {
			nextVersion, nextValue, legal = version, value, o.value == 0 || o.value == value
		}
		legal = legal && (o.ret == 0 || o.version == nextVersion)
		if legal && hasOrder(slices.Concat(ops[:i], ops[i+1:]), nextVersion, nextValue) {
			return true
		}
	}
	return false
}

func checkText(t *testing.T, text string, budget int) checker.Outcome {
	h, err := Read(strings.NewReader(text))
	require.NoError(t, err)
	out := h.Check(budget)
	return out
}

func TestVersionsAgreeWithBruteForce(t *testing.T) {
	seeds, verdicts := uint64(3000), map[checker.Verdict]int{}
	if tier.Includes(t, tier.All) {
		seeds = 200_000
	}
	for seed := range seeds {
		r := rand.New(rand.NewPCG(seed, 0))
		w := versionedWorkload{
			operations: 11, clients: 1 + r.IntN(4), values: 2 + r.IntN(2), timeouts: 1 + r.IntN(3), bugs: 4,
		}
		ops, text := w.generate(r)
		ops = slices.DeleteFunc(ops, func(o *modelOp) bool {
			return (o.failed && o.ret != 0) || (o.f == "read" && o.ret == 0)
		})
		want := checker.VerdictNotLinearizable
		if hasOrder(ops, 0, 0) {
			want = checker.VerdictLinearizable
		}
		out := checkText(t, text, 0)
		require.Equal(t, want, out.Verdict, "seed %d: %v\n%s", seed, out, text)
		verdicts[want]++
	}
	require.Greater(t, verdicts[checker.VerdictNotLinearizable], int(seeds/10))
	require.Greater(t, verdicts[checker.VerdictLinearizable], int(seeds/10))
}

// These have the size of Jepsen's test of etcd, and up to far more timeouts.
func TestCorrectVersionedHistoriesPass(t *testing.T) {
	seeds := uint64(200)
	if tier.Includes(t, tier.All) {
		seeds = 5000
	}
	for seed := range seeds {
		r := rand.New(rand.NewPCG(seed, 1))
		_, text := versionedWorkload{operations: 200, clients: 10, values: 5, timeouts: 1 + r.IntN(10)}.generate(r)
		h, err := Read(strings.NewReader(text))
		require.NoError(t, err)
		out := h.versions.check(true, 0)
		require.Equal(t, checker.VerdictLinearizable, out.Verdict, "seed %d: %v", seed, out)
	}
}

// No cas can follow another, so the 12 writes account for at most 24 versions. Only the search can show that.
func TestSearchForSkippedVersionsHasABudget(t *testing.T) {
	var text string
	for i := range 12 {
		text += fmt.Sprintf("%d :invoke :write [nil %d]\n", 3*i+1, i%4)
		text += fmt.Sprintf("%d :invoke :cas [nil [%d 9]]\n%d :invoke :cas [nil [%[2]d 9]]\n", 3*i+2, i%4, 3*i+3)
	}
	out := checkText(t, text+"0 :invoke :read [nil nil]\n0 :ok :read [25 9]\n", 1000)
	require.Equal(t, "the search exhausted its step budget on 37 operations from event 1 to event 38", out.String())
	require.ErrorContains(t, out.WritePicture(io.Discard), "no operations to draw")

	stale := "0 :invoke :read [nil nil]\n0 :ok :read [25 9]\n0 :invoke :read [nil nil]\n0 :ok :read [2 9]\n"
	out = checkText(t, text+stale, 1000)
	require.Contains(t, out.String(), "client 0 read [2 9] (line 40)")
	require.NoError(t, out.WritePicture(io.Discard))
}
