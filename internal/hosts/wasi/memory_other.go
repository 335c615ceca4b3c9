//go:build !unix

package wasi

import "github.com/tetratelabs/wazero/experimental"

func reserve(size uint64) experimental.LinearMemory { return &heapMemory{most: size} }
