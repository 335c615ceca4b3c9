package faultmodel

import (
	"cmp"
	"reflect"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// maxDuration is the longest time that a scenario file can express.
const maxDuration = 24 * time.Hour

// serverSlowdown brings the usual election timeout of 150 ms into the range that real servers are built for: above
// TCP's retransmission timeout of 200 ms, and comparable to their own reconnection delays.
const serverSlowdown = 5

// WithTimeouts returns s with the subject's fixed timeouts in place of its own, or s itself if the subject has none.
func WithTimeouts(s *script.Scenario, under *subject.Subject) *script.Scenario {
	if under == nil || !under.Timing.Fixed() {
		return s
	}
	t := under.Timing
	out := *s
	out.Cluster.ElectionTimeout = script.DurationRange{Min: t.ElectionMin, Max: cmp.Or(t.ElectionMax, 2*t.ElectionMin)}
	out.Cluster.Heartbeat = cmp.Or(t.Heartbeat, t.ElectionMin/3)
	return &out
}

// OwnTiming reports whether a subject needs slower scenarios than the built-in Raft; see [Stretch].
func OwnTiming(under *subject.Subject) bool {
	return under != nil && under.Timing != (subject.Timing{}) || under.Capabilities().Has(capability.Streams)
}

// Stretch slows a scenario down by the smallest whole factor that gives the subject as many elections as the scenario
// was written for. Clients slow down too, so the number of operations stays the same. The base network does not: a long
// election timeout says nothing about how long a node waits for a reply. It is made faster if the subject's RPC
// deadlines require that. Stretch does not modify s.
func Stretch(s *script.Scenario, under *subject.Subject) *script.Scenario {
	s = stretch(s, under)
	cluster, latency := under.Capabilities().Cluster, s.Network.Latency
	if limit := cluster.FitLatency(latency.Max); limit < latency.Max {
		s = new(*s)
		s.Network.Latency = script.DurationRange{Min: min(latency.Min, limit/2), Max: limit}
	}
	return s
}

func stretch(s *script.Scenario, under *subject.Subject) *script.Scenario {
	if under.Capabilities().Has(capability.Streams) && !under.Timing.Fixed() {
		s = slowed(s, min(serverSlowdown, maxDuration/s.Duration))
	}
	if under == nil || under.Timing == (subject.Timing{}) {
		return s
	}
	written := s.Cluster.ElectionTimeout.Max
	s = WithTimeouts(s, under)
	needed := s.Cluster.ElectionTimeout.Max + under.Timing.Startup
	factor := min((needed+written-1)/written, maxDuration/s.Duration)
	if factor <= 1 {
		return s
	}
	out := slowed(s, factor)
	out.Cluster = s.Cluster
	out.Cluster.SessionTTL = min(s.Cluster.SessionTTL*factor, maxDuration)
	out.Network = s.Network
	return out
}

// slowed returns a copy of s in which every duration is multiplied by factor.
func slowed(s *script.Scenario, factor time.Duration) *script.Scenario {
	out := *s
	scale(reflect.ValueOf(&out).Elem(), factor)
	if every := out.Clients.Every; every > 0 {
		// A file states the rate in thousandths of a request per second. Round to that, so a saved scenario replays.
		const unit = 1000 * time.Second
		out.Clients.Every = unit / max(unit/every, 1)
	}
	return &out
}

// scale multiplies every duration reachable from v, copying whatever v shares with the original scenario.
func scale(v reflect.Value, factor time.Duration) {
	if !v.CanSet() || v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.Int64:
		if d, ok := v.Interface().(time.Duration); ok {
			limit := maxDuration / factor
			v.SetInt(int64(min(max(d, -limit), limit) * factor))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			scale(v.Field(i), factor)
		}
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for i := range v.Len() {
			scale(v.Index(i), factor)
		}
	case reflect.Pointer, reflect.Interface:
		target := reflect.New(v.Elem().Type())
		target.Elem().Set(v.Elem())
		scale(target.Elem(), factor)
		if v.Kind() == reflect.Interface {
			target = target.Elem()
		}
		v.Set(target)
	}
}
