package mutation

import "testing"

// Moved is as if the sources that the program was built from were gone.
func Moved(t *testing.T) {
	was := thisFile
	thisFile = "/nowhere/internal/campaign/mutation/checkout.go"
	t.Cleanup(func() { thisFile = was })
}
