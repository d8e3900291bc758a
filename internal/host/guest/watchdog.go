package guest

import (
	"fmt"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/launch"
)

// watch ends the process if it exceeds a limit. Virtual time advances at every switch point.
func (d *driver) watch() {
	watchdog := host.Watchdog{Spin: host.LongSpinLimit, TotalCPU: d.job.MostCPU}
	for {
		time.Sleep(host.WatchInterval)
		f := watchdog.Check(d.machine.Now.Load(), launch.OwnUsage())
		if f == nil {
			continue
		}
		if f.Kind == host.Spinning {
			f.Detail = fmt.Sprintf("a goroutine has computed for %v without a switch point; it may spin on a plain variable", watchdog.Spin)
		}
		d.finish(Result{Ending: *f})
	}
}
