package live

import (
	"fmt"
	"sync"

	"lightcone/sim"
	"lightcone/sim/live/internal/codec"
)

// Encodable is an observer for sim.Config.Observers. It fails a simulated run at the first message or stored value that a real
// node would refuse, and names the field or the type that is not registered. Like any observer, it makes a hunt use one core.
type Encodable struct{}

// Wants selects the events for Observe.
func (Encodable) Wants(k sim.Kind) bool { return k == sim.Send || k == sim.Persist }

var meters = sync.Pool{New: func() any { return new(codec.Meter) }}

// Observe implements sim.Observer.
func (e Encodable) Observe(event *sim.Event) {
	if !e.Wants(event.Kind) || event.Kind == sim.Send && event.From == event.To {
		return
	}
	meter := meters.Get().(*codec.Meter)
	defer meters.Put(meter)
	if _, err := meter.Size(event.Value); err != nil {
		panic(fmt.Sprintf("live: a %T cannot be encoded: %v", event.Value, err))
	}
}
