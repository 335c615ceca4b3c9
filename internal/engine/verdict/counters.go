package verdict

// Counter is the total of one of the counters that a Raft declares.
type Counter struct {
	Name  string `json:"name"`
	Value uint64 `json:"value"`
}
