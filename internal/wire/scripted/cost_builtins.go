package scripted

import (
	"slices"
	"strings"

	"go.starlark.net/starlark"
)

// This file charges for Starlark's own functions and methods. A function that can multiply the size of its input is
// checked before it runs. One that this file does not name is taken to read all its input, and to return a new value.

// constantTime lists the functions and methods whose cost, on average, does not depend on their operands.
var constantTime = strings.Fields("append bool chr clear codepoint_ords codepoints dir elem_ords elems hasattr len " +
	"popitem range type")

// shallowFunctions lists the functions and methods that do not look inside the elements of their operands.
var shallowFunctions = strings.Fields("all any enumerate extend list reversed tuple zip")

// builtinMethods holds the sorted names of the methods of Starlark's types.
var builtinMethods = slices.Sorted(slices.Values(slices.Concat(
	starlark.String("").AttrNames(), starlark.Bytes("").AttrNames(), new(starlark.List).AttrNames(),
	new(starlark.Dict).AttrNames(), new(starlark.Set).AttrNames())))

func isCostlyMethod(name string) bool {
	_, found := slices.BinarySearch(builtinMethods, name)
	return found && !slices.Contains(constantTime, name)
}

// meteredMethod wraps a method of one of Starlark's types, and returns any other value unchanged.
func meteredMethod(v starlark.Value) starlark.Value {
	if f, ok := v.(*starlark.Builtin); ok && f.Receiver() != nil && isCostlyMethod(f.Name()) {
		return costlyBuiltin{f}
	}
	return v
}

// costlyBuiltin is a function that charges the budget.
type costlyBuiltin struct{ *starlark.Builtin }

// CallInternal implements [starlark.Callable].
func (f costlyBuiltin) CallInternal(t *starlark.Thread, args arguments, keywords []arguments) (starlark.Value, error) {
	b, inputs := budgetOf(t), slices.Clip(args)
	for _, keyword := range keywords {
		inputs = append(inputs, keyword[1])
	}
	if err := f.before(b, inputs); err != nil {
		return nil, err
	}
	result, err := f.Builtin.CallInternal(t, args, keywords)
	if err != nil {
		return nil, err
	}
	if f.Name() == "getattr" {
		return meteredMethod(result), nil
	}
	return result, f.after(b, inputs, result)
}

// before charges for the arguments, and refuses a result that would be too large.
func (f costlyBuiltin) before(b *budget, args arguments) error {
	if s, ok := f.Receiver().(starlark.String); ok {
		if err := b.afford(resultBound(f.Name(), string(s), args)); err != nil {
			return err
		}
		return b.scanValue(args)
	}
	list, isList := f.Receiver().(*starlark.List)
	switch name := f.Name(); {
	case name == "getattr", len(args) == 0 && name == "pop":
		return nil
	case isList && (name == "pop" || name == "insert"):
		return b.scan(list.Len()) // moving an element is about as fast as searching a byte
	case isList && (name == "index" || name == "remove"):
		return b.scanValue(list)
	case slices.Contains([]string{"get", "setdefault", "pop", "add", "discard", "remove"}, name):
		return b.scanValue(args[:min(len(args), 1)])
	case name == "str" || name == "repr" || name == "print" || name == "fail":
		return b.afford(size(args, 0, maxAllocated))
	case name == "int" && len(args) > 0 && shallowSize(args[0]) > maxIntBits:
		return errLargeInt
	}
	return f.consume(b, args)
}

// consume charges for a function that iterates over its arguments.
func (f costlyBuiltin) consume(b *budget, args arguments) (err error) {
	bytes := 0
	for _, arg := range args {
		bytes += shallowSize(arg)
	}
	switch f.Name() {
	case "any", "all", "min", "max":
		err = b.scan(bytes)
	case "extend", "update":
		err = b.spend(bytes)
	default:
		err = b.afford(bytes)
	}
	if err != nil || slices.Contains(shallowFunctions, f.Name()) {
		return err
	}
	if set, ok := f.Receiver().(*starlark.Set); ok && f.Name() != "update" {
		args = append(slices.Clip(args), set)
	}
	return b.scanValue(args)
}

// after charges for the result, and for the part of a string that a method has read.
func (f costlyBuiltin) after(b *budget, args arguments, result starlark.Value) error {
	if s, ok := f.Receiver().(starlark.String); ok {
		if err := b.scan(bytesRead(f.Name(), string(s), args, result)); err != nil {
			return err
		}
	}
	switch f.Name() {
	case "get", "setdefault", "pop", "min", "max", "strip", "lstrip", "rstrip", "removeprefix", "removesuffix":
		return nil // the result shares the memory of an operand
	case "print":
		return b.spend(size(args, 0, maxAllocated))
	}
	return b.made(result)
}

// resultBound returns the bytes that a method of the string may allocate, or 0 if that is not much more than its size.
func resultBound(method, s string, args arguments) int {
	switch {
	case method == "replace" && len(args) >= 2:
		old, _ := text(args[0])
		return len(s) + product(occurrences(s, old, args[2:]), max(shallowSize(args[1])-len(old), 0))
	case method == "join" && len(args) == 1:
		return size(args[0], 0, maxAllocated) + product(shallowSize(args[0])/valueSize, len(s))
	case method == "format":
		largest := 0
		for _, arg := range args {
			largest = max(largest, size(arg, 0, maxAllocated))
		}
		return len(s) + product(strings.Count(s, "{"), largest)
	case method == "splitlines":
		return product(strings.Count(s, "\n"), valueSize)
	case method != "split" && method != "rsplit":
		return 0
	case len(args) > 0 && args[0] != starlark.None:
		separator, _ := text(args[0])
		return product(occurrences(s, separator, args[1:]), valueSize)
	}
	words := 0
	for range strings.FieldsSeq(s) {
		words++
	}
	return product(words, valueSize)
}

// occurrences bounds the number of times that a method finds a part, given its optional argument with a limit.
func occurrences(s, part string, limit arguments) int {
	if n, ok := nonNegative(limit); ok && n < len(s)/valueSize {
		return n
	}
	return strings.Count(s, part)
}

// nonNegative returns the first argument, if that is an integer of at least 0.
func nonNegative(args arguments) (int, bool) {
	if len(args) == 0 {
		return 0, false
	}
	n, err := starlark.AsInt32(args[0])
	return n, err == nil && n >= 0
}

// bytesRead returns how much of the string a method has read. Decoders often take a long string apart from its start,
// so a search costs only the distance to its match.
func bytesRead(method, s string, args arguments, result starlark.Value) int {
	switch method {
	case "startswith", "endswith", "removeprefix", "removesuffix":
		return 0
	case "strip", "lstrip", "rstrip":
		return len(s) - shallowSize(result)
	case "find", "index":
		at, found := nonNegative(arguments{result})
		if start, ok := nonNegative(args[1:]); found && ok {
			return max(at-start, 0)
		} else if found {
			return at
		}
	case "partition", "split":
		parts, ok := result.(starlark.Indexable)
		if !ok || parts.Len() < 2 {
			break
		}
		// Only a search that has stopped early leaves the last part unread.
		if limit, limited := nonNegative(args[min(len(args), 1):]); method == "partition" ||
			limited && args[0] != starlark.None && parts.Len() > limit && limit < len(s)/valueSize {
			return len(s) - shallowSize(parts.Index(parts.Len()-1))
		}
	}
	return len(s)
}
