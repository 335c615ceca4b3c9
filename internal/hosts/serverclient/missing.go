package serverclient

import (
	"net/http"
	"regexp"
	"strings"

	"raftsim/internal/hosts/serverfile"
)

var (
	// saysMissing matches the ways in which servers report a missing key.
	saysMissing = regexp.MustCompile(
		`(?i)(not?|n't)[ _-]?(found|such|key|exist)|unknown key|^\W*(missing|nil|null|none|empty)\W*$|^\$-1`)
	// givesReason matches the field of a JSON object that explains an error, unless it ends in a vague word.
	givesReason = regexp.MustCompile(`(?i)"(error|err|message|msg|reason|status|code)":\s*("[^"]|[-1-9])`)
	vague       = regexp.MustCompile(`(?i):\s*"(error|fail|failed|failure)"`)
	// scalarMember matches a member of a JSON object whose value is a string or a number.
	scalarMember = regexp.MustCompile(`("[^"]*":\s*)("(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*)`)
)

// SaysMissing reports whether the response for a missing key gives a reason, which a refusal would not share.
func (r Response) SaysMissing() bool {
	explained := r.OK() && reportsError(r.Body) && givesReason.Match(vague.ReplaceAll(r.Body, nil))
	return explained || r.hasStatusNotFound() || saysMissing.Match(r.Body)
}

func (r Response) hasStatusNotFound() bool {
	const grpcNotFound = 5
	return r.protocol == "" && r.Status == http.StatusNotFound || r.protocol == "gRPC" && r.Status == grpcNotFound
}

// WithMissing returns a guess that takes a reply of a client for that to a missing key. The key and the names of the
// nodes vary between such replies.
func (g *Guess) WithMissing(
	name serverfile.OperationName, client *serverfile.Client, reply Reply, key string, names []string,
) *Guess {
	r := reply.Raw
	rest := strings.TrimSpace(string(r.Body))
	if r.hasStatusNotFound() || rest == "" && !r.OK() {
		return g.withResponseKey(name, "missing", r.Status)
	}
	general := func(text string) string {
		if strings.Trim(text, `"-.0123456789`) == "" { // a code, or a number that stands for no value
			return regexp.QuoteMeta(text)
		}
		s := Successes{Names: names}
		return strings.ReplaceAll(s.general(text), s.general(key), `([a-z]+\d+|probe)`) // the workload's keys
	}
	var whole string
	var reasons []string
	for _, member := range scalarMember.FindAllStringSubmatch(rest, -1) {
		before, after, _ := strings.Cut(rest, member[0])
		field, value, text := member[1], general(member[2]), strings.Trim(member[2], `"`)
		switch {
		case givesReason.MatchString(member[0]) || saysMissing.MatchString(text):
			reasons = append(reasons, regexp.QuoteMeta(field)+value)
		case text != "" && text != reply.Result.Value && !outcomeField.MatchString(field): // an ID, a time or a term
			value = `("[^"]+"|[^",}]+)`
		}
		whole, rest = whole+regexp.QuoteMeta(before+field)+value, after
	}
	if reasons != nil && r.SaysMissing() && !client.IsUnknown(r.Status, r.Body) {
		return g.withResponseKey(name, "missing", strings.Join(reasons, `[\s\S]*`)+`\s*[,}]`)
	}
	// Only the whole body tells it from other errors, and takes precedence over client.unknown.
	return g.withResponseKey(name, "missing", `\A\s*`+whole+general(rest)+`\s*\z`)
}

// DeclaredRead returns a guess without keys, to which those that describe the responses of a client's read are added.
func DeclaredRead(client *serverfile.Client) *Guess {
	if client.Lines != nil { // it has them beside the requests
		return guessOf("line", object{})
	}
	return guessOf(client.Kind(), object{string(serverfile.OpRead): object{}})
}
