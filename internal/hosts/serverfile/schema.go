package serverfile

import (
	"encoding/json"
	"reflect"
)

// Schema returns the JSON Schema of server files.
func Schema() ([]byte, error) {
	schema := schemaOf(reflect.TypeFor[File]())
	schema["$schema"] = "http://json-schema.org/draft-07/schema#"
	schema["title"] = "raftsim server file"
	text, err := json.MarshalIndent(schema, "", "  ")
	return append(text, '\n'), err
}

func schemaOf(t reflect.Type) map[string]any {
	switch t {
	case reflect.TypeFor[Wire](), reflect.TypeFor[Client]():
		return map[string]any{"anyOf": []any{map[string]any{"const": "none"}, longFormOf(t)}}
	case reflect.TypeFor[Field]():
		return map[string]any{"anyOf": []any{longFormOf(reflect.TypeFor[Text]()), longFormOf(t)}}
	case reflect.TypeFor[Knob]():
		return map[string]any{"anyOf": []any{longFormOf(reflect.TypeFor[[]Text]()), longFormOf(t)}}
	case reflect.TypeFor[Paths](), reflect.TypeFor[Addresses]():
		return map[string]any{"anyOf": []any{map[string]any{"type": "string"}, longFormOf(t)}}
	}
	return longFormOf(t)
}

// longFormOf returns the schema of a type without its abbreviations.
func longFormOf(t reflect.Type) map[string]any {
	if types := scalarTypes(t); types != nil {
		return map[string]any{"type": types}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return schemaOf(t.Elem())
	case reflect.Slice:
		return map[string]any{"type": "array", "minItems": 1, "items": schemaOf(t.Elem())}
	case reflect.Map:
		return map[string]any{"type": "object", "additionalProperties": schemaOf(t.Elem())}
	}
	properties, required := map[string]any{}, []string{}
	for _, f := range fieldsOf(t) {
		property := schemaOf(f.Type)
		property["description"] = f.Tag.Get("doc")
		properties[f.key] = property
		if f.required {
			required = append(required, f.key)
		}
	}
	return map[string]any{"type": "object", "properties": properties, "required": required, "additionalProperties": false}
}
