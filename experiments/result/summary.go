package result

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"math"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
)

// Summary is the JSON form of the results of a run. Its keys are stable.
type Summary struct {
	Scenario    string           `json:"scenario"`
	Seed        uint64           `json:"seed"`
	Version     string           `json:"version"`
	Digest      string           `json:"digest"` // 16 hexadecimal digits
	Events      uint64           `json:"events"`
	VirtualTime float64          `json:"virtual_time"` // seconds
	Verdicts    []SummaryVerdict `json:"verdicts"`
	Measures    []SummaryMeasure `json:"measures"`
	Files       []string         `json:"files"`
	Notes       []string         `json:"notes,omitempty"`    // caveats on the verdicts; see Outcome.Notes
	Headline    string           `json:"headline,omitempty"` // for a system of services: what users saw
	Findings    []string         `json:"findings,omitempty"` // the printed findings of a system of services, or a study's answer

	ClassifiedNotes []caveats.Note `json:"classified_notes,omitempty"` // Notes with their classes; versions up to 0.8.0 wrote none
}

// SummaryVerdict is one verdict of a Summary.
type SummaryVerdict struct {
	Name    string `json:"name"`
	Verdict string `json:"verdict"`
	Detail  string `json:"detail"`
}

// SummaryMeasure is one metric of a Summary. Unknown values are null.
type SummaryMeasure struct {
	Name     string   `json:"name"`
	ID       string   `json:"id"` // short, and unique within the run
	Unit     string   `json:"unit"`
	Value    *float64 `json:"value"`
	Low      *float64 `json:"low"`
	High     *float64 `json:"high"`
	N        int      `json:"n"`
	Expected *float64 `json:"expected"`
	Agrees   *bool    `json:"agrees"`
	Level    float64  `json:"level,omitempty"`     // the confidence level of low and high; if absent, they are 4 standard errors from the value
	Above    bool     `json:"above,omitempty"`     // the value is a lower bound
	WholeRun bool     `json:"whole_run,omitempty"` // the metric includes the warm-up
	TooShort bool     `json:"too_short,omitempty"` // no confidence interval: the run is too short for its autocorrelation
}

// SummaryOf converts a metric to its JSON form.
func SummaryOf(m Measure) SummaryMeasure {
	s := SummaryMeasure{Name: m.Name, ID: runs.MetricID(m.Name), Unit: m.Unit, Value: Known(m.Value), Low: Known(m.Low), High: Known(m.High), N: m.N, Expected: Known(m.Expected),
		Level: m.Level, Above: m.Above, WholeRun: m.WholeRun, TooShort: m.TooShort}
	if a := Agree(m); a != Unknown {
		agrees := a == Agrees
		s.Agrees = &agrees
	}
	return s
}

// Known returns a pointer to f, or nil if f is NaN or infinite, which JSON cannot represent.
func Known(f float64) *float64 {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return nil
	}
	return &f
}

// JSON returns the summary as an indented document.
func (s *Summary) JSON() []byte { return Indented(s) }

// CSV returns the text of a CSV file with the given rows. A cell that a spreadsheet or pandas would misread gets an apostrophe.
func CSV(rows ...[]string) []byte {
	var b bytes.Buffer
	w := csv.NewWriter(&b)
	for _, row := range rows {
		_ = w.Write(prose.Strings(row, runs.AsText)) // writing to memory cannot fail
	}
	w.Flush()
	return b.Bytes()
}

// Indented returns v as indented JSON. It panics if v cannot be marshaled, which does not happen for summaries and
// manifests.
func Indented(v any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		panic("experiments: " + err.Error())
	}
	return b.Bytes()
}
