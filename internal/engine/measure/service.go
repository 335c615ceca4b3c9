package measure

import "time"

// Service counts the requests that end after a time, by whether a client would call them served.
type Service struct {
	From, Patience time.Duration
	// Prompt requests were answered within Patience. Failed ones took longer, or were abandoned.
	Prompt, Failed uint64
}

func (s *Service) add(start, end time.Duration, answered bool) {
	switch {
	case end < s.From:
	case answered && end-start <= s.Patience:
		s.Prompt++
	default:
		s.Failed++
	}
}

// TrackService sets the bounds of [ServiceOf] before the run starts.
func (r *Recorder) TrackService(from, patience time.Duration) {
	r.service = Service{From: from, Patience: patience}
}

// ServiceOf returns the counts so far. A request in flight counts once it is overdue.
func ServiceOf(r *Recorder, now time.Duration) Service {
	s := r.service
	for _, q := range r.requests {
		if q.active && now-q.since > s.Patience {
			s.Failed++
		}
	}
	return s
}

// Leaderless returns for how long the cluster has had no leader.
func (r *Recorder) Leaderless(now time.Duration) time.Duration {
	if r.led {
		return 0
	}
	return now - r.leaderLost
}
