package direct

import (
	"slices"
	"time"

	"raftsim/internal/model/statemachine"
)

// A sample describes a log for the start-up trials. It depends on no run's seed.
type sample struct {
	commands int
	// start is the first value of Turn.Now.
	start time.Duration
	// jumps lets Turn.Now jump ahead. A run lasts seconds, so no realistic lease expires in it.
	jumps bool
}

// draws returns the sample's source of random numbers in [0,n).
func (s sample) draws(stream uint64) func(n int) int {
	state := uint64(s.commands)<<8 | stream
	return func(n int) int {
		state = state*6364136223846793005 + 1442695040888963407 // Knuth's MMIX generator
		return int(state>>33) % max(n, 1)
	}
}

// The streams of a sample. A sample without jumps draws the same commands, and so is a control for them.
const (
	commandStream = iota
	timeStream
	planStream
)

// times returns the values of Turn.Now. Jumps are rare, so that short leases still span several commands. Together they
// stay below 24 days, whose milliseconds fit an int32.
func (s sample) times() (times []time.Duration) {
	const commandsPerJump, longestInterval = 40, 20 * time.Millisecond
	jumps := [...]time.Duration{time.Minute, 25 * time.Hour, 10 * time.Second, time.Hour, 10 * time.Minute, 6 * time.Hour}
	draw, now := s.draws(timeStream), s.start
	for i := 1; i <= s.commands; i++ {
		now += time.Duration(1 + draw(int(longestInterval)))
		times = append(times, now)
		if s.jumps && i%commandsPerJump == 0 {
			now += jumps[i/commandsPerJump%len(jumps)]
		}
	}
	return times
}

// generate returns the commands and queries of several clients, which take turns, with one machine's results. After a
// failure of Apply, the log ends with its command.
func (t *Tester) generate(s sample) (log []step, f *Failure) {
	const clients = 5
	var m *statemachine.Machine
	f = t.using(func() {
		var generators [clients]statemachine.Generator
		var last [clients]*string
		m = new(t.Spec.New())
		draw := s.draws(commandStream)
		for i, now := range s.times() {
			c := i % clients
			if generators[c] == nil {
				generators[c] = t.Spec.NewClient()
			}
			command, err := generators[c](statemachine.Turn{Client: c + 1, Serial: i + 1, Now: now, Last: last[c], Draw: draw})
			must("Generate", err)
			log = append(log, step{Op: statemachine.Apply, Command: command})
			log[i].Result = t.apply(m, command)
			last[c] = new(log[i].Result)
			if t.Spec.ReadOnly != nil && t.Spec.ReadOnly(command) && !statemachine.QueriesLogged(t.Spec) {
				log[i].Op = statemachine.Query
			}
		}
	}, &m)
	return log, f
}

// trySamples runs the trials without waits on several samples, and returns their first failure, or nil. A sample with
// jumps follows the same one without, so that they can be named as a cause.
func (t *Tester) trySamples(r *Reply) *Failure {
	for _, commands := range []int{100, 1000} {
		s := sample{commands: commands}
		steady, cut := t.generate(s)
		if cut != nil { // the user's scenarios may need fewer clients or commands, so only a run can show a bug
			steady = steady[:max(len(steady)-1, 0)]
		}
		for f := range t.Failures(steady, s.draws(planStream)) {
			return f
		}
		if cut != nil {
			t.limitSample(cut)
			return nil
		}
		s.jumps = true
		jumping, cut := t.generate(s)
		if sameCommands(steady, jumping) {
			continue
		}
		for f := range t.Failures(jumping, s.draws(planStream)) {
			f.Note = "Turn.Now had jumped ahead, as it does only in the trials before the runs"
			return f
		}
		if cut != nil {
			t.limitSample(cut)
		} else if r.ModelLimit == (Limit{}) {
			r.ModelLimit = t.checkJumps(jumping)
		}
	}
	return nil
}

func sameCommands(a, b []step) bool {
	return slices.EqualFunc(a, b, func(x, y step) bool { return x.Command == y.Command })
}

func (t *Tester) limitSample(f *Failure) {
	t.limitClock(Limit{
		Reason: "the commands for the trials ended early, because " + statemachine.Abridge(f.Text),
		Remedy: "accept 5 clients, 1,000 commands and any Turn.Now",
	})
}

// checkJumps checks the results of a sample with jumps. A model need only cover the seconds that a run lasts, so a
// rejection does not prove a bug.
func (t *Tester) checkJumps(log []step) Limit {
	f := t.checkModel(onBoth(log))
	if f == nil {
		return Limit{}
	}
	return Limit{
		Reason: "the model rejects a result after Turn.Now has jumped ahead: " + f.Text,
		Remedy: "this is a bug if the model covers such long times; to make it fail, use shorter times in this test",
	}
}

// onBoth returns a log whose queries go to the reference too.
func onBoth(log []step) []step {
	log = slices.Clone(log)
	for i := range log {
		log[i].Op = statemachine.Apply
	}
	return log
}
