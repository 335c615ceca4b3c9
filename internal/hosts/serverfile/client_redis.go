package serverfile

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"

	"raftsim/internal/model/script"
)

// Redis maps the operations of a key-value store to commands, which are written as for redis-cli.
type Redis struct {
	script.Position
	Address   Template  `key:"address,required" doc:"Address of the service, such as {ip}:7000."`
	Auth      *Template `key:"auth" doc:"Arguments of an AUTH that precedes each command: [USER] PASSWORD."`
	Write     *Template `key:"write" doc:"Replaces SET {key} {value}. There is then no default read."`
	Read      *Template `key:"read" doc:"Returns the value of {key}."`
	CAS       *Template `key:"cas" doc:"Sets {key} to {value} if it holds {expect}."`
	Delete    *Template `key:"delete" doc:"Removes {key}."`
	Append    *Template `key:"append" doc:"Appends {value} to {key}, which may be missing."`
	Increment *Template `key:"increment" doc:"Adds 1 to the counter {key}, which starts at 0."`
	Counter   *Template `key:"counter" doc:"Returns the counter {key}. Default: read."`

	Mismatch *Match `key:"mismatch" doc:"The reply to a cas that changes nothing. Default: a null, 0 or false."`
}

var redisMismatch = regexp.MustCompile(`^(\$-1|\*-1|_|:0|#f)$`)

func (r *Redis) mismatch() Match { return *cmp.Or(r.Mismatch, &Match{Pattern: redisMismatch}) }

// redis checks the client, and fills in its defaults.
func (v validator) redis(r *Redis) {
	if r.Write == nil {
		r.Write, r.Read = &Template{r.Position, "SET {key} {value}"}, cmp.Or(r.Read, &Template{r.Position, "GET {key}"})
	}
	if r.Auth != nil {
		v.templates(nodeVars, *r.Auth)
	}
	for _, command := range []*Template{r.Auth, r.Write, r.Read, r.CAS, r.Delete, r.Append, r.Increment, r.Counter} {
		if command == nil {
			continue
		}
		if _, err := RedisWords(command.Text); err != nil {
			v.errorf(command.Position, "%v", err)
		}
	}
	switch {
	case r.Mismatch != nil && r.CAS == nil:
		v.errorf(r.Position, "mismatch needs a cas")
	case r.Mismatch != nil && r.Mismatch.Pattern == nil:
		v.errorf(r.Position, "a reply has no status, so mismatch must be a pattern, such as '^:0$'")
	}
}

var (
	// redisWord matches a word at the start of a text.
	redisWord = regexp.MustCompile(`^(?:([^\s"']\S*)|"((?:[^"\\]|\\.)*)"|'((?:\\'|\\[^']|[^'\\])*)')(?:\s+|$)`)
	// redisEscape matches an escape between double quotes.
	redisEscape = regexp.MustCompile(`\\(x[0-9a-fA-F]{2}|.)`)
)

// RedisWords splits a command as redis-cli does. Double quotes group words, and allow escapes such as \n and \x00.
// Single quotes allow only \'. Unlike there, a quote inside a word is literal, so that JSON needs none around it.
func RedisWords(command string) (words []string, err error) {
	for rest := strings.TrimLeft(command, " \t\r\n\f"); rest != ""; {
		m := redisWord.FindStringSubmatch(rest)
		if m == nil {
			return nil, errors.New("a quote is not closed, or no space follows it")
		}
		quoted := redisEscape.ReplaceAllStringFunc(m[2], unescapeRedis) + strings.ReplaceAll(m[3], `\'`, "'")
		words, rest = append(words, m[1]+quoted), rest[len(m[0]):]
	}
	if words == nil {
		return nil, errors.New("the command is empty")
	}
	return words, nil
}

func unescapeRedis(escape string) string {
	if len(escape) == len(`\x00`) && escape[1] == 'x' {
		if code, err := strconv.ParseUint(escape[2:], 16, 8); err == nil {
			return string([]byte{byte(code)})
		}
	}
	if i := strings.Index("nrtba", escape[1:]); i >= 0 {
		return "\n\r\t\b\a"[i : i+1]
	}
	return escape[1:]
}
