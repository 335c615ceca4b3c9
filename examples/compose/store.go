package main

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Put sets a key.
func (n *node) Put(ctx context.Context, request *PutRequest) (*PutReply, error) {
	if request.Key == "" {
		return nil, status.Error(codes.InvalidArgument, "the key is empty")
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return &PutReply{}, n.submit(ctx, &Entry{Key: request.Key, Value: request.Value})
}

// Get returns a key's value, or "". It commits an empty entry first, so that a deposed leader cannot answer.
func (n *node) Get(ctx context.Context, request *GetRequest) (*GetReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.submit(ctx, &Entry{}); err != nil {
		return nil, err
	}
	return &GetReply{Value: n.values[request.Key]}, nil
}

// submit proposes an entry and waits until it is committed. It releases the lock while it waits.
func (n *node) submit(ctx context.Context, e *Entry) error {
	if n.role != leader {
		return status.Error(codes.FailedPrecondition, "not the leader")
	}
	for index := n.propose(e); n.leads(e.Term) && ctx.Err() == nil; {
		if n.commit >= index {
			return nil
		}
		changed := n.changed
		n.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		n.mu.Lock()
	}
	return status.Error(codes.Unavailable, "the entry may or may not commit")
}
