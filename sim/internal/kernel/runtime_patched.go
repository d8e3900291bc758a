//go:build lightcone_overlay

package kernel

import "runtime"

func init() { Patched = runtime.SimHost{} }
