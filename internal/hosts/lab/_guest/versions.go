// This file adapts the service of kvraft1, whose Put names the version that it replaces. It reports each call and
// return of a clerk, from which the monitor checks the versions.

package main

import (
	"fmt"
	"sync"

	labrpc "LAB/labrpc"
	tester "LAB/persister"
	solution "LAB/service"
)

// maxConflicts bounds the attempts of a write whose key other clerks keep changing.
const maxConflicts = 8

// shufflesServers is clear because the tester lists the servers in order.
const shufflesServers = false

type clerkAPI struct {
	get func(key string) (value string, version uint64, err string)
	put func(key, value string, version uint64) (err string)
}

type layout struct {
	mu sync.Mutex
	// versions holds the highest version of each key that this process has seen. Only putAhead names a later one.
	versions   map[string]uint64
	operations int
}

func makeClerk(ends []*labrpc.ClientEnd) clerkAPI {
	client := &tester.Clnt{Ends: map[string]*labrpc.ClientEnd{}}
	var names []string
	for i, end := range ends {
		names = append(names, fmt.Sprint("server-0-", i))
		client.Ends[names[i]] = end
	}
	ck := solution.MakeClerk(client, names)
	return adaptClerk(ck.Get, ck.Put)
}

func adaptClerk[Version ~uint64 | ~int64 | ~int, Err ~string](
	get func(string) (string, Version, Err), put func(string, string, Version) Err,
) clerkAPI {
	return clerkAPI{
		get: func(key string) (string, uint64, string) {
			value, version, err := get(key)
			return value, uint64(version), string(err)
		},
		put: func(key, value string, version uint64) string { return string(put(key, value, Version(version))) },
	}
}

func startServer(n *node, maxraftstate int) (receivers []any) {
	for _, receiver := range solution.StartKVServer(n.peers, 0, n.me, n.persister, maxraftstate) {
		receivers = append(receivers, receiver)
	}
	return receivers
}

// observe records a version of a key, and returns the highest so far.
func (l *layout) observe(key string, version uint64) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.versions == nil {
		l.versions = map[string]uint64{}
	}
	l.versions[key] = max(l.versions[key], version)
	return l.versions[key]
}

// newID returns a name that no other operation of the run has.
func (s *service) newID() string {
	s.layout.mu.Lock()
	defer s.layout.mu.Unlock()
	s.layout.operations++
	return fmt.Sprintf("%d.%d.%d", s.me+1, s.notes.Boots, s.layout.operations)
}

func (s *service) get(c *clerk, key string) (value string, ok bool) {
	id := s.newID()
	c.begin(nil)
	report("clerk %s calls Get %q", id, key)
	value, version, err := c.api.get(key)
	if err == "ErrNoKey" {
		value, version = "", 0
	} else if err != "OK" {
		report("clerk gives up Get %q with %q after %d calls", key, err, c.callCount())
		return err, false
	}
	report("clerk %s got %.40q at version %d", id, value, version)
	s.layout.observe(key, version)
	return value, true
}

func (s *service) put(c *clerk, key, value string, version uint64, loses func(int, string) bool) (err string) {
	id := s.newID()
	c.begin(loses)
	report("clerk %s calls Put %q %.40q at version %d", id, key, value, version)
	err = c.api.put(key, value, version)
	report("clerk %s returns %q after %d calls", id, err, c.callCount())
	switch err {
	case "OK":
		s.layout.observe(key, version+1)
	case "ErrVersion", "ErrMaybe", "ErrNoKey":
	default:
		report("clerk gives up Put %q with %q after %d calls", key, err, c.callCount())
	}
	return err
}

// perform turns a write into a Put at the latest known version, and reads the version after each conflict.
func (s *service) perform(c *clerk, op operation) string {
	if op.verb == "get" {
		value, ok := s.get(c, op.key)
		if !ok {
			return "Get returned the error " + value
		}
		return "ok " + value
	}
	for range maxConflicts {
		switch err := s.put(c, op.key, op.value, s.layout.observe(op.key, 0), nil); err {
		case "OK":
			return "ok"
		case "ErrVersion":
			s.get(c, op.key)
		default:
			return "Put returned " + err
		}
	}
	return notLeader + ", or too many conflicts: every Put returned ErrVersion"
}

// loseReplies runs a Put whose first reply from each server is lost, so that its retry meets its own version.
func (s *service) loseReplies() {
	key, c := fmt.Sprint("retry", s.me+1), s.newClerk(false)
	s.get(c, key) // waits for a leader
	s.put(c, key, "x", 0, func(n int, _ string) bool { return n <= len(s.peers) })
	s.get(c, key)
}

// probeErrors runs each kind of operation during an outage, and a Put with a future version.
func (s *service) probeErrors() {
	go s.runInOutage(func(c *clerk, key string) { s.get(c, key) })
	go s.runInOutage(func(c *clerk, key string) { s.put(c, key, "x", 0, nil) })
	s.putAhead()
}

// putAhead names a version that a key never reaches, before and after it creates that key. No other clerk writes it.
func (s *service) putAhead() {
	const ahead, value = 2, "ahead"
	key, c := fmt.Sprint("ahead", s.me+1), s.newClerk(true)
	for version := range uint64(ahead) {
		if version > 0 && s.put(c, key, "x", version-1, nil) != "OK" {
			return
		}
		c.begin(nil)
		err := c.api.put(key, value, ahead)
		c.begin(nil)
		if read, _, _ := c.api.get(key); err == "OK" || read == value {
			report("accepted version %d of %q at version %d", ahead, key, version)
		} else if version == 0 && err == "ErrVersion" { // the course's tests of this lab accept it
			report("warning: a Put of a missing key with a version above 0 returned ErrVersion; the lab asks for ErrNoKey")
		}
	}
}
