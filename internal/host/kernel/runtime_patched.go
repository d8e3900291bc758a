//go:build lightcone_overlay

package kernel

import (
	"runtime"
	_ "time/tzdata" // time zones come from the Go release, so they are the same on every machine
)

func init() { Patched = new(runtime.SimHost) }
