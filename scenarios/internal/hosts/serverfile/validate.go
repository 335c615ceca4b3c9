package serverfile

import (
	"maps"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/scenarios/subject"
)

// Placeholders, by the part of the file in which they are available.
const (
	peerVars   = "name id ip"
	numberVars = "nodes election_ms election_max_ms heartbeat_ms snapshot_every"
	nodeVars   = peerVars + " dir here peers others pre_vote " + numberVars
	memberVars = nodeVars + " member member_id member_ip"
)

var (
	validName   = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.-]*$`)
	validMethod = regexp.MustCompile(`^[A-Z]*$`)
)

// validator checks the rules that the types alone do not express.
type validator struct {
	*decoder
	file *File
}

func (d *decoder) validate(f *File) {
	v := validator{d, f}
	if !validName.MatchString(f.Name.Text) || f.Name.Text == subject.Shipped {
		d.errorf(f.Name.Position, "name must consist of letters, digits, dots and dashes, and differ from raftsim")
	}
	v.templates(nodeVars, slices.Concat(f.Command, sortedValues(f.Env), f.Members.JoinArgs, f.Client.Command)...)
	if f.Peer != nil {
		v.templates(peerVars, *f.Peer)
	}
	v.client(&f.Client)
	v.log(&f.Log)
	v.members(&f.Members)
	var faults []string
	for _, fault := range subject.DefaultFaults() {
		faults = append(faults, string(fault))
	}
	v.words("fault", f.SkipFaults, faults)
	v.words("feature", f.Features, []string{subject.PreVote, subject.CheckQuorum})
	// A server that is not told the scenario's timeouts must not be held to deadlines derived from them.
	told := slices.ContainsFunc(slices.Concat(f.Command, sortedValues(f.Env)), func(t Template) bool {
		return t.Uses("election_ms") || t.Uses("election_max_ms")
	})
	if !told && f.ElectionTimeout == nil {
		f.ElectionTimeout = &Range{time.Second, 2 * time.Second}
	}
}

func (v validator) words(kind string, words []Text, known []string) {
	for _, word := range words {
		if !slices.Contains(known, word.Text) {
			v.errorf(word.Position, "unknown %s %q; %s", kind, word.Text, suggest(word.Text, known))
		}
	}
}

func sortedValues(m map[string]Template) []Template {
	var values []Template
	for _, key := range slices.Sorted(maps.Keys(m)) {
		values = append(values, m[key])
	}
	return values
}

// templates checks that the templates use only the available placeholders, which spaces separate.
func (v validator) templates(available string, templates ...Template) {
	known := strings.Fields(available)
	for _, t := range templates {
		for _, match := range placeholder.FindAllStringSubmatch(t.Text, -1) {
			switch name, filter := match[1], match[2]; {
			case name == "":
			case !slices.Contains(known, name):
				v.errorf(t.Position, "placeholder {%s} is not available here; %s", name, suggest(name, known))
			case (name == "peers" || name == "others") && v.file.Peer == nil:
				v.errorf(t.Position, `{%s} needs the key peer, such as peer: "{name}={ip}:7000"`, name)
			case filter == "" || filter == "|base64" || match[0] == "{pre_vote|onoff}":
			case filter[0] != '/' || number(filter[1:]) < 1 || !slices.Contains(strings.Fields(numberVars), name):
				v.errorf(t.Position, "invalid filter in %s; use {key|base64}, {pre_vote|onoff} or {election_ms/10}", match[0])
			}
		}
	}
}

// sampleVars returns plausible values, for checking the syntax of expanded templates.
func sampleVars() Vars {
	vars := Vars{}
	for name := range strings.FieldsSeq(memberVars) {
		vars[name] = "1"
	}
	vars["ip"], vars["member_ip"] = "127.0.1.1", "127.0.1.2"
	return vars
}

func validAddress(text string) bool {
	address, err := netip.ParseAddrPort(text)
	return err == nil && address.Addr().Is4() && address.Addr().IsLoopback()
}

func (v validator) client(c *Client) {
	kinds := 0
	for _, address := range []*Template{c.NATS, c.Raftd} {
		if address == nil {
			continue
		}
		kinds++
		v.templates(peerVars, *address)
		if !validAddress(address.Expand(sampleVars())) {
			v.errorf(address.Position, `expected an address such as "{ip}:7000"`)
		}
		if c.Definite != nil {
			v.errorf(c.Position, "definite applies only to http and command clients")
		}
	}
	if c.Command != nil {
		kinds++
	}
	if h := c.HTTP; h != nil {
		kinds++
		v.request(&h.Write, nodeVars, "key", "value")
		v.request(&h.Read.Request, nodeVars, "key")
		if h.CAS != nil {
			v.request(&h.CAS.Request, nodeVars, "key", "value", "expect")
		}
	}
	if kinds != 1 {
		v.errorf(c.Position, "client needs exactly one of http, command, nats and raftd")
	}
}

// request checks an HTTP request, which must use each of the required placeholders.
func (v validator) request(r *Request, available string, required ...string) {
	if r.URL == nil {
		v.errorf(r.Position, "url is missing")
		return
	}
	parts := append(sortedValues(r.Headers), *r.URL)
	if r.Body != nil {
		parts = append(parts, *r.Body)
	}
	v.templates(available+" "+strings.Join(required, " "), parts...)
	for _, name := range required {
		if !slices.ContainsFunc(parts, func(t Template) bool { return t.Uses(name) }) {
			v.errorf(r.Position, "the request does not use {%s} in its url, headers or body", name)
		}
	}
	if u, err := url.Parse(r.URL.Expand(sampleVars())); err != nil || u.Scheme != "http" || !validAddress(u.Host) {
		v.errorf(r.URL.Position, "expected a URL such as http://{ip}:7000/path; for TLS, use a command client")
	}
	if !validMethod.MatchString(r.Method.Text) {
		v.errorf(r.Method.Position, "expected an HTTP method in upper case, such as PUT")
	}
}

func (v validator) log(l *Log) {
	for _, p := range []*Pattern{l.Leader, l.Follower, l.Candidate} {
		if p == nil {
			continue
		}
		for _, group := range p.SubexpNames() {
			if group != "" && group != "term" {
				v.errorf(p.Position, `unknown group %q; the only named group is (?P<term>\d+)`, group)
			}
		}
		switch {
		case l.Leader == nil:
			v.errorf(p.Position, "follower and candidate patterns need a leader pattern")
		case l.HasTerms() != (p.SubexpIndex("term") >= 0):
			v.errorf(p.Position, `either all role patterns capture (?P<term>\d+), or none does`)
		}
	}
}

func (v validator) members(m *Members) {
	if m.Add == nil && (m.Promote != nil || m.JoinArgs != nil) {
		v.errorf(m.Position, "promote and join_args need add")
	}
	if (m.Add == nil) != (m.Remove == nil) {
		v.errorf(m.Position, "add and remove need each other")
	}
	for _, steps := range m.operations() {
		available := memberVars
		for i := range steps {
			available += " " + strings.Join(v.step(&steps[i], available), " ")
		}
	}
}

// step checks a step and returns the placeholders that it captures.
func (v validator) step(s *Step, available string) []string {
	switch {
	case s.Command == nil && s.URL != nil:
		v.request(&s.Request, available)
	case s.Command != nil && s.URL == nil && s.Body == nil && s.Headers == nil && s.Method.Text == "":
		v.templates(available, s.Command...)
	default:
		v.errorf(s.Position, "a step is either a command or an HTTP request with a url")
	}
	if s.Capture == nil {
		return nil
	}
	v.templates(available, *s.Capture)
	pattern, err := s.CapturePattern(sampleVars())
	if err != nil {
		v.errorf(s.Capture.Position, "capture: %v", err)
		return nil
	}
	for _, name := range pattern.SubexpNames() {
		if slices.Contains(strings.Fields(memberVars), name) {
			v.errorf(s.Capture.Position, "capture: {%s} is a built-in placeholder; rename the group", name)
		}
	}
	return pattern.SubexpNames()
}

// CapturePattern compiles the capture expression. Placeholder values match literally.
func (s *Step) CapturePattern(vars Vars) (*regexp.Regexp, error) {
	return regexp.Compile(s.Capture.ExpandEscaped(vars, regexp.QuoteMeta))
}
