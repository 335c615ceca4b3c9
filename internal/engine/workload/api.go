package workload

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
)

// APIClients is the workload that a subject brings for its own API. It runs beside the key-value clients.
type APIClients interface {
	// Stop ends the load.
	Stop()
	// Disturbed is called when a fault begins or ends, or a node changes its role.
	Disturbed()
	// Audit starts the final requests. done reports whether they have ended.
	Audit() (done func() bool)
	// Check verifies what the clients have seen so far.
	Check() APIResult
}

// APIHost is a node's process that can take part in [APIClients].
type APIHost interface {
	// JoinAPI is called after each boot. It returns the same clients throughout a run.
	JoinAPI(env Env, activities []string) APIClients
}

// APIResult is the outcome of [APIClients.Check].
type APIResult struct {
	Violations []APIViolation
	// Verified counts the responses that were checked.
	Verified int
	// Exemptions names the checks that were weakened, and Untried describes the activities that had no effect.
	Exemptions, Untried []string
	// Incomplete names the part of the history that a violation has left unchecked, or is "".
	Incomplete string
}

// APIViolation is a guarantee that did not hold. Fields.To is the time at which a client could know.
type APIViolation struct {
	Kind   *failure.Kind
	Fields failure.Fields
}

// Activities returns the parts of a subject's own workload that a scenario selects. Without a list, those are the
// defaults, provided that the scenario's clients write all the time: an idle scenario stays idle.
func Activities(c *script.Clients, offered []capability.Activity) (selected []string, err error) {
	if c.API == "" && (c.Count == 0 || c.Every == 0 || c.Mix.Get == 1_000_000) || len(offered) == 0 {
		return nil, nil
	}
	var names []string
	for _, a := range offered {
		if names = append(names, a.Name); c.API == "" && a.Default {
			selected = append(selected, a.Name)
		}
	}
	for _, name := range c.Activities() {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("clients: api has the unknown activity %q; the subject has %s", name,
				strings.Join(names, ", "))
		}
		selected = append(selected, name)
	}
	return selected, nil
}
