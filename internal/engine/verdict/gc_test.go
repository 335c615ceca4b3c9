package verdict_test

import "raftsim/internal/util/collector"

func init() { collector.Seldom() }
