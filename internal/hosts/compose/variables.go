package compose

import (
	"context"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/hosts/serverfile"
)

// A printed server file may be committed or pasted, so it refers to variables instead of containing their values. The
// library does not say where it has substituted one. So the project is loaded again with a marker as the value of each
// variable, and the two translations are compared.

// marked is a variable that a marker stands for.
type marked struct{ name, value, reference string }

// markers holds the variables by marker.
type markers map[string]marked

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

// mark returns a new marker for a variable, or "" if a server file would not find that value in any of the files.
func (r *referrer) mark(name, value string, files []string) string {
	for _, file := range files {
		if found, err := serverfile.ResolveReference(r.Path(), name, file); err == nil && found == value {
			text := fmt.Sprintf("raftsimvariable%dx", len(r.markers))
			r.markers[text] = marked{name, value, serverfile.Reference(name, file)}
			return text
		}
	}
	r.printed = append(r.printed, name)
	return ""
}

// markVariables returns the project with markers for as many variables as it can be loaded with.
func (r *referrer) markVariables(ctx context.Context) *Project {
	files := []string{""}
	for _, file := range r.dotEnvs {
		files = append(files, r.relative(file))
	}
	all, mentioned := r.details.Environment.Clone(), r.mentionedVariables()
	for _, name := range mentioned {
		if text := r.mark(name, all[name], files); text != "" {
			all[name] = text
		}
	}
	if shadow := r.loadWith(ctx, all); shadow != nil {
		return shadow
	}
	some := r.details.Environment.Clone()
	for _, name := range mentioned {
		some[name] = all[name]
		if r.loadWith(ctx, some) == nil {
			some[name], r.printed = r.details.Environment[name], append(r.printed, name)
		}
	}
	return r.loadWith(ctx, some)
}

// mentionedVariables returns the variables with a value whose names occur in the project's files.
func (r *referrer) mentionedVariables() []string {
	var names []string
	for _, file := range r.Inputs() {
		text, err := os.ReadFile(file)
		if err == nil && !slices.Contains(r.dotEnvs, file) { // an env file may be optional
			names = append(names, identifier.FindAllString(string(text), -1)...)
		}
	}
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(names))), func(name string) bool {
		return r.details.Environment[name] == "" || strings.HasPrefix(name, "COMPOSE_")
	})
}

// loadWith returns a copy of the project with other variables, or nil if that is invalid or has other containers.
func (r *referrer) loadWith(ctx context.Context, env map[string]string) *Project {
	shadow := *r.Project
	shadow.details.Environment, shadow.envFiles, shadow.Notes = env, nil, nil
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
			if text := r.mark(name, *s.Environment[name], files); text != "" {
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
		replaced := func(by func(marked) string) string {
			return marker.ReplaceAllStringFunc(other, func(text string) string { return by(r.markers[text]) })
		}
		if replaced(func(m marked) string { return serverfile.Escape(m.value) }) == v {
			return replaced(func(m marked) string { return m.reference })
		}
	}
	for _, text := range marker.FindAllString(fmt.Sprint(counterpart), -1) {
		r.printed = append(r.printed, r.markers[text].name)
	}
	return value
}
