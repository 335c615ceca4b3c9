//go:build !linux

package wasi

func zero(memory []byte) { clear(memory) }
