package sweep

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/stats/quorumloss"
	"lightcone/internal/sweep/runs"
)

// Summary is the JSON form of the results of a sweep. Its keys are stable, and unknown values are null.
type Summary struct {
	Scenario     string               `json:"scenario"`
	Question     string               `json:"question"` // the scenario's about
	Version      string               `json:"version"`
	Key          string               `json:"key"`
	Set          []string             `json:"set"`
	Seeds        string               `json:"seeds"`
	Digest       string               `json:"digest"` // a hash of all runs, as 16 hexadecimal digits
	Runs         int                  `json:"runs"`
	Failed       int                  `json:"failed"`
	Silent       int                  `json:"silent,omitempty"` // runs in which clients sent requests and got no response
	Events       uint64               `json:"events"`
	VirtualTime  float64              `json:"virtual_time"` // seconds, summed over all runs
	Verdicts     []runs.SummaryCount  `json:"verdicts"`
	AsExpected   int                  `json:"as_expected"` // how many expectations came out as declared
	Expectations []SummaryExpectation `json:"expectations"`
	Baseline     string               `json:"baseline"`    // the baseline's levels, such as policy=none; "" if there is none
	Differences  []SummaryDifference  `json:"differences"` // from the baseline
	Failures     []SummaryFailure     `json:"failures"`
	Findings     []string             `json:"findings,omitempty"` // one sentence for each important metric
	Overview     [][]string           `json:"overview,omitempty"` // for services: the means of the listed metrics by point, as text, with a header row
	runs.Summary
	Files []string `json:"files"`
	Notes []string `json:"notes,omitempty"` // caveats on the verdicts, the metrics and the plots

	OnlySilent int `json:"only_silent,omitempty"` // the silent runs in which no check failed

	Leading []string `json:"leading,omitempty"` // the names of the metrics that answer the question, the most important first
	// BriefFindings is Findings for only the Leading metrics. It is nil if that leaves nothing out.
	BriefFindings []string `json:"brief_findings,omitempty"`

	Setup      []string    `json:"setup,omitempty"`      // what all points simulate, in a line or two
	Comparison *Comparison `json:"comparison,omitempty"` // set if the sweep compares a few protocols or cases
	Derived    []string    `json:"derived,omitempty"`    // the values that short forms have chosen

	Brief *Brief `json:"brief,omitempty"` // versions before 0.10.0 wrote none

	Goal *goal.Answer `json:"goal,omitempty"` // set if the sweep has goals

	Search *limit.Result `json:"search,omitempty"` // set if the sweep searches a range

	OnlyFailovers []*quorumloss.Gap `json:"only_failovers,omitempty"` // the points whose confidence intervals allow for missed losses of a quorum

	ClassifiedNotes []caveats.Note `json:"classified_notes,omitempty"` // Notes with their classes; versions up to 0.8.0 wrote none
}

// SummaryExpectation is one expectation of a Summary.
type SummaryExpectation struct {
	Point     string               `json:"point"`
	Measure   string               `json:"measure"`
	ID        string               `json:"id"` // the id of the metric
	Unit      string               `json:"unit"`
	Statistic string               `json:"statistic"`
	Measured  runs.SummaryEstimate `json:"measured"`
	Bound     string               `json:"bound"` // "", at most, at least
	Expected  *float64             `json:"expected"`
	Error     float64              `json:"error"`  // standard error of expected; 0 if it is exact
	Within    float64              `json:"within"` // tolerance, as a share of expected
	Agrees    *bool                `json:"agrees"`
	Finding   string               `json:"finding"`
	Source    string               `json:"source"`
	Because   string               `json:"because"`
}

// SummaryDifference is the difference between a metric's mean at a point and at its baseline, on the same seeds.
type SummaryDifference struct {
	Point      string               `json:"point"`
	Baseline   string               `json:"baseline"`
	Measure    string               `json:"measure"`
	ID         string               `json:"id"` // the id of the metric
	Unit       string               `json:"unit"`
	Difference runs.SummaryEstimate `json:"difference"`
	Paired     bool                 `json:"paired"`
	P          *float64             `json:"p"`
	Gain       *float64             `json:"gain"` // how many times more runs the same precision would take with independent seeds
	Left       int                  `json:"left"` // runs whose seed has no value at the other point

	// Ratio is the mean at the point divided by that at the baseline. It is set if the metric is too skewed for a plain
	// difference.
	Ratio *runs.SummaryEstimate `json:"ratio,omitempty"`
}

// SummaryFailure is a run that failed.
type SummaryFailure struct {
	Point  string `json:"point"`
	Seed   uint64 `json:"seed"`
	Check  string `json:"check"`
	Detail string `json:"detail"`
	Repro  string `json:"repro"` // the file that replays it
}

// UnitOf returns the unit of a metric, or "" if the runs do not have it.
func (w *Swept) UnitOf(measure string) string {
	m, err := w.Table.Measure(measure)
	if err != nil {
		return ""
	}
	return w.Table.Measures[m].Unit
}

// Digest returns a hash of the digests of all runs, in order.
func (w *Swept) Digest() string {
	h := sha256.New()
	for _, r := range w.Table.Rows {
		fmt.Fprintf(h, "%d %d %s %s\n", r.Point, r.Seed, r.Verdict, r.Digest)
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
}

// Difference is the difference between a metric's mean at a point and at its baseline.
type Difference struct {
	Point, From int
	Measure     int
	runs.Difference
}

// Differences returns the differences from the baseline, ordered by metric and point. It returns nil if there is no
// baseline.
func (w *Swept) Differences() (list []Difference) {
	base := w.Sweep.Scenario.Baseline
	if len(base) == 0 || w.found != nil { // the points of a search have different seeds
		return nil
	}
	levels := make([]int, len(w.Table.Factors))
	for i, f := range w.Table.Factors {
		levels[i] = -1
		for _, b := range base {
			if b.Factor == f.Name {
				levels[i] = slices.IndexFunc(f.Levels, func(l runs.Level) bool { return l.Label == b.Level })
				if levels[i] < 0 { // --vary has replaced the levels
					return nil
				}
			}
		}
	}
	partners := w.Table.Baseline(levels)
	for m := range w.Table.Measures {
		for p, from := range partners {
			if from >= 0 {
				pair := w.Table.Groups(m, [][]int{{from}, {p}})
				list = append(list, Difference{p, from, m, pair.Difference(0, 1)})
			}
		}
	}
	return list
}

// JSON returns the summary as an indented document.
func (s *Summary) JSON() []byte { return result.Indented(s) }
