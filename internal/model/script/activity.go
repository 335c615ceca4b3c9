package script

import "slices"

func (r *reader) activity(n *node) string {
	name, ok := r.scalar(n, "a name like failover")
	if ok && (!kebab.MatchString(name) || len(name) > mostName || n.is != text && !n.quoted) {
		r.on(n, "%s is not a valid name; use lowercase letters, digits and hyphens, like second-failover", quote(name))
	}
	return name
}

// Activities returns the distinct activities of some entries, in order.
func Activities(entries []Entry) (names []string) {
	for i := range entries {
		if name := entries[i].Activity; name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
