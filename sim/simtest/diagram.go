package simtest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/search"
	"lightcone/internal/search/failurepage"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/timeline"
	"lightcone/sim/trace"
)

// diagram draws a failed run and returns the output line that names the file.
func (s *swarm) diagram(f *finding) string {
	page, err := s.draw(f)
	if err != nil {
		return fmt.Sprintf("diagram: not written: %v", err)
	}
	return "diagram: " + page
}

// record repeats a failed run, and returns the trace of its last events.
func (s *swarm) record(failed search.Run, events int, w watch) (*trace.Trace, error) {
	a := attemptOf(failed.Outcome)
	symptom := a.symptoms()[0]
	failure := symptom.Title()
	if a.check != nil { // the diagram has no event at which to show the message
		failure = symptom.Describe()
	}
	title := fmt.Sprintf("%s, seed %d: %s", s.t.Name(), a.res.Seed, failure)
	rec := &trace.Recorder{
		Header: trace.Header{Title: title, Seed: a.res.Seed, Nodes: a.nodes},
		Keep:   trace.Keep{Last: events, Landmarks: events},
	}
	const share = 4 // a report makes several such runs, and can do without any of them
	ctx, cancel := harness.WithinTimeout(context.Background(), s.t, share)
	defer cancel()
	w.ctx = ctx
	w.strict = a.strict
	w.observers = append(w.observers, rec)
	w.withoutCheck = true
	if _, err := s.execute(failed.Trial, w); err != nil {
		return nil, err
	}
	return rec.Trace(), nil
}

// draw writes the diagram and the faults of a failed run to a directory that outlives the test. It returns the name of
// the HTML file.
func (s *swarm) draw(f *finding) (string, error) {
	failed := f.Best
	a := attemptOf(failed.Outcome)
	t, err := s.record(failed, harness.DiagramEvents, watch{})
	if err != nil {
		return "", err
	}
	name := s.outputName(fmt.Sprint("seed-", a.res.Seed))
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return "", err
	}
	var plan strings.Builder
	for line := range strings.Lines(f.particulars()) {
		plan.WriteString("# " + line)
	}
	for _, e := range a.faults {
		fmt.Fprintf(&plan, "%v %v\n", e.Time, e.Action)
	}
	if err := harness.WriteDiagram(name, t, a.diagramOptions(t)); err != nil {
		return "", err
	}
	return name + ".html", atomicfile.Write(name+".txt", []byte(plan.String()), 0o644)
}

// pageEvents is the number of events before a failure that its page has in full. They take about a megabyte.
const pageEvents = 20_000

// redraw replaces the first diagrams of a failure with its page, and with an SVG of the summary's steps. Those cannot come
// first, because choosing the steps may end the process.
func (s *swarm) redraw(f *finding, run *timeline.Run, summary search.Summary) error {
	a := attemptOf(f.Best.Outcome)
	name := s.outputName(fmt.Sprint("seed-", a.res.Seed))
	if _, err := os.Stat(name + ".html"); err != nil || run.Trace.Events == nil { // the line about the diagram has that error
		return nil
	}

	summary.Next = nil // the commands belong to the terminal
	page := failurepage.Page{Title: run.Trace.Header.Title, Summary: summary.String(), Run: run}
	if !f.IsSaved && f.Reduction().Before != (search.Size{}) {
		page.Title += " (minimized run)"
	}
	var isShortened bool
	if page.Trace, isShortened = run.Shortened(pageEvents); isShortened {
		page.Summary += fmt.Sprintf("Before its last %d events, the diagram has only the steps, faults and roles.\n", pageEvents)
	}
	page.Options = a.diagramOptions(page.Trace)
	data, err := page.HTML()
	if err != nil {
		return err
	}
	if err := atomicfile.Write(name+".html", data, 0o644); err != nil {
		return err
	}

	d := run.Diagram(harness.DiagramEvents)
	if d == nil {
		return nil
	}
	if d.Omits != "" {
		d.Trace.Header.Title += fmt.Sprintf(" (without %s)", d.Omits)
	}
	return harness.WriteTrace(name, "svg", d.Trace, d.Options)
}

// diagramOptions returns the options that show the failure in a trace of the run.
func (a *attempt) diagramOptions(t *trace.Trace) trace.Options {
	var o trace.Options
	if res := a.res; res.Failed() { // a failure of Options.Check has no event to mark
		trace.At(res.Now, res.Records, a.headline()).Show(t, &o)
	}
	return o
}

// outputName returns the path of a failure's files, without an extension.
func (s *swarm) outputName(name string) string {
	if s.call.Number > 0 {
		name += fmt.Sprint("-call-", s.call.Number)
	}
	return filepath.Join(harness.OutputDir(s.t), name)
}
