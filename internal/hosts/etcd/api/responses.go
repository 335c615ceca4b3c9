package api

import (
	"fmt"
	"strings"
)

// KeyValue is one version of a key. Version is 0 if the key does not exist.
type KeyValue struct {
	Key, Value                  string
	Create, Mod, Version, Lease int64
}

func (kv KeyValue) String() string {
	if kv.Version == 0 {
		return "no " + kv.Key
	}
	return kv.Key + "=" + brief(kv.Value) + options{}.number("mod_revision", kv.Mod).
		number("create_revision", kv.Create).number("version", kv.Version).number("lease", kv.Lease).String()
}

// Event is a change of a key at revision Mod. A deletion has no other fields than Key and Mod.
type Event struct {
	KeyValue
	Deleted bool
}

func (e Event) String() string {
	if e.Deleted {
		return fmt.Sprintf("the deletion of %s at revision %d", e.Key, e.Mod)
	}
	return fmt.Sprintf("the put of %s=%s at revision %d", e.Key, brief(e.Value), e.Mod)
}

// Header is the state of the member that responds.
type Header struct {
	Revision int64
	Term     uint64
}

// Response is the result of any [Request]. Each kind of request sets the fields that apply to it.
type Response struct {
	Header
	// KVs holds the result of a range, or the previous values of a put or delete.
	KVs []KeyValue
	// Count is the number of keys in a range, or of deleted keys. More is set if a limit has left keys out.
	Count int64
	More  bool
	// Succeeded tells which branch a transaction took, and Steps holds the responses of that branch.
	Succeeded bool
	Steps     []Response
	// TTL is not positive if the lease does not exist. GrantedTTL is only in the response to [TimeToLive].
	TTL, GrantedTTL int64
	// Hash and CompactRevision are the response to [HashKV].
	Hash            uint32
	CompactRevision int64
	// Committed and Applied are the Raft indexes in the response to [Status].
	Committed, Applied int64
}

// Branch returns the steps that a transaction has executed according to its response.
func (t *Txn) Branch(succeeded bool) []Request {
	if succeeded {
		return t.Then
	}
	return t.Else
}

// Describe summarizes the response to a request, without its header.
func (r *Response) Describe(request Request) string {
	switch q := request.(type) {
	case *Range:
		return join(r.KVs, ", ") +
			options{}.flag(fmt.Sprint("count ", r.Count), r.Count != int64(len(r.KVs))).flag("more", r.More).String()
	case *Put:
		return "ok" + options{}.flag("was "+join(r.KVs, ", "), q.PrevKV).String()
	case *Delete:
		return fmt.Sprintf("%d deleted%v", r.Count, options{}.flag("were "+join(r.KVs, ", "), q.PrevKV))
	case *Txn:
		steps, texts := q.Branch(r.Succeeded), []string{}
		for i := range min(len(steps), len(r.Steps)) {
			texts = append(texts, r.Steps[i].Describe(steps[i]))
		}
		return fmt.Sprintf("succeeded=%t {%s}", r.Succeeded, strings.Join(texts, "; "))
	case *Grant, *KeepAlive, *TimeToLive:
		return fmt.Sprintf("TTL %d", r.TTL)
	case *Status:
		return fmt.Sprintf("raftIndex %d, raftAppliedIndex %d", r.Committed, r.Applied)
	case *HashKV:
		return fmt.Sprintf("hash %d, compact_revision %d", r.Hash, r.CompactRevision)
	}
	return "ok"
}

// AllWatches as a response's watch ID addresses every watch of the stream.
const AllWatches = -1

// WatchResponse is a message of a watch stream.
type WatchResponse struct {
	Header
	ID                int64
	Created, Canceled bool
	// CompactRevision is set if the watch was canceled because its next events have been compacted.
	CompactRevision int64
	Events          []WatchEvent
}

// WatchEvent is an event with the key's previous version, which is the zero value if the response has none.
type WatchEvent struct {
	Event
	Previous KeyValue
}

// IsProgress reports whether the response is a progress notification.
func (r *WatchResponse) IsProgress() bool {
	return !r.Created && !r.Canceled && r.CompactRevision == 0 && len(r.Events) == 0
}

func (r *WatchResponse) String() string {
	switch {
	case r.CompactRevision != 0:
		return fmt.Sprintf("canceled, compact_revision %d", r.CompactRevision)
	case r.Canceled:
		return "canceled"
	case r.Created:
		return fmt.Sprintf("created at revision %d", r.Revision)
	case r.IsProgress():
		return fmt.Sprintf("progress to revision %d", r.Revision)
	}
	return join(r.Events, ", ")
}

// Rejection is an error after which a request has certainly had no effect.
type Rejection string

// The rejections, by the end of their messages.
const (
	Compacted      Rejection = "required revision has been compacted"
	FutureRevision Rejection = "required revision is a future revision"
	LeaseNotFound  Rejection = "requested lease not found"
	KeyNotFound    Rejection = "key not found"
)

// RejectionOf returns the rejection in an error's message, or "" if the request's outcome is unknown.
func RejectionOf(text string) Rejection {
	for _, r := range [...]Rejection{Compacted, FutureRevision, LeaseNotFound, KeyNotFound} {
		if strings.Contains(text, "etcdserver: ") && strings.HasSuffix(text, string(r)) {
			return r
		}
	}
	return ""
}
