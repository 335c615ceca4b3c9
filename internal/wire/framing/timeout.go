package framing

import (
	"math"
	"strconv"
	"time"
)

// maxTimeoutDigits is the limit in gRPC's specification of its protocol over HTTP/2.
const maxTimeoutDigits = 8

var timeoutUnits = map[byte]time.Duration{
	'H': time.Hour, 'M': time.Minute, 'S': time.Second,
	'm': time.Millisecond, 'u': time.Microsecond, 'n': time.Nanosecond,
}

// parseTimeout returns the value of a grpc-timeout header, or 0 if it is malformed or too long to represent.
func parseTimeout(text string) time.Duration {
	digits := len(text) - 1
	if digits < 1 || digits > maxTimeoutDigits {
		return 0
	}
	unit := timeoutUnits[text[digits]]
	count, err := strconv.ParseUint(text[:digits], 10, 32)
	if err != nil || unit == 0 || time.Duration(count) > math.MaxInt64/unit {
		return 0
	}
	return time.Duration(count) * unit
}
