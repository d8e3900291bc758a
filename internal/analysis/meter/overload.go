package meter

import (
	"time"

	"lightcone/internal/stats"
	"lightcone/sim"
)

// overload tracks when a server's processor (sim.Processor) last failed to keep up. No protocol promises progress then.
type overload struct {
	usage    []sim.Usage // by server, at the last poll; nil before the first
	polledAt sim.Time

	overloadedAt []sim.Time // by server; 0 if it has not been overloaded
}

// watchProcessors compares the servers' processors with the previous poll. A processor is overloaded if it was saturated,
// dropped a message, or took longer than the given time for the average event.
func (o *overload) watchProcessors(v sim.View, servers int, within time.Duration) {
	if o.usage == nil {
		o.usage = make([]sim.Usage, servers)
		o.overloadedAt = make([]sim.Time, servers)
	}
	period := v.Now().Sub(o.polledAt)
	o.polledAt = v.Now()
	for id := range sim.NodeID(servers) {
		now, _ := v.Usage(id)
		before := o.usage[id]
		o.usage[id] = now
		busy := now.Busy - before.Busy
		perEvent := (float64(busy) + now.Waited - before.Waited) / float64(max(now.Handled-before.Handled, 1))
		if float64(busy) > float64(stats.Saturated*float64(period)) || perEvent > float64(within) || now.Dropped > before.Dropped {
			o.overloadedAt[id] = v.Now()
		}
	}
}
