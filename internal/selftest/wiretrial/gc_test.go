package wiretrial

import "raftsim/internal/util/collector"

func init() { collector.Seldom() }
