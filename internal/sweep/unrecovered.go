package sweep

import (
	"fmt"
	"strings"

	"lightcone/internal/input/document"
)

// maxStuck is the maximum number of grid points that the report lists as not recovering from their faults.
const maxStuck = 6

// unrecovered lists the points at which runs do not recover, and explains the first such run.
func (w *Swept) unrecovered() []string {
	if len(w.stuck) == 0 {
		return nil
	}
	var places []string
	for _, s := range w.stuck[:min(len(w.stuck), maxStuck)] {
		places = append(places, fmt.Sprintf("%s in %d of %s", w.Sweep.labelOf(s.point), s.runs, document.Counting(len(w.Table.At(s.point)), "run")))
	}
	if more := len(w.stuck) - maxStuck; more > 0 {
		places = append(places, "and "+document.Counting(more, "more point"))
	}
	first := w.stuck[0]
	return []string{
		"No recovery: " + strings.Join(places, "; ") + ".",
		fmt.Sprintf("The cause, with %s and seed %d: %s", w.Sweep.labelOf(first.point), first.seed, first.why),
	}
}
