package serverclient

import (
	"regexp"
	"slices"
	"strings"
)

// A server of the Redis protocol or of lines compares a command's name with a literal, so its source has the name in
// quotes. The order of the arguments does not show there.

// maxCommands bounds the names that are tried for one operation.
const maxCommands = 6

var (
	quotedWord  = regexp.MustCompile(`["']([A-Za-z][\w.-]{1,30}) ?["']`)
	commandNoun = regexp.MustCompile(`(?i)^` + memberNoun + `$`)
	commandVerb = regexp.MustCompile(`(?i)^(add|remove)$`)
	servesRedis = regexp.MustCompile(`(?i)redis|redcon|\+OK\\r\\n|case '\$'`)
	readsLines  = regexp.MustCompile(`(?i)ReadString\('\\n'\)|NewScanner\(c|read_?line\(|Fields\(string\(`)

	// These match Redis's own errors, and the usual words of other servers.
	unknownCommand = regexp.MustCompile(`(?i)(unknown|unsupported|invalid) (sub)?command|command not (found|support)`)
	wrongArguments = regexp.MustCompile(`(?i)number of arg|usage|syntax error|invalid (param|arg)`)
)

// memberCommands holds the quoted words that may form a member command, such as JOIN or MEMBER ADD.
type memberCommands struct {
	nouns, verbs []string
	redis, lines bool
}

func (c *memberCommands) scan(text string) {
	c.redis, c.lines = c.redis || servesRedis.MatchString(text), c.lines || readsLines.MatchString(text)
	for _, m := range quotedWord.FindAllStringSubmatch(text, -1) {
		if word := m[1]; commandNoun.MatchString(word) {
			c.nouns = addOnce(c.nouns, word)
		} else if commandVerb.MatchString(word) || memberOperationOf(word) != "" {
			c.verbs = addOnce(c.verbs, word)
		}
	}
}

// names returns the commands that may perform an operation, single words first.
func (c *memberCommands) names(op MemberOperation) (names []string) {
	for _, noun := range append([]string{""}, c.nouns[:min(len(c.nouns), maxCommands)]...) {
		limit := len(names) + maxCommands
		for _, verb := range c.verbs {
			if name := strings.TrimSpace(noun + " " + verb); memberOperationOf(name) == op && len(names) < limit {
				names = append(names, name)
			}
		}
	}
	return names
}

// families returns the guesses for each of the two protocols that the source may serve.
func (c *memberCommands) families(op MemberOperation) []Family {
	both := blankID + " " + blankAddress
	// The messages show whether a node was added, but only the reply shows that a removal has committed.
	arguments, ok := []string{blankID, both}, `(?i)^\W*(ok|success|done|removed)`
	if op == AddMember {
		arguments, ok = []string{both, blankAddress + " " + blankID, blankAddress}, "^"
	}
	var redis, lines Family
	for _, name := range c.names(op) {
		var asRedis, asLines []*Guess
		for _, args := range arguments {
			write := name + " " + args
			asRedis = append(asRedis, guessOf("redis", object{"address": address, "write": write}))
			asLines = append(asLines, guessOf("line", object{"address": address, "write": write, "ok": ok}))
		}
		if c.redis {
			redis = append(redis, asRedis)
		}
		if c.lines {
			lines = append(lines, asLines)
		}
	}
	return []Family{redis, lines}
}

// UnknownCommand reports whether the reply to a line or a Redis command says that there is no such command.
func (r *Response) UnknownCommand() bool { return r.answersCommand() && unknownCommand.Match(r.Body) }

// WrongArguments reports whether such a reply says that the command takes other arguments.
func (r *Response) WrongArguments() bool { return r.answersCommand() && wrongArguments.Match(r.Body) }

func (r *Response) answersCommand() bool {
	return slices.Contains([]string{"redis", "line"}, r.protocol)
}

// Foreign reports whether a line was answered in another protocol.
func (r *Response) Foreign() bool { return r.protocol == "line" && notALine.Match(r.Body) }
