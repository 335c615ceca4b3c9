package where

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/source"
)

func TestStackShowsTheHolderOfAMutex(t *testing.T) {
	for body, held := range map[string]bool{
		"rf.mu.RLock(); defer rf.mu.RUnlock(); ; // a comment; block()":      true,
		"rf.mu.Lock(); if old {; rf.mu.Unlock(); return; }; block()":         true,
		"rf.mu.Lock(); dice.mu.Lock(); dice.mu.Unlock(); if a {; block(); }": true,

		"rf.mu.Lock(); rf.mu.Unlock(); block()":                                 false,
		"rf.mu.Lock(); if a {; rf.mu.Unlock(); }; if b {; return; }; block()":   false,
		"if a {; rf.mu.Lock(); } else {; block(); }":                            false,
		"dice.mu.Lock(); block()":                                               false,
		"rf.mu.Lock(); defer rf.mu.Unlock(); go func() {; block(); }()":         false,
		"rf.mu.Lock(); defer rf.mu.Unlock(); }; func (rf *Raft) g() {; block()": false,
	} {
		text := strings.ReplaceAll("package raft; func (rf *Raft) f() {; "+body+"; }", "; ", "\n")
		file := filepath.Join(t.TempDir(), "raft.go")
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		above, _, _ := strings.Cut(text, "block()")
		frame := Line{File: file, Number: strings.Count(above, "\n") + 1}
		frame.file = (&source.Finder{}).Find(&source.Table{Files: []string{file}}, file)
		lock := heldAt(frame, []mutex{{filepath.Dir(file), "rf", "mu"}})
		require.Equal(t, held, lock != nil, body)
		if held {
			require.Equal(t, 3, lock.Number, body)
		}
	}
}
