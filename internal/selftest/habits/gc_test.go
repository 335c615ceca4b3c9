package main

import "raftsim/internal/util/collector"

func init() { collector.Seldom() }
