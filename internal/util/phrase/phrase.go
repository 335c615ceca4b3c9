// Package phrase formats numbers, times and lists for messages.
package phrase

import (
	"fmt"
	"strings"
	"time"
)

// Count formats a number with a regular noun: "1 vote", "2 votes".
func Count[N int | uint64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// And joins items as in "a, b and c".
func And(items []string) string {
	if last := len(items) - 1; last > 0 {
		return strings.Join(items[:last], ", ") + " and " + items[last]
	}
	return strings.Join(items, "")
}

// First lists at most n items and counts the others: "a, b and 3 more".
func First(items []string, n int) string {
	if len(items) <= n {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:n], ", "), len(items)-n)
}

// Roughly writes a time in words, with one unit: "40 seconds", "3 minutes", "43 hours".
func Roughly(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return Count(uint64(d.Seconds()+0.5), "second")
	case d < 2*time.Hour:
		return Count(uint64(d.Minutes()+0.5), "minute")
	case d < 72*time.Hour:
		return Count(uint64(d.Hours()+0.5), "hour")
	}
	return Count(uint64(d.Hours()/24+0.5), "day")
}

// Grouped writes a number with commas: "22,960".
func Grouped(n uint64) string {
	text := fmt.Sprint(n)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// Entries is [Count] for entries.
func Entries(n int) string {
	if n == 1 {
		return "1 entry"
	}
	return fmt.Sprintf("%d entries", n)
}

// Indented sets a text of several lines in by two blanks.
func Indented(text string) string {
	return "  " + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n  ")
}
