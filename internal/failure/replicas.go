package failure

// The duties of a state machine, for [Kind].Rule.
const (
	RuleDeterministic = "in Raft, applying an entry depends only on the entry and the state, never on a clock, a " +
		"random number, the order of a map or the node that applies it"
	RuleRecoverState = "in Raft, a node that recovers ends up in the state of one that has applied every entry once"
	RuleRetryOnce    = "a request whose leader is deposed may still commit, so a server retries it only with an ID that " +
		"the state machine uses to skip repetitions"
)

// Results of reading one key at two replicas. Text and OtherText describe the responses of Node and Peer. Reason and
// Name say how the two got their state.
var (
	AppliedStateDiffers = define("replicas-identical", "different-value", 0, RuleDeterministic, valuesDiffer,
		"{node} and {peer} have applied the same entries, but hold different data for {key}")
	RecoveredStateDiffers = define("replicas-identical", "different-value-after-recovery", 0, RuleRecoverState,
		valuesDiffer, "{node} and {peer} hold different data for {key} after a recovery")
)

const valuesDiffer = "{key} is {text} at {node}, which {reason}, but {other_text} at {peer}, which {name}"
