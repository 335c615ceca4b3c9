package compose

import (
	"maps"
	"os"
	"slices"
	"strings"
)

// maxSecretSize is Docker's limit for a secret.
const maxSecretSize = 500 << 10

// PrivateValues returns the values of the project's variables and secrets, which must not be printed or cached.
func (p *Project) PrivateValues() []string {
	var values []string
	for _, v := range p.mentionedVariables() {
		values = append(values, v.value)
	}
	for _, s := range p.services() {
		for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
			if _, own := p.written.Services[s.Name].Environment[name]; !own && s.Environment[name] != nil {
				values = append(values, *s.Environment[name])
			}
		}
		for _, use := range s.Secrets {
			secret := p.model.Secrets[use.Source]
			values = append(values, secret.Content, secretIn(secret.File))
		}
	}
	for i := range values {
		values[i] = strings.TrimSpace(values[i])
	}
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(values))), func(v string) bool { return v == "" })
}

// secretIn returns the contents of a secret's file, or "" if it cannot be read as one.
func secretIn(file string) string {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() > maxSecretSize {
		return ""
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return ""
	}
	return string(text)
}
