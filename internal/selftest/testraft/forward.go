package main

import (
	"errors"
	"io"
	"net/http"
	"slices"
)

// forwardedRead is a read that a follower has passed on. result is valid once done is closed.
type forwardedRead struct {
	result
	done chan struct{}
}

// forwardRead asks the other voters in turn for a key.
func (n *node) forwardRead(r *http.Request, key string) result {
	if forwardedReadHangs.on {
		<-r.Context().Done()
		return timedOut
	}
	read := &forwardedRead{notLeader, make(chan struct{})}
	known, pending := n.forwarded.LoadOrStore(key, read)
	if earlier := known.(*forwardedRead); pending && forwardedReadShared.on {
		<-earlier.done
		return earlier.result
	}
	defer close(read.done)
	defer n.forwarded.CompareAndDelete(key, read)
	n.mu.Lock()
	voters := slices.Clone(n.members.voters)
	n.mu.Unlock()
	for _, peer := range voters {
		if peer != n.address && read.result == notLeader {
			read.result = n.readAt(peer, key)
		}
	}
	return read.result
}

func (n *node) readAt(peer, key string) result {
	response, err := n.client.Get("http://" + resolve(peer) + "/kv/" + key + "?forwarded")
	if err != nil {
		return notLeader
	}
	body, err := io.ReadAll(response.Body)
	if errors.Join(err, response.Body.Close()) != nil {
		return notLeader
	}
	return result{response.StatusCode, string(body)}
}
