// This file replaces the tester's types that a clerk or a server of kvraft1 mentions.

package clnt

import raftsimRPC "LAB/labrpc"

// Clnt sends a clerk's calls to the servers, by their names.
type Clnt struct {
	Ends map[string]*raftsimRPC.ClientEnd
}

// Call reports whether the reply has arrived. As in the course, a call to an unknown server is lost.
func (c *Clnt) Call(server, method string, args, reply any) bool {
	end := c.Ends[server]
	return end != nil && end.Call(method, args, reply)
}

// TesterClnt only appears in functions that the tester calls.
type TesterClnt struct{}
