package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"google.golang.org/protobuf/proto"
)

const stateFile = "state"

// load returns the saved state, or that of a new node.
func load(dir string) (*State, error) {
	data, err := os.ReadFile(filepath.Join(dir, stateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return &State{Log: []*Entry{{}}}, nil
	}
	if err != nil {
		return nil, err
	}
	state := &State{}
	return state, proto.Unmarshal(data, state)
}

// save replaces the file atomically. Writing the whole log each time is slow, but simple.
func save(dir string, state *State) error {
	data, err := proto.Marshal(state)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, stateFile)
	f, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), path); err != nil {
		return err
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
