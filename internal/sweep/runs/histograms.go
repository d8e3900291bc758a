package runs

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"lightcone/sim/measure"
)

// HistogramsFile is the name of the file that holds the samples from which a sweep's percentiles and mean
// durations are computed.
const HistogramsFile = "histograms.jsonl"

// Histogram is the stored form of one run's samples for one or more percentile metrics.
type Histogram struct {
	Quantiles map[string]float64 `json:"quantiles"` // keyed by metric name
	Samples   measure.Packed     `json:"samples"`
}

// AddHistogram adds a percentile to the histograms of a run. Percentiles of the same samples share one histogram.
func AddHistogram(list []Histogram, metric string, p Percentile) []Histogram {
	i := slices.IndexFunc(list, func(h Histogram) bool { return h.Samples == p.Samples })
	if i < 0 {
		i, list = len(list), append(list, Histogram{map[string]float64{}, p.Samples})
	}
	list[i].Quantiles[metric] = p.Quantile
	return list
}

// SetHistograms sets the samples for a row's percentiles. The table must already have all its metrics.
func (t *Table) SetHistograms(row int, list []Histogram) error {
	r := &t.Rows[row]
	for _, h := range list {
		if err := h.Samples.Check(); err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(h.Quantiles)) {
			m, p := slices.IndexFunc(t.Measures, func(m Measure) bool { return m.Name == name }), h.Quantiles[name]
			if m < 0 {
				return fmt.Errorf("a histogram is for %q, want a metric of the runs", name)
			}
			if !(p > 0 && p < 1) {
				return fmt.Errorf("the quantile of %q is %v, want between 0 and 1", name, p)
			}
			if r.Percentiles == nil {
				r.Percentiles = make([]Percentile, len(t.Measures))
			}
			r.Percentiles[m] = Percentile{p, h.Samples}
		}
	}
	return nil
}

// SetLengths sets the intervals behind a row's mean durations, given by metric name. The table must already have all
// its metrics.
func (t *Table) SetLengths(row int, lengths map[string]*measure.Lengths) error {
	r := &t.Rows[row]
	for _, name := range slices.Sorted(maps.Keys(lengths)) {
		m := slices.IndexFunc(t.Measures, func(m Measure) bool { return m.Name == name })
		if m < 0 || secondsPer[t.Measures[m].Unit] == 0 {
			return fmt.Errorf("there are lengths for %q, want a metric of the runs that is a duration", name)
		}
		if lengths[name] == nil {
			return fmt.Errorf("the lengths of %q are null, want two histograms and their sum", name)
		}
		if err := lengths[name].Check(); err != nil {
			return err
		}
		if r.Lengths == nil {
			r.Lengths = make([]*measure.Lengths, len(t.Measures))
		}
		r.Lengths[m] = lengths[name]
	}
	return nil
}

// histogramLine is a line of HistogramsFile.
type histogramLine struct {
	Row        int         `json:"row"` // the row of runs.csv, from 0
	Seed       uint64      `json:"seed"`
	Histograms []Histogram `json:"histograms"`

	Lengths map[string]*measure.Lengths `json:"lengths,omitempty"` // by metric name
	Random  bool                        `json:"random,omitempty"`
	Crashes *Crashes                    `json:"crashes,omitempty"`
}

// WriteHistograms writes one line of JSON for each run that has samples, lengths or random faults.
func (t *Table) WriteHistograms(w io.Writer) error {
	e := json.NewEncoder(w)
	for i := range t.Rows {
		r := &t.Rows[i]
		line := histogramLine{Row: i, Seed: r.Seed, Histograms: []Histogram{}, Lengths: map[string]*measure.Lengths{}, Random: r.Random}
		line.Crashes = r.Crashes
		for m, lengths := range r.Lengths {
			if lengths != nil {
				line.Lengths[t.Measures[m].Name] = lengths
			}
		}
		for m, p := range r.Percentiles {
			if p.Samples != "" {
				line.Histograms = AddHistogram(line.Histograms, t.Measures[m].Name, p)
			}
		}
		if len(line.Histograms) == 0 && len(line.Lengths) == 0 && !line.Random {
			continue
		}
		if err := e.Encode(line); err != nil {
			return err
		}
	}
	return nil
}

// ReadHistograms adds the output of WriteHistograms to a table returned by ReadCSV. name is the file name to use in
// errors.
func (t *Table) ReadHistograms(name string, data []byte) error {
	var errs []error
	number := 0
	for text := range bytes.Lines(data) {
		number++
		if len(bytes.TrimSpace(text)) == 0 {
			continue
		}
		if err := t.readHistogramLine(text); err != nil && len(errs) < maxProblems {
			errs = append(errs, fmt.Errorf("table: %s:%d: %w; lightcone sweep --fresh writes the file again", name, number, err))
		}
	}
	return errors.Join(errs...)
}

func (t *Table) readHistogramLine(text []byte) error {
	var line histogramLine
	if err := json.Unmarshal(text, &line); err != nil {
		return err
	}
	if line.Row < 0 || line.Row >= len(t.Rows) || t.Rows[line.Row].Seed != line.Seed {
		return fmt.Errorf("row %d with seed %d is not among the runs", line.Row, line.Seed)
	}
	t.Rows[line.Row].Random = line.Random
	t.Rows[line.Row].Crashes = line.Crashes
	return errors.Join(t.SetHistograms(line.Row, line.Histograms), t.SetLengths(line.Row, line.Lengths))
}
