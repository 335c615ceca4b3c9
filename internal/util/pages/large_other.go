//go:build !linux

// Package pages has the system fill in memory faster.
package pages

// Large does nothing here: there are no large pages to ask for.
func Large([]byte) {}
