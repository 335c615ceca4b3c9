package commands

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/reference"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
)

func docsCommand(s console.Streams) *cobra.Command {
	all := topics(s)
	list := reference.Table{Title: "Topics:"}
	for _, topic := range all {
		list.Rows = append(list.Rows, []string{topic.Name, topic.About})
	}
	return &cobra.Command{
		Use:   "docs [TOPIC | WORD | CODE]",
		Short: "Look up a key, check or failure code",
		Long: `Print a topic of the reference, or the entry for a word: a key, action, selector, state, rule,
check, exemption or failure code. Without an argument, print the scenario language.

` + strings.TrimSpace(list.Text()),
		Example: `  raftsim docs partition                    a scenario's action, with an example
  raftsim docs durable-promises/two-votes   the rule behind a failure, and its usual causes
  raftsim docs progress                     a check and its codes
  raftsim docs leader-only                  the entries that mention both words
  raftsim docs | less                       the scenario language`,
		Args: option.OneArgument(false, "docs looks up one word"),
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return allWords(newDictionary(), all), cobra.ShellCompDirectiveNoFileComp
		},
		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				s.Printf("%s\n# More\n\n\"raftsim docs TOPIC\" prints another part of the reference.\n%s",
					script.Reference(), list.Text())
				return nil
			}
			text, err := lookUp(newDictionary(), all, args[0])
			if flag := describeFlag(cmd.Root(), strings.TrimPrefix(args[0], "--")); len(flag.Rows) > 0 {
				text, err = strings.TrimPrefix(text+"\n"+flag.Text(), "\n"), nil
			}
			s.Printf("%s", text)
			return err
		},
	}
}

// describeFlag returns a row for each meaning of a flag, with the commands that take it.
func describeFlag(root *cobra.Command, name string) reference.Table {
	t := reference.Table{Title: "The flag --" + name + ", by command."}
	for _, cmd := range root.Commands() {
		flag := cmd.Flag(name)
		if flag == nil || flag.Hidden || cmd.Hidden {
			continue
		}
		usage := strings.ReplaceAll(flag.Usage, "`", "")
		if i := slices.IndexFunc(t.Rows, func(row []string) bool { return row[1] == usage }); i >= 0 {
			t.Rows[i][0] += ", " + cmd.Name()
		} else {
			t.Rows = append(t.Rows, []string{cmd.Name(), usage})
		}
	}
	return t
}

// lookUp returns a topic, or every entry of the reference for a word, or else the entries that mention it.
func lookUp(d *dictionary, all []reference.Topic, word string) (string, error) {
	word = strings.TrimPrefix(strings.TrimSuffix(strings.TrimSpace(word), ":"), "rules/")
	word = strings.TrimPrefix(word, "cases/")
	if i := slices.IndexFunc(all, func(t reference.Topic) bool { return t.Name == word }); i >= 0 {
		var tables []string
		for _, table := range all[i].Tables {
			tables = append(tables, table.Text())
		}
		return strings.Join(tables, "\n"), nil
	}
	parts := append(reference.ExplainFailure(word), d.entry(word)...)
	for _, table := range definingTables(all) {
		if found := table.Find(word); found.Rows != nil {
			parts = append(parts, found.Text())
		}
	}
	for _, plural := range []string{"s", "es"} {
		if one, ok := strings.CutSuffix(word, plural); ok && len(parts) == 0 && slices.Contains(allWords(d, all), one) {
			return lookUp(d, all, one)
		}
	}
	if words := reference.Words(word); len(parts) == 0 && len(words) > 0 && !strings.HasPrefix(word, "--") {
		for _, table := range definingTables(all) {
			if found := table.Search(words); len(found.Rows) > 0 {
				parts = append(parts, found.Text())
			}
		}
	}
	if len(parts) > 0 {
		return strings.Join(parts, "\n"), nil
	}
	// The names of steps come from the subject, so a word of that form is one unless it is a misspelled entry.
	known, short := allWords(d, all), func(name string) bool { return strings.Count(name, "-") < 2 }
	if interruption.ValidStep(word) && !short(word) {
		known = slices.DeleteFunc(known, short)
		if script.Nearest(word, known) == "" {
			return reference.FurtherTerms().Find("step").Text(), nil
		}
	}
	if near := script.Nearest(word, known); near != "" {
		return "", fmt.Errorf("the reference has no entry for %q; did you mean raftsim docs %s?", word, near)
	}
	return "", fmt.Errorf("the reference has no entry for %q; raftsim docs --help lists its topics", word)
}

// definingTables omits the tables whose rows are explained elsewhere: checks and codes by [reference.ExplainFailure],
// states by the dictionary, and rules by their steps.
func definingTables(all []reference.Topic) (tables []reference.Table) {
	for _, topic := range all {
		if !slices.Contains([]string{"checks", "codes", "states", "rules"}, topic.Name) {
			tables = append(tables, topic.Tables...)
		}
	}
	return tables
}

// allWords returns the sorted words that lookUp knows.
func allWords(d *dictionary, all []reference.Topic) []string {
	words := slices.AppendSeq(reference.FailureWords(), maps.Keys(d.meanings))
	for _, topic := range all {
		words = append(words, topic.Name)
	}
	for _, table := range definingTables(all) {
		for _, row := range table.Rows {
			for _, term := range reference.Terms(row) {
				words = append(words, term, term[strings.LastIndex(term, ".")+1:])
			}
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// entry returns the paragraphs that the scenario language has for a word.
func (d *dictionary) entry(word string) (parts []string) {
	for _, lines := range [][]string{d.meanings[word], d.examples(word)} {
		if len(lines) > 0 {
			parts = append(parts, strings.Join(lines, "\n")+"\n")
		}
	}
	for _, paragraph := range d.paragraphs(word) {
		parts = append(parts, paragraph+"\n")
	}
	return parts
}

// dictionary is what the schema and the reference say, by word.
type dictionary struct {
	meanings map[string][]string
	// example is the annotated scenario of the reference, prose its paragraphs.
	example []string
	prose   []string
}

func newDictionary() *dictionary {
	d := &dictionary{meanings: map[string][]string{}}
	var schema map[string]any
	if err := json.Unmarshal(script.Schema(), &schema); err == nil { // a test reads it
		d.keys(schema)
	}
	for _, verb := range script.Verbs() {
		if verb.Noun != "" && verb.Noun != verb.Key {
			d.add(verb.Noun, "In a result, the effect of the action "+verb.Key+".")
		}
	}
	for _, state := range script.States() {
		d.add(state.Name, "A state for \"sometimes\": "+state.Meaning+".")
	}
	for _, property := range script.Properties() {
		d.add(property, "A property for \"always\" and \"violates\".")
	}
	for part := range strings.SplitSeq(script.Reference(), "\n\n") {
		if strings.HasPrefix(part, "\t") {
			d.example = append(d.example, strings.Split(strings.ReplaceAll(part, "\t", ""), "\n")...)
		} else if len(d.example) > 0 && !strings.HasPrefix(part, "#") { // what comes before is about the package
			d.prose = append(d.prose, strings.TrimSpace(part))
		}
	}
	return d
}

// keys takes in every key of a schema, with its description.
func (d *dictionary) keys(schema any) {
	switch schema := schema.(type) {
	case []any:
		for _, one := range schema {
			d.keys(one)
		}
	case map[string]any:
		properties, _ := schema["properties"].(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(properties)) {
			if about, ok := properties[key].(map[string]any); ok {
				if text, ok := about["description"].(string); ok {
					if usual, ok := about["default"]; ok {
						text += fmt.Sprintf(" Default: %v.", usual)
					}
					d.add(key, text)
				}
			}
		}
		for _, key := range slices.Sorted(maps.Keys(schema)) {
			if key != "configure" { // its keys are those of cluster
				d.keys(schema[key])
			}
		}
	}
}

// add takes in a meaning, unless it is known; one that says more takes the place of another.
func (d *dictionary) add(word, text string) {
	for i, known := range d.meanings[word] {
		if strings.HasPrefix(known, text) {
			return
		}
		if strings.HasPrefix(text, known) {
			d.meanings[word][i] = text
			return
		}
	}
	d.meanings[word] = append(d.meanings[word], text)
}

// whole finds a word that is not part of another.
func whole(word string) *regexp.Regexp {
	return regexp.MustCompile(`(^|[^\w-])` + regexp.QuoteMeta(word) + `($|[^\w-])`)
}

// examples are the parts of the annotated scenario that have a word, each below the keys that it belongs to.
func (d *dictionary) examples(word string) (found []string) {
	is := whole(word)
	has := func(line string) bool {
		line, _, _ = strings.Cut(line, " #") // what is said beside it is about others as well
		return is.MatchString(line)
	}
	var path []string // the keys above a line, by their indentation
	for i := 0; i < len(d.example); {
		item := []string{d.example[i]}
		depth := indentation(item[0])
		if depth == 0 {
			path = []string{item[0]}
			i++
			if has(item[0]) && !strings.HasSuffix(strings.TrimSpace(strings.Split(item[0], "#")[0]), ":") {
				found = append(found, item[0])
			}
			continue
		}
		for i++; i < len(d.example) && strings.HasPrefix(strings.TrimSpace(item[0]), "- ") && indentation(d.example[i]) > depth; i++ {
			item = append(item, d.example[i])
		}
		if slices.ContainsFunc(item, has) {
			for _, line := range append(path, item...) {
				if !slices.Contains(found, line) || slices.Contains(item, line) {
					found = append(found, line)
				}
			}
		}
	}
	return found
}

func indentation(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

// paragraphs are those of the reference that have a word.
func (d *dictionary) paragraphs(word string) (found []string) {
	is := whole(word)
	for _, p := range d.prose {
		if is.MatchString(p) {
			found = append(found, p)
		}
	}
	return found
}
