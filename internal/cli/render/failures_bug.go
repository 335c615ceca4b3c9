package render

import (
	"slices"
	"strings"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/phrase"
	"raftsim/internal/util/printable"
)

// maxLostFiles bounds the files that are named for one bug.
const maxLostFiles = 4

// printBug prints the rule that explains several groups or a lost file, one example in full, and the other symptoms.
func (all *Failures) printBug(s console.Streams, bug *fuzz.Bug) {
	inLibrary := bug.Groups[0].Failures[0].Fields.LibraryBug != ""
	if len(bug.Groups) > 1 && !inLibrary && bug.Rule != "" || len(bug.LostFiles) > 0 {
		s.Printf("the rule behind %s: %s\n", phrase.Count(bug.Count, "failure"), words.Sentence(bug.Rule))
	}
	if len(bug.LostFiles) > 0 {
		s.Printf("  %s\n", describeLostFiles(bug.LostFiles))
	}
	all.printGroup(s, bug.Groups[0])
	for _, g := range bug.Groups[1:] {
		example := &g.Failures[0]
		s.Printf("  also as %s: %s\n", g.Title(), phrase.Count(g.Count, "run"))
		s.Printf("    %s\n", strings.TrimPrefix(example.Line, g.Property+": "))
		s.Printf("    replay: %s\n", s.Stored(all.replayOf(example)))
		all.printNotes(s, g, "    ")
	}
	s.Printf("\n")
}

// storageNotes says what sets a group apart from others with its code, and how that is usually fixed.
func (all *Failures) storageNotes(s console.Streams, g *fuzz.Group) []string {
	f := &g.Failures[0].Fields
	remedy := failure.RemedyFor(f.Storage.Class, s.Subject.Capabilities().Has(capability.Harnessed))
	switch _, lost := all.Explain(g); {
	case f.LibraryBug != "" || f.Storage.Class == "":
	case f.Storage.Evidence != "":
		return []string{printable.Line(f.Storage.Evidence) + "; the usual remedy: " + remedy}
	case len(lost) > 0:
		return []string{"the usual remedy: " + remedy}
	}
	return nil
}

func describeLostFiles(files []string) string {
	list := strings.Join(files[:min(len(files), maxLostFiles)], ", ")
	if more := len(files) - maxLostFiles; more > 0 {
		list += " and " + phrase.Count(more, "other file")
	}
	return "power failures lost unsynced changes to " + printable.Line(list) +
		"; runs repeated without that loss do not fail this way"
}

const killsAdvice = "if the server need not survive power failures, add `unsynced: kept` to its file or x-raftsim"

// mayAcceptLosses reports whether a group belongs to a server's first bug that needs the loss of unsynced writes.
func (all *Failures) mayAcceptLosses(s console.Streams, g *fuzz.Group) bool {
	if caps := s.Subject.Capabilities(); !caps.Has(capability.ServerFile) || caps.Has(capability.Harnessed) {
		return false
	}
	needsLoss := func(f fuzz.Failure) bool {
		return f.Losses == verdict.LossesNeeded || f.Losses == "" && f.Fields.Storage.Class.Unsynced()
	}
	for _, bug := range all.Bugs() {
		if len(bug.LostFiles) > 0 || slices.ContainsFunc(bug.Groups[0].Failures, needsLoss) {
			return slices.Contains(bug.Groups, g) && g.Failures[0].Fields.LibraryBug == ""
		}
	}
	return false
}

// suggestKills names the setting with which a server that does not sync can still be restarted.
func (all *Failures) suggestKills(s console.Streams, g *fuzz.Group) {
	if all.mayAcceptLosses(s, g) {
		printBelow(s, killsAdvice)
	}
}
