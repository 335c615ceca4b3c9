package source

import (
	"regexp"
	"strconv"
	"strings"
)

// Lock is a place at which a program acquires a mutex, or may use data that the mutex no longer guards.
type Lock struct {
	Window Window
	// Function is the short name of the function, or "" if the program is stripped.
	Function string
	// Address is the link address, which tells the places of one build apart.
	Address uint64
}

// Window says where a thread waits, if that is not before a lock.
type Window string

// The windows of Go programs.
const (
	AfterUnlock Window = "after an unlock"
	BeforeSend  Window = "before a send"
)

// SendMarker is the function that a harness calls before each send. It takes at least one word, and returns nothing.
const SendMarker = "raftsimSend"

// IsMangled reports whether a symbol is a function of C++ or Rust.
func IsMangled(symbol string) bool {
	return strings.HasPrefix(symbol, "_Z") || strings.HasPrefix(symbol, "_R")
}

// rustInternals matches the symbols of some modules of Rust's standard library, in both forms of mangling.
var rustInternals = regexp.MustCompile(
	`^(_ZN|_R(N[a-zA-Z]|I|M(s[0-9a-zA-Z]*_)?)*Cs[0-9a-zA-Z]*_)3std(4sync4mp[ms]c|3sys3pal|2io5stdio)`)

// HasOnlyInternalLocks reports whether a symbol belongs to Rust's channels, thread start-up or standard streams. Other
// functions of that library can acquire the program's mutexes: Mutex::lock, and those into which a closure is inlined.
func HasOnlyInternalLocks(symbol string) bool { return rustInternals.MatchString(symbol) }

var (
	// nextIdentifier matches up to the length of an identifier. It skips the disambiguators and back references of Rust.
	nextIdentifier = regexp.MustCompile(`^(?:[sB][0-9a-zA-Z]*_|[A-DF-Za-z_])*([0-9]+)`)
	// unnamed matches the hashes and closures in Rust's symbols.
	unnamed = regexp.MustCompile(`^(h[0-9a-f]{16})?$|\$`)
)

// PlainName returns the last identifier of a symbol's path. It is a label for reports, and no full demangling.
func PlainName(symbol string) string {
	if !IsMangled(symbol) {
		return symbol
	}
	name, rest := symbol, symbol
	for match := nextIdentifier.FindStringSubmatch(rest); match != nil; match = nextIdentifier.FindStringSubmatch(rest) {
		rest = rest[len(match[0]):]
		length, err := strconv.Atoi(match[1])
		if err != nil || length > len(rest) {
			break
		}
		if !unnamed.MatchString(rest[:length]) {
			name = rest[:length]
		}
		rest = rest[length:]
	}
	return name
}
