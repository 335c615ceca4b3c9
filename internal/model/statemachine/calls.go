package statemachine

import "strings"

// Call is a call of the user's code. The zero value means that none is in progress.
type Call struct {
	Method string
	// Command is the encoded argument of Apply, and Input that of the model's Step.
	Command string
	Input   any
	// Lengthy is set if the call stands for a whole search, whose steps cannot be observed.
	Lengthy bool
}

// String returns the method and its command.
func (c Call) String() string {
	switch {
	case c.Input != nil:
		c.Command = describe(c.Input)
	case c.Command == "":
		return c.Method
	case strings.ContainsFunc(c.Command, unprintable):
		c.Command = quote(c.Command)
	}
	return c.Method + "(" + Abridge(c.Command) + ")"
}

// Observed returns a copy of the spec that reports the start and the return of each call of a machine or a generator.
// After a panic, an exit or a hang, the last report therefore names the culprit.
func Observed(s *Spec, report func(Call)) *Spec {
	during := func(c Call, f func()) {
		report(c)
		f()
		report(Call{})
	}
	observed := Spec{ReadOnly: s.ReadOnly, Decode: s.Decode, Validate: s.Validate, Raw: s.Raw, Model: s.Model}
	observed.NewClient = func() Generator {
		var generate Generator
		during(Call{Method: "NewClient"}, func() { generate = s.NewClient() })
		return func(t Turn) (command string, err error) {
			during(Call{Method: "Generate"}, func() { command, err = generate(t) })
			return command, err
		}
	}
	observed.New = func() Machine {
		var own, m Machine
		during(Call{Method: "New"}, func() { own = s.New() })
		m.origin = own.origin
		m.Apply = func(command string) (result string, err error) {
			during(Call{Method: "Apply", Command: command}, func() { result, err = own.Apply(command) })
			return result, err
		}
		m.Snapshot = func() (data []byte, err error) {
			during(Call{Method: "Snapshot"}, func() { data, err = own.Snapshot() })
			return data, err
		}
		m.Restore = func(data []byte) (err error) {
			during(Call{Method: "Restore"}, func() { err = own.Restore(data) })
			return err
		}
		m.Close = func() { during(Call{Method: "Close"}, own.Close) }
		if own.Prepare != nil {
			m.Prepare = func() (_ func() ([]byte, error), err error) {
				var persist func() ([]byte, error)
				during(Call{Method: "PrepareSnapshot"}, func() { persist, err = own.Prepare() })
				return func() (data []byte, err error) {
					during(Call{Method: "the result of PrepareSnapshot"}, func() { data, err = persist() })
					return data, err
				}, err
			}
		}
		if own.Digest != nil {
			m.Digest = func() (digest uint64) {
				during(Call{Method: "Digest"}, func() { digest = own.Digest() })
				return digest
			}
		}
		m.library = own.library.observed(during)
		return m
	}
	observed.queriesLogged = s.queriesLogged
	return &observed
}
