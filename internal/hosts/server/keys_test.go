package server_test

import (
	"flag"
	"testing"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/hosts/native/nativetest"
)

var keys = flag.String("keys", `^(cluster|timeline\.timeouts)\.`,
	"test the scenario keys whose paths match this pattern; . selects all, which takes minutes")

func TestEveryKeyTakesEffectOrIsReported(t *testing.T) {
	nativetest.Require(t, "etcd", "--version")
	scenariotest.CheckKeys(t, open(t, "etcd").Subject, *keys)
}
