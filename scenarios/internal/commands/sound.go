package commands

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"

	"github.com/spf13/cobra"

	"raftsim/scenarios"
	"raftsim/scenarios/script"
	"raftsim/scenarios/shrink"
)

// A raftsim with a fault asks one without: while it shrinks, whether what is left shows the fault or fails whatever the core; and when it explains a run,
// where the two cores part. The one with the fault was started by the other, which told where it is; it starts it again, and asks by lines of JSON.

// soundQuestion is a scenario without mutant, and the seed to play it with.
type soundQuestion struct {
	Scenario string `json:"scenario"`
	Seed     uint64 `json:"seed"`
	// Steps asks for the steps of the run up to an event, instead of whether anything is wrong.
	Steps uint64 `json:"steps,omitempty"`
	// Effects asks for what one event does.
	Effects uint64 `json:"effects,omitempty"`
}

// soundAnswer says whether nothing was wrong, or why that could not be found out.
type soundAnswer struct {
	Sound   bool             `json:"sound"`
	Steps   []scenarios.Step `json:"steps,omitempty"`
	Effects []string         `json:"effects,omitempty"`
	Error   string           `json:"error,omitempty"`
}

// mostQuestion bounds the length of a question, in bytes.
const mostQuestion = 32 << 20

// soundCommand is not for people.
func soundCommand(s Streams) *cobra.Command {
	return &cobra.Command{
		Use:    "sound",
		Short:  "Answer whether scenarios show nothing wrong",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			questions := bufio.NewScanner(s.In)
			questions.Buffer(nil, mostQuestion)
			for questions.Scan() {
				var q soundQuestion
				var a soundAnswer
				err := json.Unmarshal(questions.Bytes(), &q)
				switch {
				case err != nil:
				case q.Steps > 0:
					var file scenarios.File
					if file, err = scenarios.Parse("scenario", []byte(q.Scenario)); err == nil {
						a.Steps = file.Steps(q.Seed, scenarios.Options{}, q.Steps)
					}
				case q.Effects > 0:
					var file scenarios.File
					if file, err = scenarios.Parse("scenario", []byte(q.Scenario)); err == nil {
						a.Effects = file.Effects(q.Seed, scenarios.Options{}, q.Effects)
					}
				default:
					a.Sound, err = shrink.Sound([]byte(q.Scenario), q.Seed)
				}
				if err != nil {
					a.Error = err.Error()
				}
				if err := s.PrintJSON(a); err != nil {
					return err
				}
			}
			return questions.Err()
		},
	}
}

// askSound returns how to ask the raftsim without the fault whether a scenario shows nothing wrong, nil where this is it or none is known, and what
// ends that one.
func askSound() (ask func([]byte, uint64) (bool, error), end func(), err error) {
	put, end, err := soundProcess()
	if put == nil || err != nil {
		return nil, end, err
	}
	return func(text []byte, seed uint64) (bool, error) {
		a, err := put(soundQuestion{Scenario: string(text), Seed: seed})
		return a.Sound, err
	}, end, nil
}

// soundProcess starts the raftsim without the fault and returns how to put questions to it, nil where this is it or none is known, and what ends it.
func soundProcess() (put func(soundQuestion) (soundAnswer, error), end func(), err error) {
	path := os.Getenv(unmutatedVariable)
	if Mutated == "" || path == "" {
		return nil, func() {}, nil
	}
	cmd := exec.Command(path, "sound")
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, nil, fmt.Errorf("the raftsim without the fault cannot be asked: %w", err)
	}
	questions, answers := json.NewEncoder(in), json.NewDecoder(out)
	put = func(q soundQuestion) (soundAnswer, error) {
		var a soundAnswer
		err := questions.Encode(q)
		if err == nil {
			err = answers.Decode(&a)
		}
		if err == nil && a.Error != "" {
			err = errors.New(a.Error)
		}
		if err != nil {
			return a, fmt.Errorf("the raftsim without the fault, %s, does not answer: %w", path, err)
		}
		return a, nil
	}
	end = func() {
		in.Close()
		_, _ = io.Copy(io.Discard, out)
		_ = cmd.Wait()
	}
	return put, end, nil
}

var ofMutant = regexp.MustCompile(`(?m)^mutant:.*$`)

// compare has a replay know where the core without the fault goes another way, if this is one with a fault. What keeps it from finding out is no reason to
// tell less of the run.
func compare(again *scenarios.Replay, file scenarios.File, seed uint64) {
	to := again.Needs()
	if to == 0 || Mutated == "" {
		return
	}
	put, end, err := soundProcess()
	if put == nil || err != nil {
		return
	}
	defer end()
	text := file.Source
	if text == nil {
		text = script.Format(file.With(seed))
	}
	// An empty line in its place: what the scenario says of itself has the lines of the file.
	q := soundQuestion{Scenario: string(ofMutant.ReplaceAll(text, nil)), Seed: seed, Steps: to}
	a, err := put(q)
	if err != nil {
		return
	}
	again.PartFrom(a.Steps)
	if q.Steps, q.Effects = 0, again.Parted(); q.Effects == 0 {
		return
	}
	if a, err = put(q); err == nil {
		again.Instead(a.Effects)
	}
}
