package capability

// Options says which of a scenario's settings a host passes to its programs. It maps a key of cluster to a zero Gap if
// the programs receive it, and otherwise to the reason why they do not.
type Options map[string]Gap

// Further keys of [Options].
const (
	// OtherOptions stands for every key of cluster that has no entry.
	OtherOptions = "*"
	// ElectionRange has a gap if the programs receive only one end of election_timeout.
	ElectionRange = "election_timeout range"
	// ValueSize has a gap if the programs do not receive values of the size that clients.value_size asks for.
	ValueSize = "value_size"
)

// Gap returns the gap of a key of cluster.
func (o Options) Gap(key string) Gap {
	if gap, listed := o[key]; listed {
		return gap
	}
	return o[OtherOptions]
}
