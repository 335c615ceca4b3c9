package commands

import (
	"context"
	"time"

	"raftsim/internal/util/abandon"
)

// overtime is the time that runs in progress get to finish after --time. With [abandon.Grace], it leaves enough time
// for the report of a command that has to end within two seconds.
const overtime = time.Second

// limitTime implements --time. No run may start once starting is done, and runs must stop once running is done.
func limitTime(ctx context.Context, limit time.Duration) (starting, running context.Context, release func()) {
	deadline := time.Now().Add(max(limit, 0))
	running, stopRunning := context.WithDeadline(ctx, deadline.Add(overtime))
	running = abandon.After(running, abandon.Grace)
	starting, stopStarting := context.WithDeadline(running, deadline)
	return starting, running, func() {
		stopStarting()
		stopRunning()
	}
}
