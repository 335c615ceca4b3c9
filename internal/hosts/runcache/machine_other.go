//go:build !linux

package runcache

import (
	"errors"
	"io/fs"
	"time"
)

// Native programs run only on Linux, so there is no cache elsewhere.

func describeFile(info fs.FileInfo) (version string, changed time.Time) { return "", info.ModTime() }

func describeMachine() ([]string, error) { return nil, errors.ErrUnsupported }
