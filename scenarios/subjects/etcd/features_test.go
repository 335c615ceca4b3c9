package etcd

import (
	"strings"
	"testing"

	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// required has the methods that no feature depends on.
type required interface {
	subject.Core[message]
	subject.Persister
	subject.Applier
	subject.Cloner[message]
}

type (
	reader     = subject.Reader
	transferer = subject.Transferer
	changer    = subject.Changer
	compacter  = subject.Compacter
	explainer  = subject.Explainer[message]
)

// hideMethods returns the core without the methods that provide a feature.
func hideMethods(c *core, feature string) subject.Core[message] {
	switch feature {
	case subject.LeaseReads:
		return struct {
			required
			transferer
			changer
			compacter
			explainer
		}{c, c, c, c, c}
	case subject.Transfer:
		return struct {
			required
			reader
			changer
			compacter
			explainer
		}{c, c, c, c, c}
	case subject.Membership:
		return struct {
			required
			reader
			transferer
			compacter
			explainer
		}{c, c, c, c, c}
	case subject.Snapshots:
		return struct {
			required
			reader
			transferer
			changer
			explainer
		}{c, c, c, c, c}
	case subject.NamedRPCs:
		return struct {
			required
			reader
			transferer
			changer
			compacter
		}{c, c, c, c, c}
	}
	return c
}

// lacking returns a subject with every feature but one. Where the library or the host can do without it, they do.
func lacking(feature string) *subject.Subject {
	m := modeAsync
	if feature == subject.GroupCommit {
		m = modeBlocking
	}
	s := newStepped("etcd-lacking", m)
	s.Lacks = []string{feature}
	s.New = func(host *subject.Host) (subject.Core[message], error) {
		host.PreVote = host.PreVote && feature != subject.PreVote
		host.CheckQuorum = host.CheckQuorum && feature != subject.CheckQuorum
		if !host.CheckQuorum {
			host.Lease = 0 // the library has no lease without it
		}
		c, err := newCore(host, m)
		return hideMethods(c, feature), err
	}
	return s.Subject()
}

// A built-in file that depends on a feature must say so under needs, or a correct Raft without it fails.
func TestEveryFeatureIsOptional(t *testing.T) {
	files, err := scenarios.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	var cells []string
	for _, feature := range subject.Features() {
		under := lacking(feature)
		for _, f := range files {
			if f.Skip(under) == "" && f.Short() != reorderedAppends {
				cells = append(cells, feature+"/"+f.Short())
			}
		}
	}
	if !tier.Includes(t, tier.All) {
		const sampled = 100
		cells = tier.Sample(t, cells, sampled)
	}
	for _, cell := range cells {
		t.Run(cell, func(t *testing.T) {
			feature, name, _ := strings.Cut(cell, "/")
			f, under := load(t, name), lacking(feature)
			if r := f.Run(1, scenarios.Options{Subject: under}); r.Verdict != scenarios.Pass {
				expectKnownBug(t, f, under, r)
			}
		})
	}
}
