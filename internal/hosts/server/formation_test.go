package server_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

const (
	joinerHead = `name: joiner
command: [./joiner, "-id=store-{id-1}", "-ip={ip}"]
election_timeout: 1s..2s
client:
  http: {write: {method: PUT, url: "http://{ip}:7000/kv/{key}/{value}"}, read: {url: "http://{ip}:7000/kv/{key}"}}
`
	noGuesses    = "  guess: false\n"
	oneBootstrap = "nodes: {n1: {args: [-bootstrap]}}\n"
	addVoter     = `
members:
  add:
    - url: "http://{ip}:7000/voters"
      body: '{"server_name": "store-{member_id-1}", "peer_endpoint": "{member_ip}:7001"}'
`
)

// joinerDir holds the program of testdata/joiner and its source.
type joinerDir string

func buildJoiner(t *testing.T) joinerDir {
	t.Helper()
	nativetest.Require(t)
	dir := t.TempDir()
	const example = "../../../examples/library/"
	for _, file := range []string{
		example + "go.mod", example + "go.sum", example + "journal.go", "testdata/joiner/main.go",
		"testdata/joiner/admin.go", "testdata/joiner/admin.proto",
	} {
		data, err := os.ReadFile(file)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, filepath.Base(file)), data, 0o600))
	}
	nativetest.Go(t, "-C", dir, "build", "-trimpath", "-buildvcs=false", "-o", "joiner", ".")
	return joinerDir(dir)
}

func (dir joinerDir) try(t *testing.T, keys string) (o scenarios.Options, notes string, err error) {
	t.Helper()
	file := filepath.Join(string(dir), "server.yaml")
	require.NoError(t, os.WriteFile(file, []byte(joinerHead+keys), 0o600))
	under, lines, err := project.OpenContext(t.Context(), file)
	return scenarios.Options{Subject: under}, strings.Join(lines, "\n"), err
}

func (dir joinerDir) open(t *testing.T, keys string) (o scenarios.Options, notes string) {
	t.Helper()
	o, notes, err := dir.try(t, keys)
	require.NoError(t, err)
	require.NotContains(t, notes, "cannot be cached")
	return o, notes
}

func runNamed(t *testing.T, o scenarios.Options, path string) (scenarios.File, scenarios.Result) {
	t.Helper()
	f, err := scenarios.LoadFor(o.Subject, path)
	require.NoError(t, err)
	return f, f.Run(1, o)
}

// requireGrowth requires a fourth node to join, both at the start and later.
func requireGrowth(t *testing.T, o scenarios.Options) {
	t.Helper()
	require.Zero(t, o.Subject.Capabilities().Cluster.Size)
	_, r := runNamed(t, o, "rules/majority-elects")
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.NotEqual(t, rule.NotProvoked, r.Rules[0].Outcome(), r.Rules[0].String())
	r = scenariotest.Play(t, `
duration: 14s
cluster: {nodes: 3}
timeline: [{at: 10s, join: n4}]
expect: [{members: [n1, n2, n3, n4]}]`, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Empty(t, r.NotExercised)
}

func TestOperatorFormsCluster(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := buildJoiner(t)
	o, notes := dir.open(t, noGuesses+oneBootstrap+addVoter)
	require.Contains(t, notes, "n1 starts the cluster, and raftsim adds the other nodes")
	requireGrowth(t, o)

	t.Run("commits are checked once the cluster has formed", func(t *testing.T) {
		_, r := runNamed(t, o, "rules/majority-commits")
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, rule.Held, r.Rules[0].Outcome(), r.Rules[0].String())
	})
	t.Run("clients wait", func(t *testing.T) {
		r := scenariotest.Play(t, `
duration: 4s
cluster: {nodes: 3}
clients: {count: 2, rate: 5/s}`, o)
		require.Zero(t, r.Ops)
		require.Contains(t, strings.Join(r.Warnings, "\n"), "the clients never started")
	})
	t.Run("a fault may precede the cluster", func(t *testing.T) {
		r := scenariotest.Play(t, `
duration: 12s
cluster: {nodes: 3}
clients: {count: 2, rate: 5/s}
timeline: [{at: 1s, crash: n2}]`, o)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Greater(t, r.Ops, r.OpsUnknown)
	})
	t.Run("the checks wait for the cluster after a fault", func(t *testing.T) {
		slow, _ := dir.open(t, noGuesses+oneBootstrap+"size: 3\nargs: [-learners]"+addVoter+`  form: add
  promote:
    - command: [sleep, "10"]
    - {method: POST, url: "http://{ip}:7000/promote/store-{member_id-1}/{member_ip}:7001"}`)
		r := scenariotest.Play(t, `
duration: 1s
cluster: {nodes: 3}
timeline: [{during: 100ms..200ms, pause: n2}]
expect: [{rule: failover}]`, slow)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, rule.Held, r.Rules[0].Outcome(), r.Rules[0].String())
	})
	t.Run("a removal is reported as impossible", func(t *testing.T) {
		r := scenariotest.Play(t, `
duration: 8s
cluster: {nodes: 3}
timeline: [{at: 7s, remove: n3}]`, o)
		require.Contains(t, strings.Join(r.NotExercised, "\n"), "no members.remove")
	})
	t.Run("separate clusters are an error", func(t *testing.T) {
		_, _, err := dir.try(t, noGuesses+"args: [-bootstrap]")
		require.ErrorContains(t, err, "n1 leads only itself; n2 leads only itself; n3 leads only itself")
		require.ErrorContains(t, err, "add: [{method: POST")
	})
}

func TestWaysToJoin(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := buildJoiner(t)
	t.Run("a request before the election", func(t *testing.T) {
		o, notes := dir.open(t, noGuesses+
			"nodes: {n1: {args: [-bootstrap]}, n2: {args: [-join=n1]}, n3: {args: [-join=n1]}}")
		require.Contains(t, notes, "raftsim starts the other nodes after its election")
		requireGrowth(t, o)
		_, r := runNamed(t, o, "cases/election")
		require.Contains(t, r.Detail, "if -join is only for a node's first start, move it to")
	})
	t.Run("arguments for the first start", func(t *testing.T) {
		o, _ := dir.open(t, noGuesses+oneBootstrap+"members: {first_start_args: [-join=n1]}")
		_, r := runNamed(t, o, "cases/late-joiner")
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, r.Instance, "a new member joined")
	})
	t.Run("learners are promoted", func(t *testing.T) {
		o, _ := dir.open(t, noGuesses+oneBootstrap+"args: [-learners]"+addVoter+"  form: add\n"+
			`  promote: [{method: POST, url: "http://{ip}:7000/promote/store-{member_id-1}/{member_ip}:7001"}]`)
		requireGrowth(t, o)
	})
	t.Run("a node that is never promoted is an error", func(t *testing.T) {
		// The start-up check forms clusters of three and five, so only the scenario's promotion fails.
		o, _ := dir.open(t, noGuesses+oneBootstrap+"args: [-learners]"+addVoter+`  form: add
  promote:
    - command: [test, "{member}", "!=", n6]
    - {method: POST, url: "http://{ip}:7000/promote/store-{member_id-1}/{member_ip}:7001"}`)
		r := scenariotest.Play(t, "duration: 1s\ncluster: {nodes: 6}", o)
		require.Equal(t, scenarios.Error, r.Verdict, r.Line())
		require.Contains(t, r.Detail, "n6 has not been promoted")
	})
	t.Run("any node may bootstrap", func(t *testing.T) {
		for _, keys := range []string{
			"nodes: {n3: {args: [-bootstrap]}}\nmembers: {first_start_args: [-join=n3]}",
			"args: [-founder=store-2]\nmembers: {form: late, first_start_args: [-join=n3]}",
			"args: [-founder=store-2]" + addVoter + "  form: add",
		} {
			_, notes := dir.open(t, noGuesses+"size: 3\n"+keys)
			require.Contains(t, notes, "n3 starts the cluster", keys)
			require.NotContains(t, notes, "a cluster of its own", keys)
		}
	})
	t.Run("a script that asks before the election", func(t *testing.T) {
		if _, err := exec.LookPath("curl"); err != nil {
			t.Skip("needs curl")
		}
		o, notes := dir.open(t, noGuesses+oneBootstrap+`size: 3
services:
  setup:
    command: [curl, -sXPOST, "n1:7000/promote/store-1/127.0.1.2:7001", "n1:7000/promote/store-2/127.0.1.3:7001"]`)
		require.Contains(t, notes, "raftsim starts setup after its election")
		_, r := runNamed(t, o, "cases/election")
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	})
	t.Run("a wrong add is quoted", func(t *testing.T) {
		_, _, err := dir.try(t, oneBootstrap+strings.Replace(addVoter, "/voters", "/typo", 1))
		require.ErrorContains(t, err, "the request for n2: failed with code 404")
	})
	t.Run("a joiner that has led is the cause", func(t *testing.T) {
		o, notes := dir.open(t, noGuesses+"size: 3\nargs: [-bootstrap]\nmembers: {first_start_args: [-join=n1, -delay=4s]}")
		require.Contains(t, notes, "each of n2 and n3 led a cluster of its own")
		f, r := runNamed(t, o, "cases/election")
		require.Equal(t, "accepted-without-previous", r.Code, r.Line())
		require.Equal(t, "own-cluster", f.Explain(1, o).Diagnosis.Name)
	})
	t.Run("a joiner that serves its own keys is named", func(t *testing.T) {
		o, _ := dir.open(t, noGuesses+`size: 4
nodes: {n1: {args: [-bootstrap]}}
members: {first_start_args: [-join=n1], join_args: [-bootstrap, -delay=1h], add: [{url: "http://{ip}:7000/kv/k"}]}`)
		r := scenariotest.Play(t, `
duration: 40s
cluster: {nodes: 3}
clients: {count: 8, rate: 2/s, keys: 1}
timeline: [{at: 8s, join: n4}, {during: 12s..16s, crash: n1}]
expect: [{history: linearizable}]`, o)
		require.Equal(t, "linearizability", r.Property, r.Line())
		require.Equal(t, raftdef.NodeID(4), r.Fields.Joiner, r.Line())
	})
}

func TestGuessedMemberCommands(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := buildJoiner(t)
	o, notes := dir.open(t, oneBootstrap)
	require.Contains(t, notes,
		"POST /voters adds a member; DELETE /voters/<id> removes a member; POST /transfer transfers the leadership")
	requireGrowth(t, o)
	r := scenariotest.Play(t, `
duration: 14s
cluster: {nodes: 3}
timeline: [{at: 8s, transfer: n2}, {at: 10s, remove: n3}]
expect: [{members: [n1, n2]}, {leader: n2}]`, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Empty(t, r.NotExercised)

	_, notes = dir.open(t, oneBootstrap+"size: 3\nargs: [-hasty]"+addVoter)
	require.Contains(t, notes, "DELETE /voters/<id> removes a member, but a leader without its peers also answers it")
	require.Equal(t, 1, strings.Count(notes, "removes a member"), "it is not among the requests that are used")
	_, _, err := dir.try(t, oneBootstrap+"args: [-learners]")
	require.ErrorContains(t, err, "have not formed one cluster")
	require.ErrorContains(t, err, "POST /voters adds a member, but that node never campaigns")
}

func TestMemberCommandsInOtherProtocols(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := buildJoiner(t)
	for protocol, want := range map[string]string{
		"grpc":  "Admin/AddVoter adds a member; Admin/RemoveServer removes a member; Admin/TransferLeadership transfers",
		"rpc":   "Admin.AddVoter adds a member; Admin.RemoveServer removes a member",
		"redis": "the Redis command MEMBER ADD <address> <id> adds a member; the Redis command MEMBER REMOVE <id> removes",
		"line":  "the line MEMBER ADD <address> <id> adds a member; the line MEMBER REMOVE <id> removes",
	} {
		t.Run(protocol, func(t *testing.T) {
			o, notes := dir.open(t, oneBootstrap+"args: [-admin="+protocol+"]")
			require.Contains(t, notes, want)
			r := scenariotest.Play(t, `
duration: 16s
cluster: {nodes: 3}
timeline: [{at: 8s, join: n4}, {at: 12s, remove: n3}]
expect: [{members: [n1, n2, n4]}]`, o)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.Empty(t, r.NotExercised)
		})
	}
}

func TestComposeProjectsThatJoin(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := string(buildJoiner(t))
	useImages(t, imagetest.Image{
		Tags: []string{"joiner:latest"}, Config: image.Config{Entrypoint: []string{"joiner"}},
		Layers: [][]byte{programLayer(t, dir+"/joiner.yaml")},
	})
	for _, c := range []struct{ flag, note string }{
		{"", "n3 starts the cluster, and raftsim adds the other nodes"},
		{"-join=seed", "n3 starts the cluster, and raftsim starts the other nodes after its election"},
	} {
		file := filepath.Join(dir, "compose.yaml")
		require.NoError(t, os.WriteFile(file, []byte(strings.ReplaceAll(`
services:
  a: {image: joiner, command: -id=alpha -ip=a FLAG}
  b: {image: joiner, command: -id=beta -ip=b FLAG}
  seed: {image: joiner, command: -id=gamma -ip=seed -bootstrap}
x-raftsim: {skip_faults: [crash]}`, "FLAG", c.flag)), 0o600))
		under, notes, err := project.OpenContext(t.Context(), file)
		require.NoError(t, err)
		require.Contains(t, strings.Join(notes, "\n"), c.note)
		_, r := runNamed(t, scenarios.Options{Subject: under}, "cases/late-joiner")
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Nil(t, r.Missed)
		require.NotZero(t, r.Ops)
	}
}
