package kv

// SessionID identifies a client session. Clients may choose IDs from 1 up to, but excluding, [FirstOpened], each only
// once. The store assigns unique higher IDs in response to [Open].
type SessionID uint64

// FirstOpened is the base of store-assigned session IDs. An ID is FirstOpened plus the index of the entry that opened
// the session.
const FirstOpened SessionID = 1 << 63

// Op is a store operation.
type Op uint8

// Operations of the store.
const (
	Get Op = iota + 1
	Put
	Append
	CAS
	Delete
	// Open opens a session. The request has no session, key or value, and Seq only matches it to its response. A
	// duplicate opens a second session, which eventually expires.
	Open
	// Expire is proposed by leaders, never by clients; see [Expiry].
	Expire
	// Increment adds 1 to a counter. Only the clients of other servers send it; this store rejects it as invalid.
	Increment
	// Execute passes Value to the store's [Application], and returns its result in [Result].Value. It has no key.
	Execute
)

// String returns the operation in lower case, as scenario files and histories write it.
func (o Op) String() string {
	switch o {
	case Get:
		return "get"
	case Put:
		return "put"
	case Append:
		return "append"
	case CAS:
		return "cas"
	case Delete:
		return "delete"
	case Open:
		return "open"
	case Expire:
		return "expire"
	case Increment:
		return "increment"
	case Execute:
		return "execute"
	}
	return "unknown"
}

// Request is one operation of one client. Session and Seq name it: the same
// pair sent again is the same operation and takes effect once (Raft
// dissertation §6.3). A session's Seq starts at 1 and grows by one for each new operation.
type Request struct {
	Session SessionID
	Seq     uint64
	Op      Op
	Key     string
	// Value is the value to put, append or swap in.
	Value string
	// Expect is the value that cas compares with; "" matches an absent key.
	Expect string
}

// Result is the result of an operation. For get, Value is the key's value, or "" if it is absent. For cas, Value is the
// previous value and Swapped reports whether it was replaced. For append, Refused reports that the value would have
// exceeded [MaxAppended]. Other operations leave it zero.
type Result struct {
	Value   string
	Swapped bool
	Refused bool
}

// Status returns the status of an executed operation: [Refused] or [OK].
func (r *Result) Status() Status {
	if r.Refused {
		return Refused
	}
	return OK
}

// Status is the outcome of a request.
type Status uint8

// Request outcomes.
const (
	// OK: the operation took effect exactly once, and Result is valid.
	OK Status = iota + 1
	// NotLeader: the request had no effect. Response.Leader may name the leader.
	NotLeader
	// Unknown: the operation was proposed, and may or may not take effect.
	Unknown
	// Invalid: the request failed [Request.Validate].
	Invalid
	// Busy: the request had no effect and can be retried later.
	Busy
	// Expired: the session is unknown or has expired. This attempt had no effect, but an earlier one may have. The
	// client must open a new session.
	Expired
	// Refused: the operation was executed, once, and wrote nothing; see [Result].Refused. Sent again it gets the same answer.
	Refused
)

// String returns the status in lower case.
func (s Status) String() string {
	switch s {
	case OK:
		return "ok"
	case NotLeader:
		return "not-leader"
	case Unknown:
		return "unknown"
	case Invalid:
		return "invalid"
	case Busy:
		return "busy"
	case Expired:
		return "expired"
	case Refused:
		return "refused"
	}
	return "status?"
}
