package notes

import (
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// LateStart returns a note if availability leaves out a start that outlasted the warm-up, or a tenth of the run.
func LateStart(r *measure.Report, warmUp sim.Time) []caveats.Note {
	if r.From <= warmUp || warmUp == 0 && r.From <= r.To/10 {
		return nil
	}
	const kind = "availability by time leaves out the time until the service first came up or had a fault"
	return []caveats.Note{caveats.New(caveats.Ordinary, kind).Detail(", at %v", r.From.Sub(0).Round(time.Millisecond))}
}

// Omissions returns a note on the faults that availability by time does not count. lossy says that the network loses messages even
// without faults.
func (c Clients) Omissions(r *measure.Report, lossy bool, metrics []result.Measure) []caveats.Note {
	left := r.Degradations
	if lossy {
		left = append([]string{"the network's message loss"}, left...)
	}
	if len(left) == 0 {
		return nil
	}
	has := func(name string) bool {
		return slices.ContainsFunc(metrics, func(m result.Measure) bool { return m.Name == name && !math.IsNaN(m.Value) })
	}
	kind := "availability by time leaves out " + prose.And(left)
	if !has(meter.ServedName) && !has(meter.AvailabilityName) {
		return []caveats.Note{caveats.New(caveats.Ordinary, kind+", since a run without clients cannot see stalls").
			More("; add clients to measure the uptime that they see")}
	}
	if len(c.Waits) > 0 {
		kind += ", except in stalls"
	}
	if has(meter.ServedName) { // only --verbose prints that metric
		return []caveats.Note{caveats.New(caveats.Routine, kind).More("; see the uptime seen by clients")}
	}
	return []caveats.Note{caveats.New(caveats.Ordinary, kind).More("; see the share of operations that succeeded")}
}
