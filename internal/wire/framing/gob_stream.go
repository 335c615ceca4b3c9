package framing

import (
	"errors"
	"io"

	"raftsim/internal/wire/record"
)

// DecodeGob returns the first count values of a gob stream. The error is [io.ErrUnexpectedEOF] if it has fewer so far.
func DecodeGob(stream []byte, count int) ([]record.Value, error) {
	var types gobTypes
	var values []record.Value
	for range count {
		value, n, err := types.decode(stream)
		if errors.Is(err, errGobIncomplete) {
			return nil, io.ErrUnexpectedEOF
		}
		if err != nil {
			return nil, err
		}
		values, stream = append(values, value), stream[n:]
	}
	return values, nil
}
