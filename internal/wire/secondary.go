package wire

// GroupObserver is an [Observer] that also receives the messages of secondary groups. Other observers never see them.
type GroupObserver interface {
	SentInGroup(m *Message)
	DeliveredInGroup(m *Message)
}

// SentInGroup is [Tap.Sent] for a message of a secondary group.
func (t *Tap) SentInGroup(m *Message) { t.inGroup(m, GroupObserver.SentInGroup) }

// DeliveredInGroup is [Tap.Delivered] for a message of a secondary group.
func (t *Tap) DeliveredInGroup(m *Message) { t.inGroup(m, GroupObserver.DeliveredInGroup) }

func (t *Tap) inGroup(m *Message, report func(GroupObserver, *Message)) {
	if t.observer == nil {
		t.hold(func() { t.inGroup(m, report) })
	} else if o, ok := t.observer.(GroupObserver); ok {
		t.dialect.Normalize(m)
		report(o, m)
	}
}

// GroupCarrier is a packet whose messages may belong to any group.
type GroupCarrier interface {
	// GroupMessages returns the messages of all groups, which must not be modified.
	GroupMessages() []*Message
}
