package api

import "google.golang.org/protobuf/encoding/protowire"

// message is a protobuf message that is being encoded.
type message []byte

// present appends a number even if it is zero, as a member of a oneof needs.
func (m message) present(field protowire.Number, n int64) message {
	return protowire.AppendVarint(protowire.AppendTag(m, field, protowire.VarintType), uint64(n))
}

func (m message) number(field protowire.Number, n int64) message {
	if n == 0 {
		return m
	}
	return m.present(field, n)
}

func (m message) flag(field protowire.Number, set bool) message {
	if !set {
		return m
	}
	return m.present(field, 1)
}

func (m message) nested(field protowire.Number, inner message) message {
	return protowire.AppendBytes(protowire.AppendTag(m, field, protowire.BytesType), inner)
}

func (m message) text(field protowire.Number, s string) message {
	if s == "" {
		return m
	}
	return m.nested(field, message(s))
}

// Encode returns a request's protobuf message.
func Encode(r Request) []byte { return r.encode() }

func (s Span) fields() message { return message{}.text(1, s.Key).text(2, s.End) }

func (r *Range) encode() message {
	return r.fields().number(3, r.Limit).number(4, r.Revision).number(5, int64(r.Order)).number(6, int64(r.SortBy)).
		flag(7, r.Serializable).flag(8, r.KeysOnly).flag(9, r.CountOnly).
		number(10, r.MinMod).number(11, r.MaxMod).number(12, r.MinCreate).number(13, r.MaxCreate)
}

func (p *Put) encode() message {
	return message{}.text(1, p.Key).text(2, p.Value).number(3, p.Lease).
		flag(4, p.PrevKV).flag(5, p.IgnoreValue).flag(6, p.IgnoreLease)
}

func (d *Delete) encode() message { return d.fields().flag(3, d.PrevKV) }

func (t *Txn) encode() message {
	var m message
	for i := range t.If {
		m = m.nested(1, t.If[i].encode())
	}
	for _, step := range t.Then {
		m = m.nested(2, encodeStep(step))
	}
	for _, step := range t.Else {
		m = m.nested(3, encodeStep(step))
	}
	return m
}

func encodeStep(step Request) message {
	var field protowire.Number
	switch step.(type) {
	case *Range:
		field = 1
	case *Put:
		field = 2
	case *Delete:
		field = 3
	default:
		field = 4
	}
	return message{}.nested(field, step.encode())
}

// encode relies on the targets, and their operands' fields, being in the order of [Field].
func (c *Compare) encode() message {
	target := int64(c.Field - Version)
	m, operand := message{}.number(1, int64(c.Relation)).number(2, target).text(3, c.Key), protowire.Number(4+target)
	if c.Field == Value {
		m = m.nested(operand, message(c.Text))
	} else {
		m = m.present(operand, c.Number)
	}
	return m.text(64, c.End)
}

func (c *Compact) encode() message    { return message{}.number(1, c.Revision).flag(2, c.Physical) }
func (g *Grant) encode() message      { return message{}.number(1, g.TTL).number(2, g.ID) }
func (r *Revoke) encode() message     { return message{}.number(1, r.ID) }
func (k *KeepAlive) encode() message  { return message{}.number(1, k.ID) }
func (t *TimeToLive) encode() message { return message{}.number(1, t.ID) }
func (*HashKV) encode() message       { return nil }
func (*Status) encode() message       { return nil }
func (*Defragment) encode() message   { return nil }

// EncodeWatch returns the stream message that creates a watch.
func EncodeWatch(w *Watch) []byte {
	m := w.fields().number(3, w.Start).flag(4, w.ProgressNotify)
	if w.NoPut {
		m = m.present(5, 0)
	}
	if w.NoDelete {
		m = m.present(5, 1)
	}
	return message{}.nested(1, m.flag(6, w.PrevKV).number(7, w.ID))
}

// EncodeCancel returns the stream message that cancels a watch.
func EncodeCancel(id int64) []byte { return message{}.nested(2, message{}.number(1, id)) }

// EncodeProgress returns the stream message that asks for a progress notification.
func EncodeProgress() []byte { return message{}.nested(3, nil) }
