package command

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/sim"
	"lightcone/sim/measure"
	"lightcone/sim/trace"
)

// exports reports whether the format is a data file for another program, and not a drawing.
func (d *drawing) exports() bool {
	return slices.Contains([]string{"jsonl", "shiviz", "perfetto"}, d.format)
}

// formatFlag is a flag of trace that only some formats support.
type formatFlag struct {
	name    string
	given   bool
	formats []string
}

// unsupported describes each given flag that the format does not support.
func (d *drawing) unsupported() []string {
	drawings := []string{"text", "transcript", "svg", "html"}
	var problems []string
	for _, f := range []formatFlag{
		{"--as", d.as != everybody, drawings},
		{"--time " + d.mapping, d.mapping == "own" || d.mapping == "wall", drawings},
		{"--time " + d.mapping, d.mapping == "rank" || d.mapping == "compressed", []string{"text", "svg", "html"}},
		{"--collapse", d.collapse, []string{"text", "transcript", "svg"}},
		// The formats that ignore --all and --client-lanes always do what those flags request.
	} {
		if f.given && !slices.Contains(f.formats, d.format) {
			problems = append(problems, fmt.Sprintf("%s has no effect on --format %s; omit it, or use one of %s",
				f.name, d.format, strings.Join(f.formats, ", ")))
		}
	}
	return problems
}

// isBrief reports whether the drawing is a text that leaves out routine events. The view of one node has all that it knows.
func (d *drawing) isBrief() bool { return d.format == "text" && !d.all && d.as == everybody }

// writeBrief writes a brief text. Unless the flags give a window, it shows what the servers do after the first fault.
func (d *drawing) writeBrief(w io.Writer, run *scenario.Outcome) error {
	o := d.options(run.Picture)
	o.Brief = true
	t := run.Trace
	var effect measure.Span
	if d.from == 0 && d.to == 0 {
		t, effect = run.FirstFault()
	}
	if effect.From == 0 {
		o.ClientLanes = true
		return trace.Write(w, t, d.format, o)
	}

	const eventsPerScreen = 50
	o.From = effect.From
	o.MaxEvents = cmp.Or(d.events, eventsPerScreen)
	if effect.To > effect.From && d.events == 0 { // the end of the effect is worth some scrolling
		o.To = effect.To
		o.MaxEvents = 3 * eventsPerScreen
		o.Collapse = true
	}
	if err := trace.Write(w, t, d.format, o); err != nil {
		return err
	}
	_, err := fmt.Fprintln(w, "This starts at the first fault. --from and --to move the window, and --all shows every event.")
	return err
}

// write writes the part of a run's trace that the flags select.
func (d *drawing) write(w io.Writer, run *scenario.Outcome) error {
	if d.isBrief() {
		return d.writeBrief(w, run)
	}
	t := run.Trace
	if d.exports() {
		return trace.Write(w, d.exported(t), d.format, trace.Options{})
	}
	o := d.options(run.Picture)
	if d.format == "html" && d.events > 0 {
		// A page also holds the events before its window, which must not use up the limit.
		o.MaxEvents += sort.Search(len(t.Events), func(i int) bool { return t.Events[i].Time >= sim.Time(d.from) })
	}
	return trace.Write(w, t, d.format, o)
}

// exported returns the part of a trace that goes into a data file.
func (d *drawing) exported(t *trace.Trace) *trace.Trace {
	if d.from == 0 && d.to == 0 && d.events == 0 {
		return t
	}
	window := t.Window(sim.Time(d.from), sim.Time(d.to), d.events)
	if d.format == "shiviz" { // ShiViz shows no lasting states, so it needs no landmarks
		window.Events = window.Whole()
	}
	return window
}
