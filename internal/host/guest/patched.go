//go:build lightcone_overlay

package guest

import "runtime"

func init() {
	runtime.SimServe(Prepare(runtime.SimSignal, runtime.SimAwaitsCollector, runtime.SimProbe{}))
}
