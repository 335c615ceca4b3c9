package render

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
)

// concludeShort ends the default report of `raftsim fuzz` with its gaps and its verdict, and returns the exit code.
func (c *Fuzzer) concludeShort(s console.Streams, o *fuzz.Outcome, runs string) console.Exit {
	report := &c.failed.Report
	account, d := campaignAccount(report), decideCampaign(report, o.Interrupted)
	checks := assess.Properties(account)
	if slices.Contains(account.Checked(), script.Linearizability) {
		checks = append(checks, script.Linearizability)
	}
	PrintItem(s, "tested", builtInPrefix(s)+cmp.Or(phrase.And(checks), "no property of Raft"))
	if machine := account.MachineSummary(); machine != "" {
		PrintItem(s, "", machine)
	}
	if c.progress.Runs > c.before {
		PrintItem(s, "", whatWentWrong(o.Faults))
		c.printSnapshots(s, o.WithSnapshots)
	}
	printAssertions(s, &report.Assertions)
	printWarnings(s, account.NewWarnings())
	printNotices(s, account, d)
	if d.Outcome != obligation.Violation {
		printGaps(s, c.f.Mutant, assess.GapsOfCampaign(account), d)
	}
	if ended := c.failed.endedAtKnown(); ended > 0 {
		PrintItem(s, "not tested", "the rest of "+phrase.Count(ended, "earlier run")+", which a known failure ended")
	}
	s.Printf("\n%s%s: ", verdictWord(s, d.Outcome), withWarnings(countWarnings(account)))
	printOutcome(s, runs, time.Duration(report.VirtualS*float64(time.Second)), verdictsOf(report), d.Outcome)
	return console.ExitOf(d)
}
