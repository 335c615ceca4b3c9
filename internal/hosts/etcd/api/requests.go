// Package api holds the messages of etcd's v3 gRPC API that raftsim uses, and their protobuf encoding. Field numbers
// follow etcd's rpc.proto and kv.proto, and are the same from 3.4 to 3.7.
package api

import (
	"fmt"
	"strings"
)

// Request is the argument of a call with one response.
type Request interface {
	fmt.Stringer
	// Method returns the gRPC path.
	Method() string
	encode() message
}

// Span is one key if End is empty, and otherwise the keys from Key up to but excluding End.
type Span struct{ Key, End string }

// unbounded as a span's end includes all later keys.
const unbounded = "\x00"

// AllKeys returns the span of the whole store.
func AllKeys() Span { return Span{unbounded, unbounded} }

// Contains reports whether a key is in the span.
func (s Span) Contains(key string) bool {
	if s.End == "" {
		return key == s.Key
	}
	return key >= s.Key && (key < s.End || s.End == unbounded)
}

func (s Span) String() string {
	switch {
	case s.End == "":
		return s.Key
	case s == AllKeys():
		return "all keys"
	}
	return "[" + s.Key + ", " + s.End + ")"
}

// Field is a property of a key that a request sorts by or compares.
type Field uint8

// The fields. A range cannot sort by Lease, and a transaction cannot compare Key.
const (
	Key Field = iota
	Version
	CreateRevision
	ModRevision
	Value
	Lease
)

func (f Field) String() string {
	return [...]string{"key", "version", "create_revision", "mod_revision", "value", "lease"}[f]
}

// Order is the direction of a sort.
type Order uint8

// The orders. Unsorted results are in ascending order of keys.
const (
	Unsorted Order = iota
	Ascending
	Descending
)

// Range reads keys.
type Range struct {
	Span
	// Limit and Revision are 0 for all keys and the current revision.
	Limit, Revision int64
	Order           Order
	SortBy          Field
	// Serializable reads the member's own state, which may be stale.
	Serializable, KeysOnly, CountOnly bool
	// The bounds are inclusive, and 0 if absent.
	MinMod, MaxMod, MinCreate, MaxCreate int64
}

// Put writes a key.
type Put struct {
	Key, Value                       string
	Lease                            int64
	PrevKV, IgnoreValue, IgnoreLease bool
}

// Delete removes keys.
type Delete struct {
	Span
	PrevKV bool
}

// Txn executes Then if all comparisons hold, and Else otherwise. Its steps are *Range, *Put, *Delete and *Txn.
type Txn struct {
	If         []Compare
	Then, Else []Request
}

// Relation is the operator of a comparison.
type Relation uint8

// The relations.
const (
	Equal Relation = iota
	Greater
	Less
	NotEqual
)

// Compare holds if a field of every key in the span has a relation to Text, for values, or else to Number.
type Compare struct {
	Span
	Field    Field
	Relation Relation
	Number   int64
	Text     string
}

// Compact discards the history before a revision.
type Compact struct {
	Revision int64
	// Physical delays the response until the member has deleted that history from its database.
	Physical bool
}

// Grant creates a lease. TTL is in seconds.
type Grant struct{ ID, TTL int64 }

// Revoke ends a lease and deletes its keys.
type Revoke struct{ ID int64 }

// KeepAlive renews a lease once.
type KeepAlive struct{ ID int64 }

// TimeToLive asks for a lease's remaining time.
type TimeToLive struct{ ID int64 }

// HashKV asks a member for the hash of its history up to its current revision.
type HashKV struct{}

// Status asks a member for its Raft indexes.
type Status struct{}

// Defragment rewrites a member's database file.
type Defragment struct{}

func (*Range) Method() string      { return "/etcdserverpb.KV/Range" }
func (*Put) Method() string        { return "/etcdserverpb.KV/Put" }
func (*Delete) Method() string     { return "/etcdserverpb.KV/DeleteRange" }
func (*Txn) Method() string        { return "/etcdserverpb.KV/Txn" }
func (*Compact) Method() string    { return "/etcdserverpb.KV/Compact" }
func (*Grant) Method() string      { return "/etcdserverpb.Lease/LeaseGrant" }
func (*Revoke) Method() string     { return "/etcdserverpb.Lease/LeaseRevoke" }
func (*KeepAlive) Method() string  { return "/etcdserverpb.Lease/LeaseKeepAlive" }
func (*TimeToLive) Method() string { return "/etcdserverpb.Lease/LeaseTimeToLive" }
func (*HashKV) Method() string     { return "/etcdserverpb.Maintenance/HashKV" }
func (*Status) Method() string     { return "/etcdserverpb.Maintenance/Status" }
func (*Defragment) Method() string { return "/etcdserverpb.Maintenance/Defragment" }

// WatchMethod is the path of the stream that carries watches.
const WatchMethod = "/etcdserverpb.Watch/Watch"

// Watch creates a watch on a stream.
type Watch struct {
	// ID is positive, and unique within the stream.
	ID int64
	Span
	// Start is the first revision, or 0 for the member's next one.
	Start                                   int64
	ProgressNotify, PrevKV, NoPut, NoDelete bool
}

// Matches reports whether the watch's keys and filters select an event.
func (w *Watch) Matches(e *Event) bool {
	return w.Contains(e.Key) && (e.Deleted && !w.NoDelete || !e.Deleted && !w.NoPut)
}

// options lists the options of a request that are set, for its description.
type options []string

func (o options) flag(name string, set bool) options {
	if !set {
		return o
	}
	return append(o, name)
}

func (o options) number(name string, n int64) options {
	if n == 0 {
		return o
	}
	return append(o, fmt.Sprintf("%s %d", name, n))
}

func (o options) String() string {
	if len(o) == 0 {
		return ""
	}
	return " (" + strings.Join(o, ", ") + ")"
}

func (r *Range) String() string {
	return "get " + r.Span.String() + options{}.number("revision", r.Revision).number("limit", r.Limit).
		flag("by "+r.SortBy.String(), r.Order != Unsorted).flag("descending", r.Order == Descending).
		flag("serializable", r.Serializable).flag("keys_only", r.KeysOnly).flag("count_only", r.CountOnly).
		number("min_mod_revision", r.MinMod).number("max_mod_revision", r.MaxMod).
		number("min_create_revision", r.MinCreate).number("max_create_revision", r.MaxCreate).String()
}

func (p *Put) String() string {
	return "put " + p.Key + "=" + brief(p.Value) + options{}.number("lease", p.Lease).flag("prev_kv", p.PrevKV).
		flag("ignore_value", p.IgnoreValue).flag("ignore_lease", p.IgnoreLease).String()
}

func (d *Delete) String() string {
	return "delete " + d.Span.String() + options{}.flag("prev_kv", d.PrevKV).String()
}

func (t *Txn) String() string {
	if len(t.If) == 0 {
		return "txn {" + join(t.Then, "; ") + "}"
	}
	return "txn {if " + join(t.If, " and ") + " then " + join(t.Then, "; ") + " else " + join(t.Else, "; ") + "}"
}

func (c Compare) String() string {
	operand := fmt.Sprint(c.Number)
	if c.Field == Value {
		operand = brief(c.Text)
	}
	return fmt.Sprintf("%v(%v) %s %s", c.Field, c.Span, [...]string{"=", ">", "<", "!="}[c.Relation], operand)
}

func (c *Compact) String() string {
	return fmt.Sprintf("compact %d%v", c.Revision, options{}.flag("physical", c.Physical))
}

func (g *Grant) String() string      { return fmt.Sprintf("grant lease %d for %ds", g.ID, g.TTL) }
func (r *Revoke) String() string     { return fmt.Sprintf("revoke lease %d", r.ID) }
func (k *KeepAlive) String() string  { return fmt.Sprintf("keep lease %d alive", k.ID) }
func (t *TimeToLive) String() string { return fmt.Sprintf("time to live of lease %d", t.ID) }
func (*HashKV) String() string       { return "hashkv" }
func (*Status) String() string       { return "status" }
func (*Defragment) String() string   { return "defragment" }

func (w *Watch) String() string {
	return fmt.Sprintf("watch %d of %v%v", w.ID, w.Span, options{}.number("start_revision", w.Start).
		flag("prev_kv", w.PrevKV).flag("no puts", w.NoPut).flag("no deletes", w.NoDelete).
		flag("progress_notify", w.ProgressNotify))
}

// brief quotes a value without the dots that pad it.
func brief(value string) string { return fmt.Sprintf("%.40q", strings.TrimRight(value, ".")) }

func join[T fmt.Stringer](items []T, separator string) string {
	if len(items) == 0 {
		return "nothing"
	}
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = item.String()
	}
	return strings.Join(texts, separator)
}
