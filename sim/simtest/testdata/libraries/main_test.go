//go:build !withoutmain

package libraries

import (
	"testing"

	"lightcone/sim/simtest"
)

func TestMain(m *testing.M) { simtest.Main(m) }
