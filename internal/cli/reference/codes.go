package reference

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
)

// runsDiffer names the only failure of the check determinism. It compares two runs, and so has no [failure.Kind].
var runsDiffer = []string{"runs-differ", "determinism/runs-differ"}

// FailureWords returns every check, and every code with and without its check.
func FailureWords() []string {
	words := append(checkNames(), runsDiffer...)
	for _, k := range failure.Kinds() {
		words = append(words, k.Code, id(k))
	}
	return words
}

// ExplainFailure describes a check, a failure ID such as log-matching/entries-differ, or each failure that has a code.
// It returns nil if the word is none of these.
func ExplainFailure(word string) (parts []string) {
	if slices.Contains(runsDiffer, word) {
		word = "determinism"
	}
	if slices.Contains(checkNames(), word) {
		parts = append(parts, explainCheck(word))
	}
	word, _, _ = strings.Cut(word, "#") // a run numbers its failures that share a code
	for _, k := range failure.Kinds() {
		if word == k.Code || word == id(k) {
			parts = append(parts, explainKind(k))
		}
	}
	return parts
}

func id(k *failure.Kind) string { return k.Check + "/" + k.Code }

func explainCheck(name string) string {
	note := checkNotes[name]
	text := definitions(name, "Holds if", note.holds, "Evidence", evidence(name), "Source", note.source,
		"Usual causes", note.causes)
	codes := Table{Title: "Its codes; raftsim docs " + name + "/CODE explains one:"}
	for _, k := range kindsOf(name) {
		codes.Rows = append(codes.Rows, []string{k.Code, cmp.Or(conditions[id(k)], message(k), ruleOf(k))})
	}
	if codes.Rows == nil {
		return text
	}
	return text + "\n" + codes.Text()
}

var citation = regexp.MustCompile(` \(((?:paper|dissertation) [^)]*)\)`)

// explainKind needs nothing but the declaration of a kind. Notes on its rule or check add the rest.
func explainKind(k *failure.Kind) string {
	byRule, byCheck := guides[k.Rule], checkNotes[k.Check]
	source := cmp.Or(byRule.source, byCheck.source)
	if cited := citation.FindStringSubmatch(k.Summary); cited != nil {
		source = cited[1]
	}
	test := ""
	if broken := rule.Broken(k.Check, k.Code, nil); broken != nil {
		test, source = "rules/"+broken.Name, cmp.Or(source, "paper "+broken.Section)
	}
	return definitions(id(k),
		"Message", message(k),
		"Reported when", conditions[id(k)],
		"Rule", cmp.Or(ruleOf(k), sentence(byCheck.holds)),
		"Source", source,
		"Usual causes", cmp.Or(causes[id(k)], byRule.causes, byCheck.causes),
		"Tested by", test)
}

// definitions formats pairs of a label and a text, and omits those without a text.
func definitions(title string, pairs ...string) string {
	t := Table{Title: title}
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			t.Rows = append(t.Rows, []string{pair[0] + ":", pair[1]})
		}
	}
	return t.Text()
}

var (
	placeholder = regexp.MustCompile(`\{([a-z_]+)[^}]*\}`)
	leadingText = regexp.MustCompile(`^(\{(other_)?text\}(; )?)+`)
	freeText    = regexp.MustCompile(`(\{(other_)?text(:[^}]*)?\})+`)
)

// message returns the kind's message with the names of its fields in capitals and an ellipsis for free text, or "" if
// it is all free text.
func message(k *failure.Kind) string {
	template := freeText.ReplaceAllString(leadingText.ReplaceAllString(k.Detail, ""), "…")
	template = strings.ReplaceAll(template, "}…", "} …")
	return placeholder.ReplaceAllStringFunc(template, func(field string) string {
		return strings.ToUpper(placeholder.FindStringSubmatch(field)[1])
	})
}

func ruleOf(k *failure.Kind) string { return sentence(k.Rule) }

func sentence(clause string) string {
	if clause == "" {
		return ""
	}
	return strings.ToUpper(clause[:1]) + clause[1:] + "."
}
