package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/clihelp"
)

func TestPackageVersionNamesTheCommit(t *testing.T) {
	r := release{commit: "0123456789abcdef", when: time.Date(2027, 1, 2, 21, 35, 23, 0, time.UTC)}
	require.Equal(t, clihelp.Release+"+20270102213523.0123456789ab", r.packageVersion())
}
