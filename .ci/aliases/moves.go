package main

import "strings"

// release is the last commit before the packages moved. Its exported names are the only ones that get aliases.
const release = "763629d4"

// move is a released public package and the internal package that now implements it.
type move struct {
	from, to string
	// doc is set for a package that users still need. Any other is deprecated.
	doc string
}

var moves = []move{
	{from: "scenarios/apart", to: "internal/campaign/worker/subprocess"},
	{from: "scenarios/bench", to: "internal/campaign/bench"},
	{
		from: "scenarios/command", to: "internal/cli/full",
		doc: "is the whole raftsim command. For an adapter, [raftsim/scenarios/cli] compiles faster.",
	},
	{from: "scenarios/draw", to: "internal/generate"},
	{from: "scenarios/fuzz", to: "internal/campaign/fuzz"},
	{from: "scenarios/fuzz/seen", to: "internal/campaign/fuzz/coverage"},
	{from: "scenarios/judge", to: "internal/engine/verdict"},
	{from: "scenarios/live", to: "internal/campaign/live"},
	{from: "scenarios/mutants", to: "internal/campaign/mutation"},
	{from: "scenarios/mutants/auto", to: "internal/campaign/mutation/auto"},
	{from: "scenarios/play", to: "internal/engine/timeline"},
	{
		from: "scenarios/script", to: "internal/model/script",
		doc: "names the types of a parsed scenario, which appear in the API of [raftsim/scenarios].",
	},
	{from: "scenarios/shrink", to: "internal/campaign/shrink"},
	{
		from: "scenarios/subject/server", to: "internal/hosts/server/project",
		doc: "puts a real, unmodified server under test.",
	},
	{from: "scenarios/subject/wasi", to: "internal/hosts/wasi"},
	{from: "scenarios/subject/wasi/exec", to: "internal/hosts/wasi/exec"},
	{from: "scenarios/subject/wasi/guest", to: "internal/hosts/wasi/guest"},
	{from: "scenarios/subject/wasi/maelstrom", to: "internal/hosts/wasi/wasinode"},
	{from: "scenarios/subject/wasi/meter", to: "internal/hosts/wasi/meter"},
	{from: "scenarios/tell", to: "internal/explain"},
	{from: "scenarios/tell/explain", to: "internal/explain/narrative"},
	{from: "scenarios/tell/recording", to: "internal/explain/recording"},
	{from: "scenarios/tell/report", to: "internal/explain/report"},
	{from: "scenarios/tell/words", to: "internal/explain/words"},
	{from: "scenarios/watch", to: "internal/engine/observe"},
}

// internalMoves maps the release's internal packages whose types appear in released signatures to their current paths.
var internalMoves = map[string]string{
	"internal/drive":                          "internal/linux/drive",
	"internal/image":                          "internal/linux/image",
	"internal/kernel/vfs":                     "internal/linux/kernel/vfs",
	"scenarios/internal/commandline/commands": "internal/cli/commands",
	"scenarios/internal/engine/assertion":     "internal/model/assertion",
	"scenarios/internal/engine/capability":    "internal/model/capability",
	"scenarios/internal/engine/faultmodel":    "internal/generate/faultmodel",
	"scenarios/internal/engine/triage":        "internal/campaign/triage",
	"scenarios/internal/hosts/compose":        "internal/hosts/compose",
}

// currentPath returns the import path that a package of the release has today.
func currentPath(released string) string {
	dir, ours := strings.CutPrefix(released, module)
	if !ours {
		return released
	}
	for _, m := range moves {
		if m.from == dir {
			return module + m.to
		}
	}
	if to, moved := internalMoves[dir]; moved {
		return module + to
	}
	return released
}
