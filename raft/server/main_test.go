package server

import (
	"testing"

	"raftsim/internal/util/tier"
)

func TestMain(m *testing.M) {
	// Tests that move many megabytes stay serial, because they would delay the heartbeats of the others.
	tier.Overlap(4)
	m.Run()
}
