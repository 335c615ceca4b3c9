package commands

import (
	"strings"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/explain/words"
	"raftsim/internal/util/printable"
)

// maxLostFiles bounds the files that are named for one bug.
const maxLostFiles = 4

// printBug prints the rule that explains several groups or a lost file, one example in full, and the other symptoms.
func (all *failures) printBug(s Streams, bug *fuzz.Bug) {
	inLibrary := bug.Groups[0].Failures[0].Fields.LibraryBug != ""
	if len(bug.Groups) > 1 && !inLibrary || len(bug.LostFiles) > 0 {
		s.Printf("the rule behind %s: %s\n", Count(bug.Count, "failure"), words.Sentence(bug.Rule))
	}
	if files := bug.LostFiles; len(files) > 0 {
		list := strings.Join(files[:min(len(files), maxLostFiles)], ", ")
		if more := len(files) - maxLostFiles; more > 0 {
			list += " and " + Count(uint64(more), "other file")
		}
		s.Printf("  power failures lost unsynced changes to %s; runs repeated without that loss do not fail this way\n",
			printable.Line(list))
	}
	all.printGroup(s, bug.Groups[0])
	for _, g := range bug.Groups[1:] {
		if all.terse {
			s.Printf("  also as %s: %s\n", g.Title(), Count(g.Count, "run"))
			continue
		}
		example := &g.Failures[0]
		s.Printf("  also as %s: %s\n", g.Title(), Count(g.Count, "run"))
		s.Printf("    %s\n", strings.TrimPrefix(example.Line, g.Property+": "))
		s.Printf("    replay: %s\n", s.stored(example.Replay))
		if why := all.known.NearMiss(symptomOf(example)); why != "" {
			s.Printf("    not known: %s\n", why)
		}
		for _, note := range all.notes[g] {
			s.Printf("    %s\n", note)
		}
	}
	s.Printf("\n")
}
