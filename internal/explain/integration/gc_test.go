package integration_test

import "raftsim/internal/util/collector"

func init() { collector.Seldom() }
