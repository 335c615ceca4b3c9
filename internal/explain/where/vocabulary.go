package where

import (
	"math/bits"
	"regexp"
	"slices"
	"strings"
)

// This file measures how much of a failure's wording occurs in some code.

var wordPattern = regexp.MustCompile(`[A-Z]?[a-z]{3,}`)

var stopWords = strings.Fields(`the and that this with for from has had have was were are not but its which when than
	only must may can any all after before raft node paper dissertation figure although because does did into then`)

// stems returns the distinct words of a text, also those within identifiers, without their endings.
func stems(text string) (found []string) {
	const minStem, maxStem = 3, 6
	for _, word := range wordPattern.FindAllString(text, -1) {
		word = strings.ToLower(word)
		if slices.Contains(stopWords, word) {
			continue
		}
		for _, ending := range []string{"s", "ing", "ion", "ed", "e", "i", "y"} {
			if stem := strings.TrimSuffix(word, ending); len(stem) >= minStem {
				word = stem
			}
		}
		found = append(found, word[:min(len(word), maxStem)])
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// resemblance rates each text by the words that it shares with a query, in percent of the best. A word counts more if
// few texts have it, and less in a long text.
func resemblance(query string, texts []string) []int {
	const usualLength = 12
	wanted, words, frequency := stems(query), make([][]string, len(texts)), map[string]int{}
	for i, text := range texts {
		words[i] = stems(text)
		for _, word := range words[i] {
			frequency[word]++
		}
	}
	scores, best := make([]int, len(texts)), 1
	for i := range texts {
		for _, word := range words[i] {
			if slices.Contains(wanted, word) {
				scores[i] += 100 * (log2(len(texts)) - log2(frequency[word])) / log2(usualLength+len(words[i]))
			}
		}
		best = max(best, scores[i])
	}
	for i := range scores {
		scores[i] = 100 * scores[i] / best
	}
	return scores
}

// log2 approximates 16 times the binary logarithm. Floating point could order lines differently on another CPU.
func log2(n int) int {
	whole := bits.Len(uint(max(n, 1))) - 1
	return 16*whole + max(n, 1)<<4>>whole - 16
}
