package explore

import (
	"fmt"

	"lightcone/experiments/scenario"
	"lightcone/sim"
)

// ignoreTime takes the place of takeFaults in an untimed search, in which no fault can have a fixed time.
func (w *World) ignoreTime(p *scenario.Plan) {
	w.Config.Faults = nil
	crashes := 0
	for _, e := range p.Faults {
		isCovered := false
		switch e.Action.(type) {
		case sim.Crash, sim.CrashDuring:
			crashes++
			isCovered = crashes <= w.Settings.Budget.Crashes
		case sim.Cut:
			isCovered = !w.Options.FIFO
		case sim.Recover, sim.Pause, sim.Resume, sim.Heal:
			isCovered = true
		}
		w.leaveOut(!isCovered, fmt.Sprintf("the fault %q", e.Action))
	}
	if w.Options.FIFO {
		w.leaveOut(w.Options.Budget.Partitions > 0, "partitions of FIFO links")
		w.Options.Budget.Partitions = 0
	}
}

// variedWithoutTime is Varied for an untimed search.
func (w *World) variedWithoutTime() []string {
	b := w.Settings.Budget
	counted := Budget{Crashes: b.Crashes, Duplicates: b.Duplicates}
	list := []string{"any message arrives next or never", "any timer fires"}
	if w.Options.FIFO {
		counted.Losses = b.Losses
		list[0] = "any link delivers next"
	}
	if w.Options.Write.Max > 0 {
		list = append(list, "writes take any time")
	}
	return append(list, budgetWords(counted)...)
}
