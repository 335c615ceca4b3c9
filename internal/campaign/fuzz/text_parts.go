package fuzz

import "raftsim/internal/util/cmdline"

// textParts holds the values from which a failure's Line, Replay and Shrink were formatted. A text is parsed only if it
// has no such value: an earlier release has saved it, or a caller has set it.
type textParts struct {
	Detail string          `json:"detail,omitempty"`
	Replay cmdline.Command `json:"replay,omitzero"`
	Shrink cmdline.Command `json:"shrink,omitzero"`
}

// ReplayOf returns the command that replays a failure.
func ReplayOf(f *Failure) cmdline.Command { return commandOf(f.parts.Replay, f.Replay) }

// ShrinkOf returns the command that shrinks a failure, or no command.
func ShrinkOf(f *Failure) cmdline.Command { return commandOf(f.parts.Shrink, f.Shrink) }

func commandOf(value cmdline.Command, text string) cmdline.Command {
	if value.String() != text {
		return cmdline.Parse(text)
	}
	return value
}

func (f *Failure) setCommands(replay, shrink cmdline.Command) {
	f.parts.Replay, f.parts.Shrink, f.Replay, f.Shrink = replay, shrink, replay.String(), shrink.String()
}

func (f *Failure) allParts() (all []textParts) {
	for _, one := range f.Split() {
		all = append(all, one.parts)
	}
	return all
}

// restoreParts reverses [Failure.allParts].
func (f *Failure) restoreParts(all []textParts) {
	if len(all) != 1+len(f.Others) {
		return
	}
	f.parts = all[0]
	for i := range f.Others {
		f.Others[i].parts = all[i+1]
	}
}
