package framing

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestParseTimeout(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"100m": 100 * time.Millisecond, "99999999n": 99999999, "2M": 2 * time.Minute, "1S": time.Second, "5u": 5000,
		"": 0, "m": 0, "10": 0, "-1S": 0, "+1S": 0, "1s": 0, "123456789n": 0, "99999999H": 0,
	} {
		require.Equal(t, want, parseTimeout(text), text)
	}
}

func FuzzParseTimeout(f *testing.F) {
	f.Add("2562047H")
	f.Fuzz(func(t *testing.T, text string) { require.GreaterOrEqual(t, parseTimeout(text), time.Duration(0)) })
}

func TestRequestCarriesItsTimeout(t *testing.T) {
	request := grpcSide(t, "/p.R/Ask", "", "\x00"+sized(4, pb(1, 7)))
	records, err := NewConn(testSchema(t)).Feed(FromClient, []byte(request))
	require.NoError(t, err)
	require.Equal(t, 250*time.Millisecond, records[0].Timeout)
}
