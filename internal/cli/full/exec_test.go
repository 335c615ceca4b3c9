package full

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/wasi/guest"
	"raftsim/internal/util/tier"
)

const flaky = `package flaky

import (
	"testing"
	"time"
)

func TestLate(t *testing.T) {
	done := false
	go func() {
		for range 4 {
			time.Sleep(10 * time.Millisecond)
		}
		done = true
	}()
	time.Sleep(42 * time.Millisecond)
	if !done {
		t.Fatal("not done")
	}
}

func TestFine(t *testing.T) {}
`

func TestExecFindsAFlakyTestAndHasItAgain(t *testing.T) {
	tier.Require(t, tier.CI)
	inFolder(t, map[string]string{"go.mod": "module example.com/flaky\n\ngo 1.26\n", "flaky_test.go": flaky})
	program := guest.BuildTest(t, ".")
	t.Setenv("GOOS", "wasip1")
	t.Setenv("GOARCH", "wasm")

	many := raftsim(t, "exec", "--seeds", "0..30", program, "-test.paniconexit0", "-test.timeout=10m0s", "-test.run=.")
	require.Equal(t, console.ExitViolation, many.code, many.err)
	require.Contains(t, many.out, "--- FAIL: TestLate")
	require.Contains(t, many.err, "of 31 seeds failed; the output above is from seed ")
	require.Contains(t, many.err, "TestLate failed with seed ")
	require.NotContains(t, many.err, "TestFine")
	require.Regexp(t,
		`replay: GOOS=wasip1 GOARCH=wasm .*go -C \S+ test -exec 'raftsim exec --seed \d+' (-trimpath )?-run=\. \.`, many.err)

	seed := regexp.MustCompile(`the output above is from seed (\d+)`).FindStringSubmatch(many.err)[1]
	for range 2 {
		one := raftsim(t, "exec", "--seed", seed, program, "-test.paniconexit0", "-test.timeout=10m0s", "-test.run=.")
		require.Equal(t, console.ExitViolation, one.code)
		require.Equal(t, many.out, one.out, "the same run")
	}
	calm := raftsim(t, "exec", "--seed", "0", program, "-test.v")
	require.Equal(t, console.ExitPass, calm.code, calm.out)
	require.Contains(t, calm.out, "--- PASS: TestFine")
	require.Contains(t, calm.err, "no failure with 1 seed; raftsim go test also preempts")
}
