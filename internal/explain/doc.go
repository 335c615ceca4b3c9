// Package explain produces explanations of violations, event traces, and comparisons of two runs.
package explain
