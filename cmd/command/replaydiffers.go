package command

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/sim/trace"
)

// noteOtherRun warns if a command shows another run than the one that its repro records.
func (c *command) noteOtherRun(r *scenario.Repro, o *scenario.Outcome) {
	if r.Compare(o) == nil {
		return
	}
	code, _ := o.Plan.Scenario.Code() // the programs have run, so they have been built
	why := cmp.Or(scenario.CodeChange(r.Code, code), "the digest differs")
	fmt.Fprintf(c.Err, "note: %s, and this is not the recorded run\n", why)
}

// differentRun says in one line that a replay differs from its repro, and from when on if the repro alone tells that.
// Its samples of the digest are coarser than a saved trace, so it names only a time by which the runs had diverged.
func differentRun(d *result.Divergence, o *scenario.Outcome) string {
	text := fmt.Sprintf("digest is %s, want %s", d.Got, d.Recorded)
	if d.First == 0 {
		return text + ": the events are the same, but their data or the order of goroutines differs"
	}
	by := o.Result.Now
	if i, _ := o.Trace.Index(d.Last); i < len(o.Trace.Events) {
		by = o.Trace.Events[i].Time
	}
	return fmt.Sprintf("%s: the runs have diverged by %v", text, briefTime(by))
}

// firstDivergence describes the first event that differs from the trace saved next to the repro. It returns "" if there is
// none.
func firstDivergence(name string, o *scenario.Outcome) string {
	if filepath.Base(name) == minimizedRepro { // the trace in its folder belongs to the original run
		return ""
	}
	data, err := document.ReadFile(filepath.Join(filepath.Dir(name), "trace.jsonl"), trace.DefaultBytes)
	if err != nil {
		return ""
	}
	recorded, err := trace.Read(bytes.NewReader(data))
	if err != nil {
		return ""
	}
	again := o.Trace
	if events := recorded.Whole(); recorded.Header.LeftBefore > 0 && len(events) > 0 {
		again = o.TraceFrom(events[0].Time)
	}
	d := trace.Diverge(recorded, again)
	if d == nil {
		return ""
	}
	return d.Replayed(o.Picture.Names)
}
