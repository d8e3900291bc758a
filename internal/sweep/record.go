package sweep

import (
	"encoding/json"
	"fmt"
	"math"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/input/document"
	"lightcone/internal/release"
	"lightcone/internal/stats/quorumloss"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

// recordRevision changes when a release corrects a metric or a verdict. Records of 0.1.0 and 0.2.0 have none.
const recordRevision = 12

// versionOf returns a version whose defaults give the run of a record. A record names only its revision.
func versionOf(revision int) string {
	switch {
	case revision < 7:
		return "0.8.0" // all earlier versions have the same defaults
	case revision == 7:
		return "0.9.0"
	case revision == 8:
		return "0.10.0"
	case revision == 9:
		return "0.11.0"
	case revision == 10:
		return "0.12.0"
	case revision == 11:
		return "0.13.0"
	}
	return release.Version
}

// record is the part of a run's outcome that a sweep stores.
type record struct {
	Revision    int           `json:"revision,omitempty"` // recordRevision
	Seed        uint64        `json:"seed"`
	Verdict     string        `json:"verdict"`
	Failed      string        `json:"failed,omitempty"` // the first check that failed
	Detail      string        `json:"detail,omitempty"` // the failed check's detail
	Digest      string        `json:"digest"`
	Events      uint64        `json:"events"`
	VirtualTime float64       `json:"virtual_time"` // seconds
	Values      []recordValue `json:"values"`
	Reserved    []string      `json:"reserved,omitempty"` // the kinds of its caveats
	Stuck       string        `json:"stuck,omitempty"`    // why its services did not recover
	Trail       *recordTrail  `json:"trail,omitempty"`    // for the repro of a failed run

	Unrepeatable bool `json:"unrepeatable,omitempty"` // see batch.Task.Run

	Random  bool                        `json:"random,omitempty"`  // see runs.Row.Random
	Spared  bool                        `json:"spared,omitempty"`  // see runs.Row.Spared
	Lengths map[string]*measure.Lengths `json:"lengths,omitempty"` // the intervals behind the mean durations, by metric
	Outages *quorumloss.Sample          `json:"outages,omitempty"` // set if faults are random and the run follows its outages

	Histograms []runs.Histogram `json:"histograms,omitempty"` // the samples behind the values that are percentiles
	Startup    *startup         `json:"startup,omitempty"`
	Unchecked  []string         `json:"unchecked,omitempty"` // the history checks that had nothing to check

	Notes []caveats.Note `json:"notes,omitempty"` // Reserved with the classes; versions up to 0.8.0 wrote none

	Limits   unmodeled.Limits `json:"limits,omitzero"`
	Evidence evidence         `json:"evidence,omitzero"`

	// Only the runs of a comparison have these.
	Consistency []string     `json:"consistency,omitempty"` // the history checks that passed
	Timeline    *timeline    `json:"timeline,omitempty"`    // only with the first seed
	Waits       *waitsRecord `json:"waits,omitempty"`       // likewise
}

// rowOf returns the run as a row of a table with one metric.
func (r *record) rowOf(v recordValue) runs.Row {
	row := runs.Row{Seed: r.Seed, Digest: r.Digest}
	put(&row.Values, 0, v.Value)
	put(&row.Parts, 0, v.Part)
	put(&row.Wholes, 0, v.Whole)
	for _, h := range r.Histograms {
		if p, ok := h.Quantiles[v.Name]; ok {
			row.Percentiles = []runs.Percentile{{Quantile: p, Samples: h.Samples}}
		}
	}
	return row
}

// put sets the i-th element of a list to *v, first padding the list with NaN. A nil v only pads.
func put(list *[]float64, i int, v *float64) {
	for len(*list) <= i {
		*list = append(*list, math.NaN())
	}
	if v != nil {
		(*list)[i] = *v
	}
}

// recordValue is the stored form of a metric. Value is null if the run has none. For a ratio, Part and Whole are its
// numerator and denominator; otherwise both are absent.
type recordValue struct {
	Name  string   `json:"name"`
	Unit  string   `json:"unit"`
	Value *float64 `json:"value"`
	Part  *float64 `json:"part,omitempty"`
	Whole *float64 `json:"whole,omitempty"`
	Above bool     `json:"above,omitempty"` // the value is a lower bound

	Unbiased bool         `json:"unbiased,omitempty"` // see runs.Row.Unbiased
	Kind     measure.Kind `json:"kind,omitempty"`     // "" if it is undeclared

	Predicted bool `json:"predicted,omitempty"` // the sweep's study has an expected value for it
	WholeRun  bool `json:"whole_run,omitempty"` // it includes the warm-up

	Exposure *float64 `json:"exposure,omitempty"` // in seconds; see declare.Measure
}

func recorded(m result.Measure) recordValue {
	v := recordValue{Name: m.Name, Unit: m.Unit, Value: result.Known(m.Value), Above: m.Above}
	v.Kind = m.Kind
	v.WholeRun = m.WholeRun
	if m.Exposure != nil {
		v.Exposure = new(m.Exposure.Seconds())
	}
	v.Unbiased = m.Above && m.Unbiased
	if m.Part != 0 || m.Whole != 0 || m.Unbiased && v.Value != nil {
		v.Part, v.Whole = result.Known(m.Part), result.Known(m.Whole)
	}
	return v
}

// recordTrail holds a few samples of a run's digest, taken at regular intervals. It is the stored, coarser form of a
// trace.Trail.
type recordTrail struct {
	Records uint64 `json:"records"`
	Every   uint64 `json:"every"`
	Steps   string `json:"steps"`
}

// recordSteps is the maximum number of digest samples stored for one run.
const recordSteps = 256

func parseRecord(text []byte) (r record, err error) {
	err = json.Unmarshal(text, &r)
	if err != nil {
		err = fmt.Errorf("experiments: the record of a run is %q, want one written by this version: %w", document.Shorten(string(text), 80), err)
	}
	return r, err
}
