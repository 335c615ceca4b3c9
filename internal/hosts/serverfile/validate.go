package serverfile

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire/mapping"
	"raftsim/scenarios/subject"
)

// Placeholders, by the part of the file in which they are available.
const (
	numberingVars = "name id"
	peerVars      = numberingVars + " ip service port"
	numberVars    = "nodes election_ms election_max_ms heartbeat_ms snapshot_every"
	nodeVars      = peerVars + " dir here peers others pre_vote " + numberVars
	serviceVars   = "name service port ip dir here peers pre_vote " + numberVars
	memberVars    = nodeVars + " member member_id member_ip"
)

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.-]*$`)

// validator checks the rules that the types alone do not express.
type validator struct {
	*decoder
	file *File
	// inHost is set within a host description, whose own port is checked once the overrides are applied.
	inHost bool
}

func (d *decoder) validate(f *File) {
	v := validator{decoder: d, file: f}
	if !validName.MatchString(f.Name.Text) || f.Name.Text == subject.Shipped {
		d.errorf(f.Name.Position, "name must consist of letters, digits, dots and dashes, and differ from raftsim")
	}
	for _, command := range f.Commands() {
		v.startsWithProgram(*command)
	}
	v.templates(nodeVars, slices.Concat(f.Members.JoinArgs, f.Members.FirstStartArgs, f.Client.Command)...)
	if f.Peer != nil {
		v.templates(peerVars, *f.Peer)
	}
	if f.Client.Line > 0 {
		v.client(&f.Client)
	}
	v.knobs(f)
	v.workload(f)
	v.hosts(f)
	f.LikelyFounder = f.likelyFounder()
	v.wire(&f.Wire)
	v.log(&f.Log)
	v.members(&f.Members)
	v.moves(f)
	v.operator(&f.Operator)
	var faults []string
	for _, fault := range append(subject.DefaultFaults(), subject.FaultAction, subject.FaultStop, subject.FaultUpgrade) {
		faults = append(faults, string(fault))
	}
	v.words("fault", f.SkipFaults, faults)
	v.words("feature", f.Features, []string{subject.PreVote, subject.CheckQuorum})
	v.words("check", f.Waive, capability.Waivable())
	takesMaximum := slices.ContainsFunc(f.launchTemplates(), func(t Template) bool { return t.Uses("election_max_ms") })
	if f.ExactTimers && f.ElectionTimeout == nil && !takesMaximum {
		v.errorf(f.Name.Position, "exact_timers needs the server's real bounds; set election_timeout, "+
			"or pass {election_ms} and {election_max_ms} to the server")
	}
}

func (v validator) words(kind string, words []Text, known []string) {
	for _, word := range words {
		if !slices.Contains(known, word.Text) {
			v.errorf(word.Position, "unknown %s %q; %s", kind, word.Text, suggest(word.Text, known))
		}
	}
}

// templates checks that the templates use only the available placeholders, which spaces separate.
func (v validator) templates(available string, templates ...Template) {
	known := strings.Fields(available)
	if strings.Contains(available, numberVars) { // knobs go wherever the scenario's other settings do
		known = append(known, v.file.KnobNames()...)
	}
	for _, t := range templates {
		for _, match := range placeholder.FindAllStringSubmatch(t.Text, -1) {
			switch name, filter := nameAndFilter(match); {
			case name == "" || match[0] == openBrace:
			case !slices.Contains(known, name):
				v.errorf(t.Position, "placeholder {%s} is not available here; %s", name, suggest(name, known))
			case (name == "peers" || name == "others") && v.file.Peer == nil:
				v.errorf(t.Position, `{%s} needs the key peer, such as peer: "{name}={ip}:7000"`, name)
			case name == "port" && !v.inHost && !v.file.setsPort() && !captured(known, name):
				v.errorf(t.Position, "{port} needs the key port")
			case filter == "" || filter == "|base64" || match[0] == "{pre_vote|onoff}":
			case filter[0] == '+' || filter[0] == '-':
			case (name == "peers" || name == "others") && slices.Contains(listFilters(), filter):
				if filter == argsFilter && t.Text != match[0] {
					v.errorf(t.Position, "%s must be a whole argument", match[0])
				}
			case filter[0] != '/' || number(filter[1:]) < 1 || !slices.Contains(strings.Fields(numberVars), name):
				v.errorf(t.Position, "invalid filter in %s; use {key|base64}, {pre_vote|onoff}, {election_ms/10}, "+
					"{id-1}, {peers|lines}, {peers|spaces} or {peers|args}", match[0])
			}
		}
	}
}

// captured reports whether a step has added a built-in placeholder to the known ones a second time.
func captured(known []string, name string) bool {
	return slices.Contains(known[slices.Index(known, name)+1:], name)
}

// SampleVars returns plausible values, for checking the syntax of expanded templates.
func SampleVars() Vars {
	vars := Vars{}
	for name := range strings.FieldsSeq(memberVars + " " + casVars) {
		vars[name] = "1"
	}
	vars["ip"], vars["member_ip"], vars["member_old_ip"] = "127.0.1.1", "127.0.1.2", "127.0.1.3"
	vars["dir"], vars["here"] = kernel.DataDir, HereDir
	return vars
}

func (v validator) wire(w *Wire) {
	for _, key := range slices.Sorted(maps.Keys(w.Fields)) {
		f := w.Fields[key]
		err := mapping.ValidateFields(map[string]string{key: f.Name.Text})
		switch {
		case err != nil || f.Is.Line == 0:
		case f.Is.Text == "" || f.Name.Text == "none":
			err = fmt.Errorf("%s needs a field and a value, as in {field: result, is: OK}", key)
		default:
			err = mapping.ValidateValue(key)
		}
		if err != nil {
			v.errorf(f.Position, "%v", err)
		}
	}
	v.besidePaths(&w.Decoder)
	for i := range w.Proto {
		v.besidePaths(&w.Proto[i])
	}
	if w.KeyLog != nil {
		v.templates(peerVars+" dir", *w.KeyLog)
	}
	if first := w.FirstIndex; first.Line > 0 && first.Text != "0" && first.Text != "1" {
		v.errorf(first.Position, "first_index must be 0 or 1")
	}
}

func (v validator) log(l *Log) {
	for _, p := range []*Pattern{l.Leader, l.Follower, l.Candidate} {
		if p == nil {
			continue
		}
		for _, group := range p.SubexpNames() {
			if group != "" && group != "term" && group != "group" {
				v.errorf(p.Position, `unknown group %q; the named groups are (?P<term>\d+) and (?P<group>\w+)`, group)
			}
		}
		switch {
		case l.Leader == nil:
			v.errorf(p.Position, "follower and candidate patterns need a leader pattern")
		case l.HasTerms() != (p.SubexpIndex("term") >= 0):
			v.errorf(p.Position, `either all role patterns capture (?P<term>\d+), or none does`)
		case l.HasGroups() != (p.SubexpIndex("group") >= 0):
			v.errorf(p.Position, `either all role patterns capture (?P<group>\w+), or none does`)
		}
	}
}

func (v validator) members(m *Members) {
	if m.Add == nil && (m.Promote != nil || m.JoinArgs != nil) {
		v.errorf(m.Position, "promote and join_args need add")
	}
	if m.Form.Line > 0 {
		v.words("way to form the cluster", []Text{m.Form}, []string{FormAdd, FormLate})
	}
	if m.Form.Text == FormAdd && m.Add == nil {
		v.errorf(m.Form.Position, "form: add needs add; without form, raftsim looks for such a request")
	}
	for _, steps := range [][]Step{m.Add, m.Promote, m.Remove, m.Transfer} {
		v.steps(steps, memberVars)
	}
	v.steps(m.Move, moveVars)
}

func (v validator) steps(steps []Step, available string) {
	for i := range steps {
		available += " " + strings.Join(v.step(&steps[i], available), " ")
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
	pattern, err := s.CapturePattern(SampleVars())
	if err != nil {
		v.errorf(s.Capture.Position, "capture: %v", err)
		return nil
	}
	for _, name := range pattern.SubexpNames() {
		// Files that are older than {service} and {port} may capture a group of such a name, which then hides it.
		if slices.Contains(strings.Fields(memberVars), name) && name != "service" && name != "port" {
			v.errorf(s.Capture.Position, "capture: {%s} is a built-in placeholder; rename the group", name)
		}
	}
	return pattern.SubexpNames()
}

// CapturePattern compiles the capture expression. Placeholder values match literally.
func (s *Step) CapturePattern(vars Vars) (*regexp.Regexp, error) {
	return regexp.Compile(s.Capture.ExpandEscaped(vars, regexp.QuoteMeta))
}
