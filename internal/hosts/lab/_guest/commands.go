package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A command of the store is the string "#ID VERB KEY VALUE". For a solution that needs ints, the same parts are packed
// into one. Its fields have these widths, from the lowest bit on. The ID of a command without a numbered value also
// takes the place of the value's number.
const verbBits, keyBits, clientBits, numberBits, paddingBits, idBits = 2, 10, 11, 17, 17, 5

// packedMark tells a packed command from an int of the solution's own, such as a no-op.
const packedMark = 1 << 62

var (
	verbs = []string{"get", "put", "append", "delete"}
	// The workload's keys are k1, k2 and so on, and its values are like c1-17, with any number of dots. Its probe and
	// the digest use these others.
	otherKeys     = []string{"none", "probe"}
	otherValues   = []string{"", "alive"}
	numberedValue = regexp.MustCompile(`^c(\d+)-(\d+)(\.*)$`)
)

func encodeCommand(op operation) any {
	if !intCommands {
		return strings.TrimSpace(fmt.Sprintf("#%012x %s %s %s", rand.Uint64()>>16, op.verb, op.key, op.value))
	}
	key := slices.Index(otherKeys, op.key)
	if key < 0 {
		key = len(otherKeys) + must(strconv.Atoi(strings.TrimPrefix(op.key, "k")))
	}
	client, number, padding := 0, rand.IntN(1<<numberBits), slices.Index(otherValues, op.value)
	if m := numberedValue.FindStringSubmatch(op.value); m != nil {
		client, number, padding = 1+must(strconv.Atoi(m[1])), must(strconv.Atoi(m[2])), len(m[3])
	}
	packed, shift := packedMark, 0
	for _, f := range [][2]int{
		{slices.Index(verbs, op.verb), verbBits}, {key, keyBits}, {client, clientBits}, {number, numberBits},
		{padding, paddingBits}, {rand.IntN(1 << idBits), idBits},
	} {
		if f[0] < 0 || f[0] >= 1<<f[1] {
			unsupported("%s %s %.20s does not fit into the int that the solution needs as a command; use fewer keys "+
				"or shorter values", op.verb, op.key, op.value)
		}
		packed, shift = packed|f[0]<<shift, shift+f[1]
	}
	return packed
}

// commandText returns a command as a string, or "" for an entry of the solution's own.
func commandText(command any) string {
	command = unwrapCommand(command)
	if text, ok := command.(string); ok && strings.HasPrefix(text, "#") {
		return text
	}
	packed, ok := command.(int)
	if !ok || !intCommands || packed < packedMark {
		return ""
	}
	rest := packed
	next := func(bits int) (value int) {
		value, rest = rest&(1<<bits-1), rest>>bits
		return value
	}
	verb, key, client, number, padding := next(verbBits), next(keyBits), next(clientBits), next(numberBits),
		next(paddingBits)
	op := operation{verbs[verb], fmt.Sprint("k", key-len(otherKeys)), otherValues[padding%len(otherValues)]}
	if key < len(otherKeys) {
		op.key = otherKeys[key]
	}
	if client > 0 {
		op.value = fmt.Sprintf("c%d-%d%s", client-1, number, strings.Repeat(".", padding))
	}
	return strings.TrimSpace(fmt.Sprintf("#%x %s %s %s", packed, op.verb, op.key, op.value))
}
