package spec

// Reads that leave no entry in the log (dissertation §6.4), and leases (§6.4.1). raft.tla has neither.

// ReadRequest delivers a client's read to a server.
func ReadRequest(s *State, b *Bounds, i Node) bool {
	v := s.At(i)
	if int(s.Reads) >= b.Reads || v.Read.ID != 0 {
		return false
	}
	s.Reads++
	v.Read = Read{ID: ReadID(s.Reads), Floor: s.Committed.Len}
	return true
}

// ReadIndex records the leader's commit index for a local read and starts a heartbeat round.
func ReadIndex(s *State, b *Bounds, i Node) bool {
	r := &s.At(i).Read
	return r.ID != 0 && !r.Known && note(s, b, i, i, r.ID)
}

// RequestReadIndex asks another server for a read index.
func RequestReadIndex(s *State, _ *Bounds, i, j Node) bool {
	v := s.At(i)
	if v.Role == Leader || v.Read.ID == 0 || v.Read.Known {
		return false
	}
	return s.send(Message{Kind: ReadIndexRequest, From: i, To: j, Read: v.Read.ID})
}

// HandleReadIndexRequest is like ReadIndex, for another server's read.
func HandleReadIndexRequest(s *State, b *Bounds, m Message) bool {
	return m.Kind == ReadIndexRequest && note(s, b, m.To, m.From, m.Read)
}

// note has a leader note its commit index for a read, once that is no lower than any before its term.
func note(s *State, b *Bounds, i, from Node, id ReadID) bool {
	v := s.At(i)
	if v.Role != Leader || v.Noted.From != Nobody || !committedOwn(v) || int(v.Round) >= b.Reads {
		return false
	}
	v.Round++
	v.Noted = Inquiry{From: from, ID: id, Index: v.Commit, Round: v.Round}
	return true
}

// ConfirmLeader acknowledges a current or earlier heartbeat round of the term's leader. With leases, it also grants a
// lease.
func ConfirmLeader(s *State, b *Bounds, j, leader Node, round Round) bool {
	v, l := s.At(j), s.At(leader)
	if l.Role != Leader || l.Term != v.Term || round > l.Round {
		return false
	}
	if b.Leases {
		v.Promise = v.Term
	}
	return s.send(Message{Kind: ConfirmLeaderResponse, From: j, To: leader, Term: v.Term, Round: round})
}

func eachRound(s, next *State, b *Bounds, yield Yield) {
	for _, j := range b.nodes() {
		for _, i := range b.nodes() {
			for round := Round(1); i != j && round <= s.At(i).Round; round++ {
				if *next = *s; ConfirmLeader(next, b, j, i, round) {
					yield(j, i)
				}
			}
		}
	}
}

// HandleConfirmLeaderResponse records the acknowledgement of a heartbeat round.
func HandleConfirmLeaderResponse(s *State, _ *Bounds, m Message) bool {
	v := s.At(m.To)
	if m.Kind != ConfirmLeaderResponse || m.Term != v.Term || v.Role != Leader {
		return false
	}
	last := &v.Confirmed[m.From-1]
	*last = max(*last, m.Round)
	return true
}

// ConfirmRead releases a read index once a majority has acknowledged its round or a later one.
func ConfirmRead(s *State, b *Bounds, i Node) bool {
	v := s.At(i)
	acks := SetOf(i)
	for _, j := range b.nodes() {
		if j != i && ConfirmsRead(v.Confirmed[j-1], v.Noted.Round) {
			acks |= SetOf(j)
		}
	}
	return v.Noted.From != Nobody && s.Configuration(i).Agree(acks) && tell(s, i)
}

// LeaseRead releases a read index without a heartbeat round while a majority honors the lease. The model has no clocks;
// an implementation must ensure that the leader's lease expires before the followers' leases.
func LeaseRead(s *State, b *Bounds, i Node) bool {
	return b.Leases && s.At(i).Noted.From != Nobody && s.Configuration(i).Agree(promised(s, i)) && tell(s, i)
}

// promised are those who keep to a leader, itself included.
func promised(s *State, i Node) Set {
	who := SetOf(i)
	for k := range s.Servers {
		if s.Servers[k].Promise == s.At(i).Term {
			who |= SetOf(Node(k + 1))
		}
	}
	return who
}

// tell has a leader pass on the index that it noted.
func tell(s *State, i Node) bool {
	v := s.At(i)
	q := v.Noted
	v.Noted = Inquiry{}
	if q.From != i {
		return s.send(Message{Kind: ReadIndexResponse, From: i, To: q.From, Index: q.Index, Read: q.ID})
	}
	learn(v, q.ID, q.Index)
	return true
}

// HandleReadIndexResponse accepts a read index if it matches the server's pending read.
func HandleReadIndexResponse(s *State, _ *Bounds, m Message) bool {
	return m.Kind == ReadIndexResponse && learn(s.At(m.To), m.Read, m.Index)
}

func learn(v *Server, id ReadID, index Index) bool {
	if v.Read.ID != id {
		return false
	}
	v.Read.Known, v.Read.Index = true, index
	return true
}

// Apply applies one entry to the state machine.
func Apply(s *State, b *Bounds, i Node) bool {
	v := s.At(i)
	if b.Reads == 0 || v.applied() >= v.Commit {
		return false
	}
	v.Applied = v.applied() + 1
	return true
}

// applied is up to where a state machine is: what a snapshot stands for it holds.
func (v *Server) applied() Index { return max(v.Applied, v.Base) }

// ServeRead responds to a read from the state machine.
func ServeRead(s *State, _ *Bounds, i Node) bool {
	r := &s.At(i).Read
	return r.Known && MayServe(s.At(i).applied(), r.Index) && serve(s, i)
}

func serve(s *State, i Node) bool {
	v := s.At(i)
	if seen := v.applied(); seen < v.Read.Floor && s.Missed.Server == Nobody {
		s.Missed = Missed{i, seen, v.Read.Floor}
	}
	v.Read = Read{}
	return true
}

// EndPromise releases a server from a lease, through expiry or a leadership transfer.
func EndPromise(s *State, _ *Bounds, i Node) bool {
	v := s.At(i)
	was := v.Promise
	v.Promise = 0
	return was != 0
}
