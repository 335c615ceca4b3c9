package recording

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// Texts stores sentences compactly, as interned templates plus their numbers.
type Texts struct {
	// Patterns have a [Hole] for each number.
	Patterns []string
	place    map[string]int
	numbers  []int64
}

// Phrase refers to a sentence by its template and the offset of its numbers.
type Phrase struct{ Pattern, first int }

// NewTexts returns an empty Texts.
func NewTexts() Texts { return Texts{place: map[string]int{}} }

// Hole is the placeholder for a number in a template. It is stripped from input text.
const Hole = "\x00"

// mostDigits keeps numbers within what JavaScript holds exactly; longer ones are several.
const mostDigits = 15

// Phrase adds a sentence.
func (t *Texts) Phrase(text string) Phrase {
	text = strings.ReplaceAll(strings.ToValidUTF8(text, string(utf8.RuneError)), Hole, "")
	first := len(t.numbers)
	var b strings.Builder
	for i := 0; i < len(text); {
		if text[i] < '0' || text[i] > '9' {
			b.WriteByte(text[i])
			i++
			continue
		}
		n, end := int64(text[i]-'0'), i+1
		for n != 0 && end < len(text) && end-i < mostDigits && '0' <= text[end] && text[end] <= '9' {
			n = 10*n + int64(text[end]-'0')
			end++
		}
		t.numbers = append(t.numbers, n)
		b.WriteString(Hole)
		i = end
	}
	pattern := b.String()
	p, ok := t.place[pattern]
	if !ok {
		p = len(t.Patterns)
		t.Patterns = append(t.Patterns, pattern)
		t.place[pattern] = p
	}
	return Phrase{p, first}
}

// Text returns a sentence.
func (t *Texts) Text(p Phrase) string {
	var b strings.Builder
	for i, part := range strings.Split(t.Patterns[p.Pattern], Hole) {
		if i > 0 {
			b.WriteString(strconv.FormatInt(t.numbers[p.first+i-1], 10))
		}
		b.WriteString(part)
	}
	return b.String()
}

// Numbers returns a sentence's numbers, which must not be modified.
func (t *Texts) Numbers(p Phrase) []int64 {
	return t.numbers[p.first : p.first+strings.Count(t.Patterns[p.Pattern], Hole)]
}
