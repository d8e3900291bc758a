package explore

import (
	"fmt"

	"lightcone/internal/search/untimed"
)

// noteTicks says how much of the bound of an untimed search went to ticks that only count. If they can use up all of it, the
// timeout that they count toward may never have expired, so the search must not pass.
func (r *Result) noteTicks(found *untimed.Result) {
	ticks := found.Ticks
	first := found.Orders[0]
	if ticks.InARow == 0 || first.Exhausted || r.Failure != nil {
		return
	}
	const minSeries = 2 // a single silent timeout may just clear a flag
	if ticks.InARow < max(first.Completed, minSeries) {
		r.Fixed = append(r.Fixed, fmt.Sprintf("each tick of timer %q costs a timeout, even if it only counts", ticks.Kind))
		return
	}
	r.Untimed.BlindSpots = append(r.Untimed.BlindSpots, fmt.Sprintf(
		"the bound went to ticks: timer %q fired %d times in a row and only counted; configure timeouts of 2 or 3 ticks and "+
			"raise the bound above that, or give the timer a limit of its own with Options.Timers or --timers",
		ticks.Kind, ticks.InARow))
}
