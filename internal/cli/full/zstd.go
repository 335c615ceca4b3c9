package full

import (
	"raftsim/internal/util/compressed"
	"raftsim/internal/util/compressed/unzstd"
)

func init() { compressed.RegisterZstd(unzstd.NewReader) }
