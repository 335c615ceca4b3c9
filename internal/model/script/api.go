package script

import (
	"regexp"
	"slices"
	"strings"
)

// NoAPI as [Clients].API turns the subject's own workload off.
const NoAPI = "none"

const activityPattern = `^[a-z][a-z0-9-]*$`

var activityName = regexp.MustCompile(activityPattern)

// Activities returns the names under api.
func (c *Clients) Activities() []string {
	if c.API == NoAPI {
		return nil
	}
	return strings.Fields(c.API)
}

// SetActivities replaces the names under api. Without any, the subject's own workload is off.
func (c *Clients) SetActivities(names []string) {
	if c.API = strings.Join(names, " "); c.API == "" {
		c.API = NoAPI
	}
}

// api reads clients.api. Only the subject knows its activities, so a run checks the names.
func (r *reader) api(n *node) {
	items := []*node{n}
	if n.kind == list {
		items = n.items
	}
	var names []string
	for _, item := range items {
		switch name, ok := r.scalar(item, "none, or a list of activities such as [watches, leases]"); {
		case !ok, name == NoAPI && len(items) == 1:
		case name == NoAPI || !activityName.MatchString(name):
			r.on(item, "%s is not the name of an activity, such as watches", quote(name))
		case slices.Contains(names, name):
			r.on(item, "%s is listed twice", quote(name))
		default:
			names = append(names, name)
		}
	}
	r.to.Clients.SetActivities(names)
}

func formatAPI(c *Clients) string {
	if c.API == NoAPI {
		return "api: " + NoAPI
	}
	return "api: [" + strings.Join(c.Activities(), ", ") + "]"
}
