package server

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"raftsim/internal/wire/scripted"
)

var shippedDecoders = sync.OnceValues(scripted.Shipped)

// loadDecoders loads wire.decoder and the shipped decoders. name is the server file, and dir its directory or "".
func (s *Description) loadDecoders(name, dir string) (err error) {
	if s.file.Wire.None {
		return nil
	}
	if s.decoders, err = shippedDecoders(); err != nil || s.file.Wire.Decoder.Line == 0 {
		return err
	}
	file := s.file.Wire.Decoder
	path := file.Text
	if !filepath.IsAbs(path) {
		path = filepath.Join(dir, path)
	}
	source, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("%s:%d: cannot read wire.decoder: %w", name, file.Line, err)
	}
	own, err := scripted.Load(file.Text, source)
	if err != nil {
		return err
	}
	s.programs.Hash(source)
	s.decoders = slices.Concat([]*scripted.Decoder{own}, s.decoders)
	return nil
}
