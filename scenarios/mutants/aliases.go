// Package mutants forwards to raftsim/internal/campaign/mutation.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package mutants

import (
	impl "raftsim/internal/campaign/mutation"
	scenarios "raftsim/scenarios"
)

type Catch = impl.Catch

type Checkout = impl.Checkout

type Compiler = impl.Compiler

func Dir(dir string) ([]*Mutant, error) { return impl.Dir(dir) }

func Drawn() ([]scenarios.File, error) { return impl.Drawn() }

type Edit = impl.Edit

var ErrNoGo = impl.ErrNoGo

var ErrNoSources = impl.ErrNoSources

var ErrStuck = impl.ErrStuck

const Extension = impl.Extension

const Folder = impl.Folder

type Hunter = impl.Hunter

type Mutant = impl.Mutant

func Name(argument string) string { return impl.Name(argument) }

func Open(dir string) (*Checkout, error) { return impl.Open(dir) }

type Package = impl.Package

func Parse(name string, text []byte) (*Mutant, error) { return impl.Parse(name, text) }

type Score = impl.Score

const SeedsPerHunt = impl.SeedsPerHunt

type Shrunk = impl.Shrunk

const SoundVariable = impl.SoundVariable

func Sum(catches []Catch) Score { return impl.Sum(catches) }

type Without = impl.Without

func Worlds() ([]scenarios.File, error) { return impl.Worlds() }
