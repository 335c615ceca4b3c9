package scripted

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"go.starlark.net/starlark"
)

// This file reads Python's pickle protocols 2 to 5 as data. It imports and calls nothing: an instance becomes a dict of
// its attributes, with the name of its class under classKey and the arguments of its constructor under argumentsKey.

const classKey, argumentsKey = starlark.String("__class__"), starlark.String("__args__")

// The opcodes, by their names in Python's pickletools.
const (
	opMark, opStop, opPop, opPopMark, opProto, opFrame      = '(', '.', '0', '1', 0x80, 0x95
	opNone, opTrue, opFalse, opFloat                        = 'N', 0x88, 0x89, 'G'
	opInt, opInt1, opInt2, opLong1                          = 'J', 'K', 'M', 0x8a
	opUnicode, opShortUnicode, opString, opShortString      = 'X', 0x8c, 'T', 'U'
	opBytes, opShortBytes, opByteArray                      = 'B', 'C', 0x96
	opEmptyList, opEmptyTuple, opEmptyDict, opEmptySet      = ']', ')', '}', 0x8f
	opTuple, opTuple1, opTuple2, opTuple3, opFrozenSet      = 't', 0x85, 0x86, 0x87, 0x91
	opAppend, opAppends, opAddItems, opSetItem, opSetItems  = 'a', 'e', 0x90, 's', 'u'
	opPut, opLongPut, opMemoize, opGet, opLongGet           = 'q', 'r', 0x94, 'h', 'j'
	opGlobal, opStackGlobal, opReduce, opNewObject, opBuild = 'c', 0x93, 'R', 0x81, 'b'
)

// argumentSizes holds the size of the little-endian integer that follows each opcode.
var argumentSizes = [256]int{
	opProto: 1, opFrame: 8, opFloat: 8, opInt: 4, opInt1: 1, opInt2: 2, opLong1: 1, opUnicode: 4, opShortUnicode: 1,
	opString: 4, opShortString: 1, opBytes: 4, opShortBytes: 1, opByteArray: 8, opPut: 1, opLongPut: 4, opGet: 1,
	opLongGet: 4,
}

var errMalformedPickle = errors.New("the data is no valid pickle")

// pickle reads one pickled value.
func (r *reader) pickle(t *starlark.Thread, name string, args arguments) (starlark.Value, error) {
	if err := starlark.UnpackPositionalArgs(name, args, nil, 0); err != nil {
		return nil, err
	}
	return unpickle(budgetOf(t), r)
}

// unpickler is the format's stack machine. After its first error, reads return zeros.
type unpickler struct {
	budget *budget
	in     *reader
	stack  []starlark.Value
	marks  []int
	memo   map[uint64]starlark.Value
	err    error
}

func unpickle(b *budget, in *reader) (starlark.Value, error) {
	u := &unpickler{budget: b, in: in, memo: map[uint64]starlark.Value{}}
	for u.err == nil {
		op := byte(u.integer(1))
		if op == opStop {
			result := u.top()
			return result, u.err
		}
		u.check(b.spend(valueSize))
		u.execute(op, u.integer(argumentSizes[op]))
	}
	return nil, u.err
}

func (u *unpickler) check(err error) {
	if u.err == nil {
		u.err = err
	}
}

func (u *unpickler) bytes(n uint64) []byte {
	if u.err != nil {
		return nil
	}
	data, err := u.in.take(int(min(n, math.MaxInt32)))
	u.check(err)
	u.check(u.budget.spend(len(data)))
	return data
}

func (u *unpickler) integer(size int) uint64 {
	var padded [8]byte
	copy(padded[:], u.bytes(uint64(size)))
	return binary.LittleEndian.Uint64(padded[:])
}

func (u *unpickler) line() string {
	rest := u.in.data[u.in.at:]
	text, _, _ := bytes.Cut(rest, []byte("\n"))
	return strings.TrimSuffix(string(u.bytes(uint64(len(text)+1))), "\n")
}

func (u *unpickler) push(v starlark.Value) { u.stack = append(u.stack, v) }

// pop removes the top n values, and returns them in order.
func (u *unpickler) pop(n int) []starlark.Value {
	if n < 0 || n > len(u.stack) {
		u.check(errMalformedPickle)
		return slices.Repeat([]starlark.Value{starlark.None}, max(n, 0))
	}
	values := slices.Clone(u.stack[len(u.stack)-n:])
	u.stack = u.stack[:len(u.stack)-n]
	return values
}

func (u *unpickler) popMarked() []starlark.Value {
	if len(u.marks) == 0 {
		u.check(errMalformedPickle)
		return nil
	}
	mark := u.marks[len(u.marks)-1]
	u.marks = u.marks[:len(u.marks)-1]
	return u.pop(len(u.stack) - mark)
}

func (u *unpickler) top() starlark.Value {
	v := u.pop(1)[0]
	u.push(v)
	return v
}

func (u *unpickler) execute(op byte, n uint64) {
	switch op {
	case opProto, opFrame:
	case opMark:
		u.marks = append(u.marks, len(u.stack))
	case opPop:
		u.pop(1)
	case opPopMark:
		u.popMarked()
	case opPut, opLongPut:
		u.memo[n] = u.top()
	case opMemoize:
		u.memo[uint64(len(u.memo))] = u.top()
	case opAppend:
		u.appendAll(u.pop(1))
	case opAppends, opAddItems:
		u.appendAll(u.popMarked())
	case opSetItem:
		u.setItems(u.pop(2)...)
	case opSetItems:
		u.setItems(u.popMarked()...)
	case opReduce, opNewObject:
		call := u.pop(2)
		u.push(u.value(opEmptyDict, 0))
		u.setItems(classKey, call[0], argumentsKey, call[1])
	case opBuild:
		u.build(u.pop(1)[0])
	default:
		u.push(u.value(op, n))
	}
}

// value executes an opcode that makes a value. Tuples and sets become lists. A float becomes its eight bytes, because
// runs use no floating point.
func (u *unpickler) value(op byte, n uint64) starlark.Value {
	switch op {
	case opNone:
	case opTrue, opFalse:
		return starlark.Bool(op == opTrue)
	case opInt, opInt1, opInt2:
		return starlark.MakeInt(int(int32(n)))
	case opLong1:
		return signedInteger(u.bytes(n))
	case opFloat:
		return starlark.String(binary.LittleEndian.AppendUint64(nil, n))
	case opUnicode, opShortUnicode, opString, opShortString, opBytes, opShortBytes, opByteArray:
		return starlark.String(u.bytes(n))
	case opEmptyList, opEmptyTuple, opEmptySet:
		return new(starlark.List)
	case opEmptyDict:
		u.check(u.budget.spend(dictSize))
		return new(starlark.Dict)
	case opTuple, opFrozenSet:
		return starlark.NewList(u.popMarked())
	case opTuple1, opTuple2, opTuple3:
		return starlark.NewList(u.pop(int(op-opTuple1) + 1))
	case opGlobal:
		u.line() // the module
		return starlark.String(u.line())
	case opStackGlobal:
		return u.pop(2)[1]
	case opGet, opLongGet:
		if v := u.memo[n]; v != nil {
			return v
		}
		u.check(errMalformedPickle)
	default:
		u.check(fmt.Errorf("the opcode %#x is not supported; is this a pickle of protocol 2 to 5?", op))
	}
	return starlark.None
}

// signedInteger decodes a little-endian two's complement number.
func signedInteger(data []byte) starlark.Int {
	n := starlark.MakeInt(0)
	if len(data) > 0 && int8(data[len(data)-1]) < 0 {
		n = starlark.MakeInt(-1)
	}
	for _, b := range slices.Backward(data) {
		n = n.Lsh(8).Add(starlark.MakeInt(int(b)))
	}
	return n
}

// appendAll adds to a list. An instance that is appended to, such as a deque, becomes one.
func (u *unpickler) appendAll(values []starlark.Value) {
	list, ok := u.pop(1)[0].(*starlark.List)
	if !ok {
		list = new(starlark.List)
	}
	u.push(list)
	for _, v := range values {
		u.check(list.Append(v))
	}
}

func (u *unpickler) setItems(pairs ...starlark.Value) {
	dict, ok := u.top().(*starlark.Dict)
	if !ok || len(pairs)%2 != 0 {
		u.check(errMalformedPickle)
	}
	for i := 0; i < len(pairs) && u.err == nil; i += 2 {
		key := pairs[i]
		if list, ok := key.(*starlark.List); ok { // it was a tuple
			key = starlark.Tuple(slices.Collect(list.Elements()))
		}
		u.check(u.budget.scanValue(key))
		u.check(u.budget.spend(valueSize))
		if u.err == nil {
			u.check(dict.SetKey(key, pairs[i+1]))
		}
	}
}

// build sets the attributes of an instance. Its state is a dict, a pair of optional dicts if it has slots, or any other
// value if the class has its own format.
func (u *unpickler) build(state starlark.Value) {
	parts := []starlark.Value{state}
	if pair, ok := state.(*starlark.List); ok && pair.Len() == 2 {
		parts = []starlark.Value{pair.Index(0), pair.Index(1)}
	}
	for _, part := range parts {
		switch part := part.(type) {
		case starlark.NoneType:
		case *starlark.Dict:
			for _, item := range part.Items() {
				u.setItems(item...)
			}
		default:
			u.setItems(starlark.String("__state__"), state)
		}
	}
}
