package compose

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"raftsim/internal/hosts/serverfile"
)

// A printed server file may be committed or pasted, so it refers to variables instead of containing their values. The
// library does not say where it has substituted one. So the project is loaded again with a marker as the value of each
// variable, and the two translations are compared.

// variable is a variable for interpolation. files holds the absolute paths of the env files that may set it.
type variable struct {
	name, value string
	files       []string
}

// marked is a variable that a marker stands for.
type marked struct{ name, value, reference string }

// markers holds the variables by marker. A variable has several values if includes set it differently.
type markers map[string][]marked

// marker matches text that is valid in most places of a compose file.
var marker = regexp.MustCompile(`raftsimvariable\d+x`)

var identifier = regexp.MustCompile(`[A-Za-z_]\w*`)

// PrintedFile is like [Project.ServerFile], but refers to the variables that come from the environment and from env
// files. It adds a note if the value of one has to be printed, as for a port.
func (p *Project) PrintedFile(ctx context.Context, plan Plan) ([]byte, error) {
	r := &referrer{Project: p, markers: markers{}}
	shadow := r.markVariables(ctx)
	if shadow == nil {
		return nil, fmt.Errorf("%s has changed while it was read; run the command again", p.Path())
	}
	r.markEnvFiles(shadow)
	file, origins := p.translate(plan)
	markedFile, _ := shadow.translate(plan)
	markedExtension, _ := shadow.model.Extensions[extensionKey].(mapping)
	file, extension := r.refer(file, markedFile).(mapping), r.refer(p.extension, markedExtension).(mapping)
	if r.printed != nil {
		p.note("this file has the values of these variables, where it cannot refer to them: " +
			strings.Join(slices.Compact(slices.Sorted(slices.Values(r.printed))), ", "))
	}
	return p.finish(plan, file, extension, origins)
}

// referrer replaces values by references.
type referrer struct {
	*Project
	markers markers
	// printed names the variables whose values remain.
	printed []string
}

// mark adds a value of a variable to a marker, or to a new one if text is "", and returns the marker. It returns text
// unchanged if a server file would not find that value in any of the files.
func (r *referrer) mark(text, name, value string, files []string) string {
	for _, file := range files {
		if found, err := serverfile.ResolveReference(r.Path(), name, file); err == nil && found == value {
			text = cmp.Or(text, fmt.Sprintf("raftsimvariable%dx", len(r.markers)))
			if !slices.ContainsFunc(r.markers[text], func(m marked) bool { return m.value == value }) {
				r.markers[text] = append(r.markers[text], marked{name, value, serverfile.Reference(name, file)})
			}
			return text
		}
	}
	r.printed = append(r.printed, name)
	return text
}

// markVariables returns the project with markers for as many variables as it can be loaded with. The library prefers
// the project's environment to the env files of an include, so a marker in it replaces their values too.
func (r *referrer) markVariables(ctx context.Context) *Project {
	all := types.Mapping{}
	for _, v := range r.mentionedVariables() {
		var files []string
		if _, set := r.details.Environment[v.name]; set {
			files = []string{""}
		}
		for _, file := range v.files {
			files = append(files, r.relative(file))
		}
		if text := r.mark(all[v.name], v.name, v.value, files); text != "" {
			all[v.name] = text
		}
	}
	if shadow := r.loadWith(ctx, all); shadow != nil {
		return shadow
	}
	some := types.Mapping{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		some[name] = all[name]
		if r.loadWith(ctx, some) == nil {
			delete(some, name)
			r.printed = append(r.printed, name)
		}
	}
	return r.loadWith(ctx, some)
}

// mentionedVariables returns the variables with a value whose names occur in the project's files.
func (p *Project) mentionedVariables() []variable {
	mentioned := map[string]bool{}
	for _, file := range p.Inputs() {
		text, err := os.ReadFile(file)
		if err == nil && !slices.Contains(p.dotEnvs, file) { // an env file may be optional
			for _, name := range identifier.FindAllString(string(text), -1) {
				mentioned[name] = true
			}
		}
	}
	var all []variable
	for _, name := range slices.Sorted(maps.Keys(p.details.Environment)) {
		all = append(all, variable{name, p.details.Environment[name], p.dotEnvs})
	}
	return slices.DeleteFunc(append(all, p.referenced.variables...), func(v variable) bool {
		return !mentioned[v.name] || v.value == "" || strings.HasPrefix(v.name, "COMPOSE_")
	})
}

// loadWith returns a copy of the project with some variables changed, or nil if it is invalid or has other containers.
func (r *referrer) loadWith(ctx context.Context, changed types.Mapping) *Project {
	shadow := *r.Project
	shadow.details.Environment, shadow.envFiles, shadow.Notes = changed.Clone().Merge(r.details.Environment), nil, nil
	_, err := captureWarnings(func() error { return shadow.loadModel(ctx) })
	if err != nil || shadow.model.Name != r.model.Name || !slices.Equal(shadow.Containers(), r.Containers()) {
		return nil
	}
	return &shadow
}

// markEnvFiles marks the variables that the services take from their env_file.
func (r *referrer) markEnvFiles(shadow *Project) {
	for _, s := range r.services() {
		written, env := r.written.Services[s.Name], shadow.model.Services[s.Name].Environment
		var files []string
		for _, file := range slices.Backward(written.EnvFiles) {
			files = append(files, r.relative(file.Path))
		}
		for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
			if _, own := written.Environment[name]; own || env[name] == nil || s.Environment[name] == nil {
				continue
			}
			if text := r.mark("", name, *s.Environment[name], files); text != "" {
				env[name] = &text
			}
		}
	}
}

// refer returns a copy of a value with references wherever its marked counterpart explains it.
func (r *referrer) refer(value, counterpart any) any {
	switch v := value.(type) {
	case mapping:
		other, _ := counterpart.(mapping)
		referred := mapping{}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			referred[key] = r.refer(v[key], other[key])
		}
		return referred
	case []any:
		if other, _ := counterpart.([]any); len(other) == len(v) {
			var referred []any
			for i := range v {
				referred = append(referred, r.refer(v[i], other[i]))
			}
			return referred
		}
	case string:
		other, _ := counterpart.(string)
		if referred, ok := r.markers.match(v, other); ok {
			return referred
		}
	}
	for _, text := range marker.FindAllString(fmt.Sprint(counterpart), -1) {
		for _, m := range r.markers[text] {
			r.printed = append(r.printed, m.name)
		}
	}
	return value
}

// match returns the counterpart with references for its markers, and reports whether their values turn it into text.
func (all markers) match(text, counterpart string) (string, bool) {
	at := marker.FindStringIndex(counterpart)
	if at == nil {
		return text, text == counterpart
	}
	before := counterpart[:at[0]]
	for _, m := range all[counterpart[at[0]:at[1]]] {
		if rest, ok := strings.CutPrefix(text, before+serverfile.Escape(m.value)); ok {
			if after, ok := all.match(rest, counterpart[at[1]:]); ok {
				return before + m.reference + after, true
			}
		}
	}
	return "", false
}
