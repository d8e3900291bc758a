package simtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"lightcone/sim"
	"lightcone/sim/internal/harness"
	"lightcone/sim/trace"
)

// picture draws a failed run and returns the output line that names the file.
func (s *swarm) picture(f *found) string {
	page, err := s.draw(f)
	if err != nil {
		return fmt.Sprintf("\n    diagram: not written: %v", err)
	}
	return "\n    diagram: " + page
}

// draw repeats a failed run and writes its diagram and faults to a directory that outlives the test. It returns the
// name of the HTML file.
func (s *swarm) draw(f *found) (string, error) {
	cfg := f.last.cfg
	rec := &trace.Recorder{
		Header: trace.Header{Title: fmt.Sprintf("%s, seed %d: %s", s.t.Name(), cfg.Seed, f.last.symptom()), Seed: cfg.Seed, Nodes: cfg.Nodes},
		Keep:   trace.Keep{Last: harness.DiagramEvents, Landmarks: harness.DiagramEvents},
	}
	cfg.Observers = append(cfg.Observers[:len(cfg.Observers):len(cfg.Observers)], rec)
	cfg.Faults = []sim.Fault{f.faults}
	if _, err := s.attempt(cfg); err != nil {
		return "", err
	}
	dir := harness.OutputDir(s.t)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	name := filepath.Join(dir, fmt.Sprintf("seed-%d", cfg.Seed))
	var plan strings.Builder
	for _, e := range f.faults {
		fmt.Fprintf(&plan, "%v %v\n", e.Time, e.Action)
	}
	t, o := rec.Trace(), trace.Options{}
	if res := f.last.res; res.Failed() { // a failure of Options.Check has no event to mark
		trace.At(res.Now, res.Records, f.last.headline()).Show(t, &o)
	}
	if err := harness.WriteDiagram(name, t, o); err != nil {
		return "", err
	}
	return name + ".html", os.WriteFile(name+".txt", []byte(plan.String()), 0o644)
}
