package render

import (
	"cmp"
	"strings"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/explain/words"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
	"raftsim/internal/util/printable"
)

// maxLostFiles bounds the files that are named for one bug.
const maxLostFiles = 4

// printBug prints the rule that explains several groups or a lost file, one example in full, and the other symptoms.
func (all *Failures) printBug(s console.Streams, bug *fuzz.Bug) {
	inLibrary := bug.Groups[0].Failures[0].Fields.LibraryBug != ""
	if len(bug.Groups) > 1 && !inLibrary || len(bug.LostFiles) > 0 {
		s.Printf("the rule behind %s: %s\n", phrase.Count(bug.Count, "failure"), words.Sentence(bug.Rule))
	}
	if files := bug.LostFiles; len(files) > 0 {
		list := strings.Join(files[:min(len(files), maxLostFiles)], ", ")
		if more := len(files) - maxLostFiles; more > 0 {
			list += " and " + phrase.Count(more, "other file")
		}
		s.Printf("  power failures lost unsynced changes to %s; runs repeated without that loss do not fail this way\n",
			printable.Line(list))
	}
	all.printGroup(s, bug.Groups[0])
	if s.Brevity >= console.MergeSymptoms && len(bug.Groups) > 1 {
		s.Printf("  also as %s\n\n", nameGroups(bug.Groups[1:]))
		return
	}
	for _, g := range bug.Groups[1:] {
		example := &g.Failures[0]
		s.Printf("  also as %s: %s\n", g.Title(), phrase.Count(g.Count, "run"))
		s.Printf("    %s\n", strings.TrimPrefix(example.Line, g.Property+": "))
		s.Printf("    replay: %s\n", s.Stored(fuzz.ReplayOf(example)))
		all.printNotes(s, g, "    ")
	}
	s.Printf("\n")
}

// storageNotes says what sets a group apart from others with its code, and how that is usually fixed.
func (all *Failures) storageNotes(g *fuzz.Group) []string {
	f := &g.Failures[0].Fields
	switch _, lost := all.Explain(g); {
	case f.LibraryBug != "" || f.Storage.Class == "":
	case f.Storage.Evidence != "":
		return []string{printable.Line(f.Storage.Evidence) + "; the usual remedy: " + f.Storage.Class.Remedy()}
	case len(lost) > 0:
		return []string{"the usual remedy: " + f.Storage.Class.Remedy()}
	}
	return nil
}

// printOtherBugs names the failures for whose examples the screen has no room.
func printOtherBugs(s console.Streams, bugs []fuzz.Bug) {
	var groups []*fuzz.Group
	for _, bug := range bugs {
		groups = append(groups, bug.Groups...)
	}
	s.Printf("%s: %s\n", phrase.Count(len(groups), "other failure"), nameGroups(groups))
}

// nameKnown names the known failures that occurred.
func (all *Failures) nameKnown(s console.Streams) {
	var known []*fuzz.Group
	for i := range all.Groups {
		if all.Groups[i].Known != 0 {
			known = append(known, &all.Groups[i])
		}
	}
	if len(known) > 0 {
		s.Printf("known: %s\n", nameGroups(known))
	}
}

// nameGroups lists the first few codes of some groups.
func nameGroups(groups []*fuzz.Group) string {
	var names []string
	for _, g := range groups {
		name := cmp.Or(strings.TrimSuffix(g.Property+"/"+g.Failures[0].Code, "/"), g.Verdict) // an error has no check
		if g.Failures[0].Fields.LibraryBug != "" {
			name += " (in the Raft library)"
		} else if class := g.Failures[0].Fields.Storage.Class; class != "" {
			name += " (" + string(class) + ")"
		}
		names = lists.AppendNew(names, name)
	}
	return phrase.First(names, maxNamed)
}
