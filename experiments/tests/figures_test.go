package tests

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/services/findings"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/svgtest"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/trace"
)

// The long tier draws every study. The quick tier draws a sweep and two runs. With -short, for the race detector, the
// long tier draws those plus a few studies that run simulations concurrently.
var (
	quickStudies = []string{"pingpong-loss", "faults", "trace-replay"}
	shortStudies = []string{"cap", "clocks-wan", "detector-rows", "etcd-elections", "raft-cost", "raft-elections", "raft-wan", "series-parallel", "thousand-machines"}
)

// TestFigures regenerates each study's figures with seed 1, and the findings on its page, and compares them byte for
// byte with the committed ones.
func TestFigures(t *testing.T) {
	for _, study := range experiments.Catalog().Studies() {
		if hunted(study) {
			continue
		}
		t.Run(study.Name(), func(t *testing.T) {
			if !slices.Contains(quickStudies, study.Name()) {
				long.Only(t, "a whole study")
				if testing.Short() && !slices.Contains(shortStudies, study.Name()) {
					t.Skip("the study runs hundreds of worlds")
				}
			}
			t.Parallel()
			s, err := openStudy(study)
			require.NoError(t, err)
			p, err := s.Plan(1)
			require.NoError(t, err)
			o, err := p.Execute(scenario.Execution{Study: study, Record: true})
			require.NoError(t, err)
			require.False(t, scenario.Failed(o.Verdict()), "%v", o.Verdicts)
			requireCalm(t, o)
			if tier.IsFull() || !slices.Contains(slowCopies, study.Name()) {
				requireSweptCopyMatches(t, study.Name(), o)
			}
			files, err := o.ResultFiles()
			require.NoError(t, err)
			if isSystem(study.Name()) {
				files = abridge(o, files)
			}
			if s.Availability == nil { // every service with faults has these, and they are not the study's subject
				files = slices.DeleteFunc(files, func(f result.File) bool {
					base := strings.TrimSuffix(f.Name, filepath.Ext(f.Name))
					return o.Served != nil && slices.Contains([]string{"lanes", "outages", "requests"}, base)
				})
			}
			text := foundByRun(o, keepCommitted(t, study.Name(), files))
			if len(s.Vary) > 0 {
				w := sweepAsDeclared(t, study.Name())
				swept, err := w.ResultFiles()
				require.NoError(t, err)
				text = foundBySweep(w, keepCommitted(t, study.Name(), swept)) + text
				files = append(swept, files...)
			}
			keepPixels(t, study.Name(), files)
			requireGenerated(t, filepath.Join(folderOf(t, study.Name()), pageName), text)
		})
	}
}

// TestFiguresOfHunts checks the diagrams of the scenarios that have no committed figures.
func TestFiguresOfHunts(t *testing.T) {
	long.Only(t, "a run of every scenario for hunts")
	for _, study := range experiments.Catalog().Studies() {
		if !hunted(study) {
			continue
		}
		t.Run(study.Name(), func(t *testing.T) {
			s, err := openStudy(study)
			require.NoError(t, err)
			p, err := s.Plan(1)
			require.NoError(t, err)
			o, err := p.Execute(scenario.Execution{Study: study, Record: true})
			require.NoError(t, err)
			requireCalm(t, o)
		})
	}
}

// requireCalm checks the labels of the diagram that lightcone trace draws by default.
func requireCalm(t *testing.T, o *scenario.Outcome) {
	t.Helper()
	var svg bytes.Buffer
	require.NoError(t, trace.Write(&svg, o.Trace, "svg", o.Picture))
	require.NoError(t, svgtest.Calm(svg.Bytes()))
}

// abridge cuts the results of a services run down to fit a page. It keeps the metrics that the scenario names, the
// graph and, if anything happens to the system, the timeline.
func abridge(o *scenario.Outcome, files []result.File) []result.File {
	eventful := o.Has(findings.RecoveredName)
	o.Measures = slices.DeleteFunc(o.Measures, func(m result.Measure) bool {
		return math.IsNaN(m.Expected) && !slices.Contains(o.Plan.Scenario.Measure, m.Name)
	})
	return slices.DeleteFunc(files, func(f result.File) bool { return f.Name != "system.svg" && (f.Name != "course.svg" || !eventful) })
}

// pixelSums holds the hashes of a study's PNG figures, in sha256sum format. The PNG files themselves are large, and
// show the same as the SVG files.
const pixelSums = "png.sha256"

// keepCommitted compares figures and tables with the committed ones, or updates those, and returns the files. For a
// sweep, only the summary is committed, not the per-run rows.
func keepCommitted(t *testing.T, name string, files []result.File) (shown []result.File) {
	t.Helper()
	for _, f := range files {
		if bytes.Contains(f.Data, []byte(">Space-time diagram of ")) && filepath.Ext(f.Name) == ".svg" {
			require.NoError(t, svgtest.Calm(f.Data), f.Name)
		}
		if ext := filepath.Ext(f.Name); ext == ".svg" || ext == ".csv" && f.Name != "runs.csv" && f.Name != "tidy.csv" {
			requireCommitted(t, filepath.Join(folderOf(t, name), f.Name), string(f.Data))
			shown = append(shown, f)
		}
	}
	return shown
}

// keepPixels compares the hashes of PNG figures with the committed hashes.
func keepPixels(t *testing.T, name string, files []result.File) {
	t.Helper()
	slices.SortFunc(files, func(a, b result.File) int { return strings.Compare(a.Name, b.Name) })
	sums := ""
	for _, f := range files {
		if filepath.Ext(f.Name) == ".png" {
			sums += fmt.Sprintf("%x  %s\n", sha256.Sum256(f.Data), f.Name)
		}
	}
	if sums != "" {
		requireCommitted(t, filepath.Join(folderOf(t, name), pixelSums), sums)
	}
}

// requireCommitted compares a committed file with the current output, or updates the file.
func requireCommitted(t *testing.T, file, data string) {
	t.Helper()
	if *update {
		require.NoError(t, os.WriteFile(file, []byte(data), 0o644))
	}
	want, err := os.ReadFile(file)
	require.NoError(t, err)
	require.True(t, string(want) == data, "%s is not what the code draws: run make figures and look at the difference", file)
}

// sweepAsDeclared runs a study's declared sweep, and requires that no run fails and that every expectation holds.
func sweepAsDeclared(t *testing.T, name string) *sweep.Swept {
	t.Helper()
	s, err := sweep.New(experiments.Catalog(), name, sweep.Options{})
	require.NoError(t, err)
	w := swept(t, s)
	_, failed := w.Runs()
	require.Zero(t, failed)
	for _, e := range w.Expectations {
		require.True(t, e.Finding().AsExpected(), "%s %+v", s.Point(e.Point).Label, e)
	}
	return w
}
