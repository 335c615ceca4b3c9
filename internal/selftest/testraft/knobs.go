package main

import "flag"

var (
	appendLimit = flag.Uint("append-limit", 0, "most entries in an append; 0 for no limit")
	limitSkips  = options.add("limit-keeps-newest", "a bug: an append above -append-limit loses its oldest entries")
)

// limited returns the entries that fit into an append.
func limited(entries []entry) []entry {
	limit := int(*appendLimit)
	switch {
	case limit <= 0 || len(entries) <= limit:
		return entries
	case limitSkips.on:
		return entries[len(entries)-limit:]
	}
	return entries[:limit]
}
