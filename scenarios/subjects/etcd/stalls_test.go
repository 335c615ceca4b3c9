package etcd

import (
	"os"
	"strings"
	"testing"

	"raftsim/scenarios"
)

// The library's three ways to elect no leader form three groups.
func TestStallsHaveDifferentCodes(t *testing.T) {
	for name, code := range map[string]string{
		"removed-leader":   "best-log-removed",
		"promoted-learner": "best-log-learner",
		"ignored-newcomer": "candidate-unknown",
	} {
		text, err := os.ReadFile("found/" + name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		timeline, _, _ := strings.Cut(string(text), "expect:")
		f, err := scenarios.Parse(name+".yaml", []byte(timeline))
		if err != nil {
			t.Fatal(err)
		}
		if r := f.Run(1, scenarios.Options{Subject: Sync}); r.Code != code {
			t.Errorf("%s: code %q, want %q: %s", name, r.Code, code, r.Line())
		}
	}
}
