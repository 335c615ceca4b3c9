// Package wasi forwards to raftsim/internal/hosts/wasi.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package wasi

import (
	impl "raftsim/internal/hosts/wasi"
	vfs "raftsim/internal/linux/kernel/vfs"
)

const Access = impl.Access

const Again = impl.Again

const BadFile = impl.BadFile

func Compile(code []byte, memory uint64) (*Program, error) { return impl.Compile(code, memory) }

func End() { impl.End() }

func EndSpinning() { impl.EndSpinning() }

type Entry = impl.Entry

type Errno = impl.Errno

const Exists = impl.Exists

type Exit = impl.Exit

const Fault = impl.Fault

type File = impl.File

const Forever = impl.Forever

const IO = impl.IO

const IllegalSeek = impl.IllegalSeek

const Invalid = impl.Invalid

const IsDirectory = impl.IsDirectory

const Loop = impl.Loop

const MaxFile = impl.MaxFile

const NameTooLong = impl.NameTooLong

func NewTree(room int64) *Tree { return impl.NewTree(room) }

const NoEntry = impl.NoEntry

const NoSpace = impl.NoSpace

const NotCapable = impl.NotCapable

const NotDirectory = impl.NotDirectory

const NotEmpty = impl.NotEmpty

const NotPermitted = impl.NotPermitted

const NotSocket = impl.NotSocket

const NotSupported = impl.NotSupported

func Open(path string, memory uint64) (*Program, error) { return impl.Open(path, memory) }

const Pipe = impl.Pipe

type Program = impl.Program

type Start = impl.Start

type Store = impl.Store

const Success = impl.Success

func ThreadsHint(output string) string { return impl.ThreadsHint(output) }

const TooBig = impl.TooBig

type Tree = impl.Tree

func TreeOf(files *vfs.FS, room int64) *Tree { return impl.TreeOf(files, room) }

type World = impl.World
