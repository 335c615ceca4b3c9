package statemachine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestStepsRoundTrip(t *testing.T) {
	for command, spec := range map[string]*Spec{
		"a # `b`\n\xff": {Raw: true}, "": {Raw: true}, `{"Key":"a # b"}`: {Validate: Validate[struct{ Key string }]},
	} {
		steps := []Step{{Op: Miss, Command: command, Result: "`\n"}, {Op: Wait, Pause: time.Hour}, {Op: Install}}
		text := FormatSteps(spec, steps)
		require.NotContains(t, text, "`")
		parsed, err := ParseSteps(spec, text)
		require.NoError(t, err)
		steps[0].Result = ""
		require.Equal(t, steps, parsed)
	}
}

func TestBadStepsAreRejected(t *testing.T) {
	for text, want := range map[string]string{
		"# nothing":                    "no steps",
		"restart\nreboot":              "step 2 (reboot): want apply",
		"restart now":                  `unexpected "now"`,
		"apply":                        "as JSON",
		`apply {"Name":"a"}`:           `unknown field "Name"`,
		"wait -1s":                     "positive duration",
		"wait 2000000h\nwait 2000000h": "250 years",
		"miss {}\napply {}":            "add install",
	} {
		_, err := ParseSteps(&Spec{Validate: Validate[struct{ Key string }]}, text)
		require.ErrorContains(t, err, want)
	}
}
