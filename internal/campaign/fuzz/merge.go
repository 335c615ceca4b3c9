package fuzz

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/assertion"
	"raftsim/scenarios/subject"
)

// Report summarizes one or more campaigns.
type Report struct {
	Totals
	// Files counts the results files, and Sources lists the program versions that wrote them, sorted.
	Files   int
	Sources []string
	// Groups are the failures by cause: new before known, violations first, and then the rarest first.
	Groups []Group
	// Assertions holds the outcomes of the assertions that programs reported, and of workload commands.
	Assertions assertion.Summary
	// Missing lists the shards without a results file, by campaign, and Unfinished the shards that did not complete.
	Missing, Unfinished []string
	// Subject is the name and version of the Raft under test, or "" for the built-in Raft.
	Subject string
	// Known, if not nil, returns the number of the known-failure entry that matches a failure, or 0 if none does.
	Known func(*Failure) int

	// parts describes the merged files.
	parts []part
	// accounts has the obligations of the campaigns, one for each scenario that was varied and one for the rest.
	accounts []*ScenarioAccount
	// corrections is the difference between Outcomes and Totals, which counts runs by their main failure.
	corrections map[string]int64
}

// Merge combines results files into one report. It rejects other files, unsupported format versions, and files whose
// runs overlap.
func Merge(paths []string) (*Report, error) {
	r := &Report{}
	if err := r.Read(paths); err != nil {
		return nil, err
	}
	return r, nil
}

// Read is like [Merge], but fills an empty report, whose Known field may be set.
func (r *Report) Read(paths []string) error {
	work := map[Header]string{}
	first := ""
	var seeds disjointParts
	for _, path := range paths {
		failed := map[string][]uint64{}
		one, err := readFile(path, func(f *Failure) {
			failed[f.Source] = append(failed[f.Source], f.Place)
			r.Add(f)
		})
		if err != nil {
			return err
		}
		h := &one.header
		if r.Files == 0 {
			first, r.Subject = path, h.Subject
		}
		if nameOf(h.Subject) != nameOf(r.Subject) {
			return fmt.Errorf("%s tests %s, but %s tests %s; merge them separately",
				first, cmp.Or(r.Subject, subject.Shipped), path, cmp.Or(h.Subject, subject.Shipped))
		}
		key := *h
		key.Ends, key.Arch = false, "" // the subject's version has the architecture
		if other, twice := work[key]; twice {
			return fmt.Errorf("%s and %s cover the same work (%s, shard %s), so its runs would count twice",
				other, path, h.Strategy, h.Shard)
		}
		work[key] = path
		p, err := newPart(path, one)
		if err != nil {
			return err
		}
		if err := seeds.add(p.counted(failed)); err != nil {
			return err
		}
		r.parts = append(r.parts, p)
		r.Files++
		r.Sources = append(r.Sources, h.Source, cmp.Or(one.totals.Source, h.Source))
		r.sum(&one.totals)
		locateFollowUps(path, &one.account)
		r.addAccount(h, &one.account)
		r.Assertions.Add(one.assertions)
	}
	slices.Sort(r.Sources)
	r.Sources = slices.Compact(r.Sources)
	r.Missing, r.Unfinished = missing(r.parts), unfinished(r.parts)
	return nil
}

// ShardsByVersion describes the merged shards, by the name and version of their subject.
func ShardsByVersion(r *Report) map[string][]string {
	shards := map[string][]string{}
	for _, p := range r.parts {
		shards[p.hunt.Subject] = append(shards[p.hunt.Subject], fmt.Sprintf("shard %v (%s)", p.shard, p.path))
	}
	return shards
}

// ScenarioAccount is what the variations of one scenario have shown, or else all generated scenarios.
type ScenarioAccount struct {
	triage.Account
	// Scenario is [Header].Scenario.
	Scenario string
	// Deadlines is set if some campaign has checked the scenario's own expectations.
	Deadlines bool
}

func (r *Report) addAccount(h *Header, more *triage.Account) {
	i := slices.IndexFunc(r.accounts, func(a *ScenarioAccount) bool { return a.Scenario == h.Scenario })
	if i < 0 {
		i, r.accounts = len(r.accounts), append(r.accounts, &ScenarioAccount{Scenario: h.Scenario})
	}
	r.accounts[i].Merge(more)
	r.accounts[i].Deadlines = r.accounts[i].Deadlines || h.Strategy == Deadlines
}

// Accounts returns what the report's campaigns have shown.
func Accounts(r *Report) []*ScenarioAccount { return r.accounts }

func (r *Report) sum(t *Totals) {
	r.Runs += t.Runs
	r.Violations += t.Violations
	r.Inconclusive += t.Inconclusive
	r.Errors += t.Errors
	r.Events += t.Events
	r.VirtualS += t.VirtualS
	r.RunS += t.RunS
}

func nameOf(subject string) string {
	name, _, _ := strings.Cut(subject, " ")
	return name
}
