package source

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func FuzzPlainName(f *testing.F) {
	for symbol, want := range map[string]string{
		"on_vote":                              "on_vote",
		"_ZN4Node6onVoteERK7Request":           "onVote",
		"_ZN4race7propose17h0123456789abcdefE": "propose",
		"_RNvCs1a2B_4race7propose":             "propose",
		"_ZN4race4main13_$u7b$closureE":        "main",
		"_ZN99short":                           "_ZN99short",
	} {
		require.Equal(f, want, PlainName(symbol))
		f.Add(symbol)
	}
	f.Fuzz(func(t *testing.T, symbol string) { require.Contains(t, symbol, PlainName(symbol)) })
}
