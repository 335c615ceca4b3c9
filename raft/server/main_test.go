package server

import (
	"testing"

	"raftsim/internal/util/tier"
)

func TestMain(m *testing.M) {
	tier.Overlap(6)
	m.Run()
}
