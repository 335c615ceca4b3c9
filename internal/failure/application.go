package failure

// Failures of a user's state machine. Index is the entry, Text says what was seen, and OtherText lists the commands
// before it, one per line.
var (
	WrongResult = define("linearizability", "wrong-result", 0,
		"applied in log order, a state machine returns the results that its model allows",
		"entry {index} of {text}", "The state machine and its model disagree at entry {index}")
	NondeterministicApply = define("replicas-identical", "nondeterministic-apply", 0, RuleDeterministic,
		"Apply is not deterministic: {text}, and new machines that get the same commands disagree too",
		"Machines that apply the same commands disagree")
	RestoredMachineDiffers = define("replicas-identical", "different-after-restore", 0,
		"Snapshot saves the whole state, and Restore replaces the whole state",
		"after Restore, {text}", "{node} has another state after Snapshot and Restore")
	MachineDiffers = define("replicas-identical", "different-machine", 0, "", "{text}",
		"{node} differs from a machine that has applied the same commands")
)

// OfApplication reports whether a check and a code are those of a failure of a user's state machine.
func OfApplication(check, code string) bool {
	switch Lookup(check, code) {
	case WrongResult, NondeterministicApply, RestoredMachineDiffers, MachineDiffers:
		return true
	}
	return false
}
