package meter_test

import (
	"fmt"
	"time"

	"lightcone/internal/analysis/meter"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// An operation that succeeds just after the end counts as pending, but does not lower availability.
func ExampleSeenUntil() {
	const end sim.Time = sim.Second
	invoked := end.Add(-100 * time.Millisecond)
	returned := end.Add(200 * time.Millisecond)
	history := check.History{{Client: 1, Outcome: check.OK, Invoke: invoked, Return: returned}}
	waits := []kv.Wait{{From: invoked, Until: returned}}

	seen := meter.SeenUntil(history, waits, 2, measure.Span{To: end}, time.Second)
	values := map[string]float64{}
	for _, m := range seen.Measures() {
		values[m.Name] = m.Value
	}
	fmt.Println("pending:", values[meter.UnderWayName])
	fmt.Println("availability:", values[meter.AvailabilityName])
	fmt.Println("mean latency in ms:", values[meter.MeanName])
	// Output:
	// pending: 1
	// availability: 1
	// mean latency in ms: 300
}
