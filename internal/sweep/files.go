package sweep

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/sweep/parquet"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

// Manifest lists the contents of a sweep's results directory.
type Manifest struct {
	Format   string                `json:"format"`
	Version  string                `json:"version"`
	Scenario string                `json:"scenario"`
	Set      []string              `json:"set"`
	Vary     []string              `json:"vary"` // each factor with its levels
	Seeds    string                `json:"seeds"`
	Key      string                `json:"key"`   // the Task's key
	About    []string              `json:"about"` // the Task's description
	Digest   string                `json:"digest"`
	Files    []result.ManifestFile `json:"files"`

	// Rewritten is set if study.yaml already has the overrides in Set.
	Rewritten bool `json:"rewritten,omitempty"`
	// OlderRuns is the number of runs that were merged from the shards of an earlier version.
	OlderRuns int `json:"older_runs,omitempty"`
	// Kinds gives the kind of each metric, by name. Versions before 0.7.0 wrote none.
	Kinds map[string]measure.Kind `json:"kinds,omitempty"`
}

// ResultFiles returns the files of the sweep: the scenario, runs.csv, summary.csv, tidy.csv, runs.parquet,
// histograms.jsonl if the runs keep samples, report.html, report.md, the plots, repros of failed runs, summary.json and,
// last, the manifest. The same inputs give the same bytes.
func (w *Swept) ResultFiles() ([]result.File, error) {
	defer w.Table.Index()()
	s := w.Sweep.Scenario
	files := []result.File{{Name: StudyFile, Data: []byte(cmp.Or(w.Sweep.root().Rewritten, s.Source()))}}
	for _, a := range w.Sweep.dataFiles() {
		files = append(files, result.File{Name: a.Name, Data: []byte(a.Text)})
	}
	for _, t := range []struct {
		name  string
		write func(io.Writer) error
	}{
		{"runs.csv", w.Table.WriteCSV},
		{"summary.csv", w.Table.WriteSummaryCSV},
		{"tidy.csv", w.Table.WriteTidyCSV},
		{"runs.parquet", func(out io.Writer) error { return parquet.Write(w.Table, out) }},
		{runs.HistogramsFile, w.Table.WriteHistograms},
	} {
		var b bytes.Buffer
		if err := t.write(&b); err != nil {
			return nil, fmt.Errorf("experiments: %s: %w", t.name, err)
		}
		if b.Len() > 0 {
			files = append(files, result.File{Name: t.name, Data: b.Bytes()})
		}
	}
	figures, undrawn := w.figures()
	w.notes = slices.Concat(w.reservations(), w.metricNotes(), w.warmUpNotes(), w.olderRuns(), w.Sweep.trialNotes())
	w.notes = append(w.notes, caveats.All(caveats.Ordinary, slices.Concat(undrawn, unshown(figures))...)...)
	document := w.document(figures, w.notes)
	files = append(files, result.File{Name: "report.html", Data: document.HTML()}, result.File{Name: "report.md", Data: document.Markdown()})
	for _, f := range figures {
		files = append(files, f.files...)
	}
	files = append(files, w.Repros...)
	files = append(files, result.File{Name: "summary.json", Data: nil})
	w.Saved = w.Summary(result.Names(append(files, result.File{Name: result.ManifestName})))
	files[len(files)-1].Data = w.Saved.JSON()
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(w.manifest(files))}), result.Unique(files)
}

func (w *Swept) manifest(files []result.File) Manifest {
	s := w.Sweep
	m := Manifest{Format: result.SweepFormat, Version: scenario.Version, Scenario: s.Scenario.Name, Set: append([]string{}, s.Scenario.SavedSet()...), Vary: []string{},
		Seeds: s.Seeds().String(), Key: s.Key(), About: s.about(), Digest: w.Digest()}
	for _, f := range s.Factors {
		text := f.Name + ":"
		for _, l := range f.Levels {
			text += " " + l.Label
		}
		m.Vary = append(m.Vary, text)
	}
	m.Rewritten = s.root().Rewritten != ""
	m.OlderRuns = w.older
	m.Kinds = map[string]measure.Kind{}
	for i, metric := range w.Table.Measures {
		m.Kinds[metric.Name] = w.Table.Kind(i)
	}
	m.Files = result.Listing(files)
	return m
}
