package script

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// Rewrite returns a text that [Read] takes for the same scenario as [Roster.Read] takes src for. Unlike [Format], it
// keeps repeats, and leaves each value in its line, so that a worker or a trace that has only this text still cites
// the lines of the user's file. A section that a setting adds comes last. Comments are dropped.
func Rewrite(name string, src []byte, roster Roster, settings []Setting) ([]byte, error) {
	root, s, err := roster.read(name, src, settings)
	if err != nil {
		return nil, err
	}
	if roster.Size != 0 {
		size := Setting{Key: "cluster.nodes", Value: strconv.Itoa(s.Cluster.Nodes)}
		if err := size.apply(root); err != nil {
			return nil, err
		}
	}
	if !has(root, "name") { // the text may be read under another name
		named := Setting{Key: "name", Value: word(s.Name)}
		if err := named.apply(root); err != nil {
			return nil, err
		}
	}
	last := root.lastLine()
	for i := range root.pairs {
		if p := &root.pairs[i]; p.pos.Line == 0 {
			last++
			p.pos.Line = last
		}
	}
	var l layout
	l.block(root, 0)
	return []byte(l.text.String() + "\n"), nil
}

// line returns the line of a value or of the value that it has replaced. It is 0 for a value that a setting has added.
func (n *node) line() int { return cmp.Or(n.pos.Line, n.replacedLine) }

func (n *node) lastLine() int {
	last := n.line()
	for _, m := range n.members() {
		last = max(last, m.line, m.value.lastLine())
	}
	return last
}

// member is an item of a list, or a pair of a mapping. key is "" or includes the colon.
type member struct {
	key   string
	line  int
	value *node
}

func (n *node) members() (all []member) {
	for _, item := range n.items {
		all = append(all, member{"", item.line(), item})
	}
	for _, p := range n.pairs {
		all = append(all, member{word(p.key) + ":", p.pos.Line, p.value})
	}
	return all
}

// layout writes YAML with each value in a given line.
type layout struct {
	text strings.Builder
	// line is the current line, or 0 at the start. spaced is set if a blank must precede more text in that line.
	line   int
	spaced bool
}

// write adds text in a line, or in the current one if that is later.
func (l *layout) write(line, indent int, text string) {
	if line > l.line {
		l.text.WriteString(strings.Repeat("\n", line-max(l.line, 1)) + strings.Repeat(" ", indent))
		l.line = line
	} else if l.spaced {
		l.text.WriteByte(' ')
	}
	l.text.WriteString(text)
	l.spaced = text != "[" && text != "{"
}

// block writes a value in block style if each of its members starts a line, and otherwise in flow style.
func (l *layout) block(n *node, indent int) {
	members, last := n.members(), l.line
	fits := len(members) > 0
	for _, m := range members {
		fits = fits && m.line > last
		last = max(m.line, m.value.lastLine())
	}
	if !fits {
		l.flow(n, indent)
		return
	}
	for _, m := range members {
		l.write(m.line, indent, cmp.Or(m.key, "-"))
		if n.kind == list { // a block would start, and so have its position, in the next line
			l.flow(m.value, indent+2)
		} else {
			l.block(m.value, indent+2)
		}
	}
}

// plainInFlow matches the unquoted scalars that can stay so between brackets, including all numbers.
var plainInFlow = regexp.MustCompile(`^[-+]?[\w./][\w./()%+-]*$`)

func (l *layout) flow(n *node, indent int) {
	if n.kind == scalar {
		value := n.text
		if n.quoted || n.is == text && !plainInFlow.MatchString(value) {
			value = strconv.Quote(value)
		}
		l.write(n.line(), indent, value)
		return
	}
	brackets := "{}"
	if n.kind == list {
		brackets = "[]"
	}
	l.write(n.line(), indent, brackets[:1])
	for i, m := range n.members() {
		if i > 0 {
			l.text.WriteByte(',')
		}
		if m.key != "" {
			l.write(m.line, indent+1, m.key)
		}
		l.flow(m.value, indent+1)
	}
	l.text.WriteString(brackets[1:])
	l.spaced = true
}
