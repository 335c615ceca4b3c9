package serverfile

import (
	"maps"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v4"
)

// joinRepeated joins the values of a key that a mapping has twice, if both are mappings or sets. A line that raftsim
// suggests can then be added to any server file, as can `wire: none`, which replaces the settings before it. Any other
// repetition is left for the decoder to report.
func joinRepeated(n *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		return
	}
	type entry struct {
		key  string
		kind yaml.Kind
	}
	firsts, joined := map[entry]*yaml.Node{}, map[*yaml.Node]bool{}
	var kept []*yaml.Node
	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0].Value, pair[1]
		if first := firsts[entry{key, value.Kind}]; first != nil {
			first.Content, joined[first] = append(first.Content, value.Content...), true
			continue
		}
		if settings := (entry{key, yaml.MappingNode}); key == "wire" && value.Value == "none" && firsts[settings] != nil {
			*firsts[settings] = *value
			delete(firsts, settings)
			continue
		}
		isSet := key == "unknown" || key == "waive" || key == "data"
		if value.Kind == yaml.MappingNode || value.Kind == yaml.SequenceNode && isSet {
			firsts[entry{key, value.Kind}] = value
		}
		kept = append(kept, pair...)
	}
	n.Content = kept
	for _, child := range kept {
		if joined[child] {
			joinRepeated(child)
		}
	}
}

// merged returns a description with the changes of an override. Either may be nil. The result has its own copy of
// everything that holds a command line, so that the caller can replace those.
func merged(base, override *Host) *Host {
	h := &Host{}
	for _, layer := range []*Host{base, override} {
		if layer != nil {
			overlay(reflect.ValueOf(h).Elem(), reflect.ValueOf(layer).Elem())
			h.Position, h.Idle = layer.Position, layer.Idle
		}
	}
	h.Init = slices.Clone(h.Init)
	if h.Healthcheck != nil {
		h.Healthcheck = new(h.Healthcheck.WithDefaults())
	}
	for _, name := range slices.Sorted(maps.Keys(h.Processes)) {
		p := h.Program // a process inherits the settings of the main one
		p.Command, p.Args, p.Position = nil, nil, h.Processes[name].Position
		for _, layer := range []*Host{base, override} {
			if layer != nil && layer.Processes[name] != nil {
				overlay(reflect.ValueOf(&p).Elem(), reflect.ValueOf(layer.Processes[name]).Elem())
			}
		}
		h.Processes[name] = &p
	}
	return h
}

// overlay applies the keys that are set in one struct to another. It modifies no map or list in place.
func overlay(to, from reflect.Value) {
	for _, f := range fieldsOf(to.Type()) {
		old, value := to.FieldByIndex(f.Index), from.FieldByIndex(f.Index)
		switch {
		case value.IsZero():
		case f.Type.Kind() == reflect.Map:
			union := reflect.MakeMap(f.Type)
			for _, m := range []reflect.Value{old, value} {
				// determinism: it fills a map under the same keys
				for entry := m.MapRange(); entry.Next(); {
					union.SetMapIndex(entry.Key(), entry.Value())
				}
			}
			old.Set(union)
		case f.Tag.Get("merge") == "append":
			old.Set(reflect.AppendSlice(reflect.AppendSlice(reflect.Zero(f.Type), old), value))
		default:
			old.Set(value)
		}
	}
}
