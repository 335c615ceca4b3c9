package main

import (
	"cmp"
	"errors"
	"time"

	"raftsim/raft/replica"
)

// batchDelay is the value of --batch-delay, stored as in [replica.Options], where 0 means the default.
type batchDelay time.Duration

func (b *batchDelay) Type() string { return "duration" }

func (b *batchDelay) String() string {
	return max(cmp.Or(time.Duration(*b), replica.DefaultBatchDelay), 0).String()
}

func (b *batchDelay) Set(text string) error {
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return errors.New("want a duration such as 5ms, or 0 to turn batching off")
	}
	*b = batchDelay(cmp.Or(d, replica.NoBatching))
	return nil
}
