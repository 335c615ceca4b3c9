package server_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
)

func TestFailureNamesTheDefaultForMOVED(t *testing.T) {
	t.Parallel()
	const (
		server = `name: moved
command: [./moved, "{name}"]
log: {leader: 'leader of term (?P<term>\d+)'}
client:
  redis: {address: "{ip}:6379", increment: "INCR {key}"}
  `
		scenario = `
duration: 2s
cluster: {nodes: 3}
clients: {count: 4, rate: 200/s, keys: 1, mix: {get: 70%%, %s: 30%%}}
expect: [{history: linearizable}]
`
		remedy = "client: {unknown: [^-MOVED]}"
		note   = "rests on the default that a write answered with -MOVED had no effect; " +
			"if it may still commit, set " + remedy
	)
	file := build(t, "moved")
	for name, c := range map[string]struct {
		mode, client string
		fails, named bool
	}{
		"default":     {mode: "executes", fails: true, named: true},
		"remedy":      {mode: "executes", client: "\n" + remedy},
		"declared":    {mode: "executes", client: "definite: [^-MOVED]", fails: true},
		"another bug": {mode: "invents", fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			o := open(t, file(server+c.client), c.mode)
			for _, write := range []string{"put", "append"} {
				f := scenariotest.Parse(t, fmt.Sprintf(scenario, write))
				for seed := range nativetest.Seeds(t) {
					r := f.Run(seed, o)
					if !c.fails {
						requirePass(t, r)
						continue
					}
					require.Equal(t, script.Linearizability, r.Property, r.Line())
					require.Equal(t, c.named, strings.Contains(r.Detail, note), r.Line())
					require.Equal(t, c.named, strings.Contains(r.Detail, "MOVED"), r.Line())
				}
			}
		})
	}
}
