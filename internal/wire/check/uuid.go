package check

import "strings"

// uuidForm has an x for each hexadecimal digit of a UUID.
const uuidForm = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"

// inUUID reports whether an offset of a text lies inside a UUID. One random UUID in 256 contains c2-4, which is also a
// value that a client writes.
func inUUID(text string, at int) bool {
	for start := max(at-len(uuidForm)+1, 0); start <= at && start+len(uuidForm) <= len(text); start++ {
		if isUUID(text[start : start+len(uuidForm)]) {
			return true
		}
	}
	return false
}

func isUUID(text string) bool {
	for i := range len(uuidForm) {
		isDigit := strings.IndexByte("0123456789abcdef", text[i]) >= 0
		if uuidForm[i] == 'x' && !isDigit || uuidForm[i] == '-' && text[i] != '-' {
			return false
		}
	}
	return true
}
