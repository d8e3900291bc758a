package simtest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"lightcone/internal/search"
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
	return name + ".html", os.WriteFile(name+".txt", []byte(plan.String()), 0o644)
}

// redraw replaces the diagram of a failure with one of its summary's steps. It cannot be the first diagram, because choosing the
// steps may end the process. If it leaves events out, the first page stays under another name.
func (s *swarm) redraw(f *finding, run *timeline.Run) error {
	name := s.outputName(fmt.Sprint("seed-", attemptOf(f.Best.Outcome).res.Seed))
	d := run.Diagram(harness.DiagramEvents)
	if _, err := os.Stat(name + ".html"); d == nil || err != nil { // the line about the diagram has that error
		return nil
	}
	if d.Omits != "" {
		if err := os.Rename(name+".html", name+"-end.html"); err != nil {
			return err
		}
		d.Trace.Header.Title += fmt.Sprintf(" (without %s; %s-end.html has the last events in full)", d.Omits, filepath.Base(name))
	}
	return harness.WriteDiagram(name, d.Trace, d.Options)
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
