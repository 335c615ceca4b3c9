package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"time"
)

const (
	termFile = "term.json"
	logFile  = "log.json"
	pinFile  = "pin.json"
)

var pinSilences = options.add("pin-silences",
	"a bug: an unsynced file follows the term, and a node that finds its data at the start stays silent")

type termState struct {
	Term     int    `json:"term"`
	VotedFor string `json:"votedFor"`
}

func (n *node) load() error {
	if err := storages.enable(split(*storageNames)); err != nil {
		return fmt.Errorf("%w; -storage takes one of\n%s", err, storages)
	}
	// A process that was killed between a rename and its sync leaves a file that is visible but not yet durable.
	if err := syncDir(n.dir); err != nil {
		return err
	}
	if pinSilences.on {
		if info, err := os.Stat(filepath.Join(n.dir, pinFile)); err == nil && info.Size() > 0 {
			time.Sleep(time.Hour)
		}
	}
	var state termState
	if err := readFile(filepath.Join(n.dir, termFile), &state); err != nil {
		return err
	}
	n.term, n.votedFor = state.Term, state.VotedFor
	if bootDropsVote.on {
		n.save(termFile, func() any { return termState{Term: n.term} })
	}
	if *storageNames != "" {
		return n.loadJournal()
	}
	return readFile(filepath.Join(n.dir, logFile), &n.log)
}

func (n *node) saveTerm() {
	n.save(termFile, func() any {
		state := termState{Term: n.term, VotedFor: n.votedFor}
		if termNotSaved.on {
			state.Term = 0
		}
		if voteNotSaved.on {
			state.VotedFor = ""
		}
		return state
	})
	if pinSilences.on {
		time.Sleep(time.Millisecond) // so that this change is the later one
		if err := os.WriteFile(filepath.Join(n.dir, pinFile), []byte("pin"), 0o600); err != nil {
			log.Fatalf("cannot save %s: %v", pinFile, err)
		}
	}
}

func (n *node) saveLog() {
	if *storageNames != "" {
		n.saveJournal()
		return
	}
	n.save(logFile, func() any { return n.log })
}

// save makes the result of state durable. A node that cannot do so exits.
func (n *node) save(name string, state func() any) {
	write := func() {
		err := replaceFile(filepath.Join(n.dir, name), state())
		if err != nil && (savesAgain.on || compactionStaysBusy.on || proposalsStayBlocked.on || appendsStayRefused.on) {
			n.saveFailed = true
			err = replaceFile(filepath.Join(n.dir, name), state())
		}
		if err != nil && !saveErrorIgnored.on {
			log.Fatalf("cannot save %s: %v", name, err)
		}
	}
	if savedAfterReply.on {
		n.spawn(func() {
			n.sleep(n.heartbeat)
			write()
		})
		return
	}
	write()
}

// readFile leaves value unchanged if the file is missing or empty.
func readFile(path string, value any) error {
	data, err := os.ReadFile(path)
	if err != nil && !meansFirstStart(err) {
		return err
	}
	if len(data) == 0 {
		return nil
	}
	decode := json.Unmarshal
	if termPointer.on && filepath.Base(path) == termFile {
		decode = decodePointed
	}
	if err := decode(data, value); err != nil {
		return fmt.Errorf("cannot read %s: %w", path, err)
	}
	return nil
}

func replaceFile(path string, value any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return replaceBytes(path, data)
}

func replaceBytes(path string, data []byte) error {
	if termInPlace.on && filepath.Base(path) == termFile {
		return overwrite(path, data)
	}
	if termPointer.on && filepath.Base(path) == termFile {
		return appendPointed(path, data)
	}
	f, err := createTemporary(path + ".tmp")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err == nil && !noFileSync.on && !(snapshotUnsynced.on && filepath.Base(path) == snapshotFile) {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	if removeBeforeRename.on {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := os.Rename(f.Name(), path); err != nil && !renameErrorIgnored.on {
		return err
	}
	if noDirSync.on || renamesOneSync.on && filepath.Base(path) == snapshotFile {
		return nil
	}
	return syncDir(filepath.Dir(path))
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
