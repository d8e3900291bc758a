package simtest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// pictured is how many events before a failure its picture shows.
const pictured = 2000

// picture draws a failed run, and returns the line that says where.
func (s *swarm) picture(f *found) string {
	page, err := s.draw(f)
	if err != nil {
		return fmt.Sprintf("\n    picture: none: %v", err)
	}
	return "\n    picture: " + page
}

// draw runs a failed run once more and writes its picture and its faults where they outlive the test. It returns the page's
// name.
func (s *swarm) draw(f *found) (string, error) {
	cfg := f.last.cfg
	rec := &trace.Recorder{
		Header: trace.Header{Title: fmt.Sprintf("%s, seed %d: %s", s.t.Name(), cfg.Seed, f.last.symptom()), Seed: cfg.Seed, Nodes: cfg.Nodes},
		Keep:   trace.Keep{Last: pictured, Landmarks: pictured},
	}
	cfg.Observers = append(cfg.Observers[:len(cfg.Observers):len(cfg.Observers)], rec)
	cfg.Faults = []sim.Fault{f.faults}
	if _, err := s.attempt(cfg); err != nil {
		return "", err
	}
	dir := outlives(s.t)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	name := filepath.Join(dir, fmt.Sprintf("seed-%d", cfg.Seed))
	var plan strings.Builder
	for _, e := range f.faults {
		fmt.Fprintf(&plan, "%v %v\n", e.Time, e.Action)
	}
	t, o := rec.Trace(), trace.Options{}
	if res := f.last.res; res.Failed() { // Options.Check names no event
		trace.At(res.Now, res.Records, f.last.witness()).Show(t, &o)
	}
	for _, format := range []string{"html", "svg"} {
		file, err := os.Create(name + "." + format)
		if err != nil {
			return "", err
		}
		if err := errors.Join(trace.Write(file, t, format, o), file.Close()); err != nil {
			return "", err
		}
	}
	return name + ".html", os.WriteFile(name+".txt", []byte(plan.String()), 0o644)
}

// outlives is a folder for the files of a failed test: that of go test -artifacts or, without it, one among the temporary files
// that the next failure of the same test writes to again.
func outlives(t testing.TB) string {
	if f := flag.Lookup("test.artifacts"); f != nil && f.Value.String() == "true" {
		return t.ArtifactDir()
	}
	return filepath.Join(os.TempDir(), "lightcone-tests", fileName(packagePath()), fileName(t.Name()))
}

// fileName makes a name for a file of any text.
func fileName(s string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '_', r == '-':
			return r
		}
		return '-'
	}, s), "-")
}
