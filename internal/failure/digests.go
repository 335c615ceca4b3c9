package failure

// Results of comparing the digests of servers. Text and OtherText are the hashes, and Count is the index.
var (
	DigestsDiffer = define("replicas-identical", "different-digest", Disk, RuleSameCommands,
		"{node} and {peer} have different digests at index {count}: {text} and {other_text}",
		"{node} and {peer} hold different data at index {count}")
	DigestsNeverAgree = define("replicas-identical", "lasting-difference", Disk|Stall, RuleSameCommands,
		"{node} and {peer} keep different digests in an idle cluster: {text} and {other_text}",
		"{node} and {peer} still hold different data long after the last write")
	NoDigest = define("replicas-identical", "no-digest", Stall, "",
		"{node} reports no digest, although {peer} does: {text}", "{node} never reports the digest of its data")
)
