package failure

import (
	"slices"
	"strings"
)

// Formerly returns the fields with a kind that an earlier release gave to this occurrence. A check that comes to report
// a failure under another code must call it, under the condition on which that release chose the kind. A table of codes
// would be too wide: most occurrences of the new code never had the old one.
func Formerly(f Fields, k *Kind) Fields {
	if id := k.Check + "/" + k.Code; !slices.Contains(f.CodesWas, id) {
		f.CodesWas = append(slices.Clip(f.CodesWas), id)
	}
	return f
}

// WasNamed reports whether an earlier release gave an occurrence this "check" or "check/code".
func WasNamed(f *Fields, name string) bool {
	return slices.ContainsFunc(f.CodesWas, func(id string) bool { return strings.HasPrefix(id+"/", name+"/") })
}
