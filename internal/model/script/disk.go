package script

import (
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/util/glob"
)

// Fate selects how a crash treats unsynced data.
type Fate uint8

const (
	// FateDrawn leaves the outcome to the seed, or to another timeline entry.
	FateDrawn Fate = iota
	FateKept
	FateLost
	FateTorn
)

// fateWords are in the order of the constants, from FateKept on.
var fateWords = []string{"kept", "lost", "torn"}

// String returns the value in scenario syntax.
func (f Fate) String() string {
	if f == FateDrawn || int(f) > len(fateWords) {
		return "drawn"
	}
	return fateWords[f-1]
}

// mostMoments is how many moments of a disk a crash is drawn among, at most.
const mostMoments = 1000

var (
	diskKeys = []string{"sync", "fail", "unsynced", "order", "crash", "end", "rot", "stall"}
	rotWords = []string{"log", "snapshot"}
)

// patternCharacters distinguish a pattern of files from a misspelled word.
const patternCharacters = "*?[/."

func (r *reader) filePattern(n *node) (string, bool) {
	pattern, ok := r.scalar(n, `a pattern of files like "*.snap"`)
	if err := glob.Check(pattern); ok && err != nil {
		r.on(n, "%s is not a pattern of files: %v", quote(pattern), err)
		ok = false
	}
	return pattern, ok
}

// disk reads what disks do: full, or a mapping of what is changed.
func (r *reader) disk(n *node) (Action, bool) {
	if n.kind == scalar {
		if n.text == "full" {
			return SetDisk{Full: true}, true
		}
		r.on(n, "want full, or one of %s as in {sync: 5ms..50ms}, not %s", join(diskKeys), n)
		return nil, false
	}
	f, ok := r.mapping(n, "disk", diskKeys)
	if !ok {
		return nil, false
	}
	if len(n.pairs) == 0 {
		r.on(n, "nothing is changed; write full, or give one of %s", join(diskKeys))
		return nil, false
	}
	if rot := f.among([]string{"rot"}); len(rot) > 0 {
		if len(n.pairs) > 1 && !f.odd {
			r.at(rot[0].pos, "rot cannot be combined with other disk settings; write two entries")
			return nil, false
		}
		if value := rot[0].value; strings.ContainsAny(value.text, patternCharacters) {
			pattern, ok := r.filePattern(value)
			return RotDisk{Files: pattern}, ok && !f.odd
		}
		word, ok := r.word(rot[0].value, "kind of file", rotWords)
		return RotDisk{Snapshot: word == "snapshot"}, ok && !f.odd
	}
	var d SetDisk
	sound := !f.odd
	if n := f.get("sync"); n != nil && n.kind == scalar && n.text == "lies" {
		d.Lies = true
	} else if n != nil {
		v, ok := r.times(n, 0)
		d.Sync, sound = &v, sound && ok
	}
	if n := f.get("fail"); n != nil {
		word, ok := r.word(n, "operation", fileop.ErrorNames())
		d.FailSyncs, sound = word == fileop.Sync.String(), sound && ok
		if !d.FailSyncs {
			d.Errors = fileop.ErrorNamed(word)
		}
	}
	if n := f.get("unsynced"); n != nil {
		word, ok := r.word(n, "outcome", fateWords)
		d.Unsynced, sound = Fate(slices.Index(fateWords, word)+1), sound && ok
	}
	if n := f.get("order"); n != nil {
		_, ok := r.word(n, "order", []string{"any"})
		d.AnyOrder, sound = true, sound && ok
	}
	if n := f.get("crash"); n != nil {
		v, ok := r.integer(n, 1, mostMoments)
		d.Crashes, sound = int(v), sound && ok
	}
	if n := f.get("end"); n != nil {
		_, ok := r.word(n, "end", []string{"as-begun"})
		d.Copied, sound = true, sound && ok
	}
	if n := f.get("stall"); n != nil {
		d.Stall, ok = r.filePattern(n)
		sound = sound && ok
	}
	return d, sound
}

func (d SetDisk) parts() string {
	if d.Full {
		return "full"
	}
	var keys []string
	if d.Sync != nil {
		keys = append(keys, "sync: "+d.Sync.String())
	}
	if d.Lies {
		keys = append(keys, "sync: lies")
	}
	if d.FailSyncs {
		keys = append(keys, "fail: sync")
	}
	if d.Errors != 0 {
		keys = append(keys, "fail: "+d.Errors.String())
	}
	if d.Unsynced != FateDrawn {
		keys = append(keys, "unsynced: "+d.Unsynced.String())
	}
	if d.AnyOrder {
		keys = append(keys, "order: any")
	}
	if d.Crashes > 0 {
		keys = append(keys, "crash: "+strconv.Itoa(d.Crashes))
	}
	if d.Copied {
		keys = append(keys, "end: as-begun")
	}
	if d.Stall != "" {
		keys = append(keys, "stall: "+strconv.Quote(d.Stall))
	}
	return "{" + strings.Join(keys, ", ") + "}"
}

func (d RotDisk) parts() string {
	if d.Files != "" {
		return "{rot: " + strconv.Quote(d.Files) + "}"
	}
	if d.Snapshot {
		return "{rot: snapshot}"
	}
	return "{rot: log}"
}
