package subject

import (
	"fmt"
	"reflect"
	"strings"
)

// wrongSignatures describes the methods of a core that have the name of one in the interface I, but another type. Go
// ignores such a method in silence. The result is a clause in parentheses after a space, or "".
func wrongSignatures[I any](core any) string {
	var clauses []string
	wanted, value := reflect.TypeFor[I](), reflect.ValueOf(core)
	for i := 0; value.IsValid() && i < wanted.NumMethod(); i++ {
		want := wanted.Method(i)
		if has := value.MethodByName(want.Name); has.IsValid() && has.Type() != want.Type {
			clauses = append(clauses, fmt.Sprintf("%s is a %v, and must be a %v", want.Name, has.Type(), want.Type))
		}
	}
	if clauses == nil {
		return ""
	}
	return " (" + strings.Join(clauses, "; ") + ")"
}

// missingMethod returns the reason why a core does not implement the interface I, which has the named method.
func missingMethod[I any](core any, name string) string {
	if wrong := wrongSignatures[I](core); wrong != "" {
		return NoMethod + "usable " + name + wrong
	}
	return NoMethod + name
}
