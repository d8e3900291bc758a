package availability

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/stats/fnv1a"
	"lightcone/internal/text/readable"
	"lightcone/models/reliability"
)

// Query says what to compute for a block diagram.
type Query struct {
	Cuts     int     // how many cut sets to list; if it is negative, the minimal sets are not even counted
	Mission  float64 // the mission time in hours; 0 for none
	Target   float64 // the maximum unavailability over the mission, or over a month if there is none; NaN for no target
	Crews    int     // the number of shared repair crews; 0 gives each component its own
	Simulate bool
	Seed     uint64
}

// Report is the result for a block diagram. It is a JSON document with stable keys, in which unknown and infinite
// values are null. Times are in hours. Components are sorted by their Fussell-Vesely importance, highest first. If some
// components are never repaired, all values are those at the end of the mission, and the downtimes are those of the
// first year and month. Without a mission, see [Report.LacksMission].
type Report struct {
	Format         string                  `json:"format"`
	Version        string                  `json:"version"`
	Name           string                  `json:"name"`
	Seed           uint64                  `json:"seed"`
	Digest         string                  `json:"digest"` // the diagram's digest, as 16 hexadecimal digits
	Diagram        string                  `json:"diagram"`
	Unused         []string                `json:"unused"`
	Availability   float64                 `json:"availability"`
	Unavailability float64                 `json:"unavailability"`
	Nines          *float64                `json:"nines"`
	DowntimeYear   float64                 `json:"downtime_hours_per_year"`  // per year of 365 days
	DowntimeMonth  float64                 `json:"downtime_hours_per_month"` // per month of 30 days
	Frequency      *float64                `json:"failures_per_hour"`
	FailuresYear   *float64                `json:"failures_per_year"`
	MUT            *float64                `json:"mut_hours"`
	MDT            *float64                `json:"mdt_hours"`
	FirstFailure   *float64                `json:"first_failure_hours"` // the mean time to the first failure, starting with all components up
	FirstExact     bool                    `json:"first_failure_exact"`
	FirstLow       *float64                `json:"first_failure_low_hours,omitempty"`  // a lower bound, if FirstFailure is approximate
	FirstHigh      *float64                `json:"first_failure_high_hours,omitempty"` // an upper bound, if FirstFailure is approximate and one is known
	Unrepaired     bool                    `json:"unrepaired"`                         // some components are never repaired
	Monotone       bool                    `json:"monotone"`                           // no failure can restore the system; only monotone systems have cut sets
	Tree           *Tree                   `json:"tree"`                               // null for a block diagram
	Parts          []Part                  `json:"parts"`
	SinglePoints   []string                `json:"single_points"`
	CutSets        Sets                    `json:"cut_sets"`
	PathSets       *float64                `json:"path_sets"` // the number of minimal path sets
	MinCutBound    *float64                `json:"min_cut_bound"`
	Crews          *Crews                  `json:"crews"`
	Mission        *Mission                `json:"mission"`
	Target         *Target                 `json:"target"`
	Verdicts       []result.SummaryVerdict `json:"verdicts"`
	Measures       []result.SummaryMeasure `json:"measures"` // simulated values, with the exact value as expected
	Files          []string                `json:"files"`
	// Estimated is set if the system is too large to solve. The availability is then simulated, Measures has its confidence
	// interval, and Parts, SinglePoints and CutSets are not computed; nor is the downtime of components that are never
	// repaired. Monotone is then set only if the diagram has no not and no xor.
	Estimated bool `json:"estimated,omitempty"`

	simulation  *availabilitySimulation
	neverFails  bool
	repairsSome bool
}

// report starts the report of a diagram with its main figures.
func (q Query) report(name string, d *reliability.Diagram, x reliability.Result) *Report {
	r := &Report{
		Format: availabilityFormat, Version: scenario.Version, Name: name, Seed: q.Seed, Diagram: d.String(), Unused: append([]string{}, d.Unused()...),
		Availability: x.Availability, Unavailability: x.Unavailability, Nines: result.Known(reliability.Nines(x.Unavailability)),
		DowntimeYear:  reliability.Downtime(x.Unavailability, reliability.Year),
		DowntimeMonth: reliability.Downtime(x.Unavailability, reliability.Month),
		Frequency:     result.Known(x.Frequency), FailuresYear: result.Known(x.Frequency * reliability.Year), MUT: result.Known(x.MUT), MDT: result.Known(x.MDT),
		SinglePoints: []string{}, Verdicts: []result.SummaryVerdict{}, Measures: []result.SummaryMeasure{}, Files: []string{},
	}
	r.repairsSome = repairsSome(d)
	r.Digest = scenario.Hex(fnv1a.Sum(r.Diagram))
	return r
}

// NeverFails reports whether the system cannot fail once all components are up. FirstFailure is then null.
func (r *Report) NeverFails() bool { return r.neverFails }

// Part is a component with its importance measures.
type Part struct {
	Name           string   `json:"name"`
	Unavailability float64  `json:"unavailability"`
	MTTF           *float64 `json:"mttf_hours"`
	MTTR           *float64 `json:"mttr_hours"`
	SinglePoint    bool     `json:"single_point"`
	Birnbaum       float64  `json:"birnbaum"`
	Criticality    *float64 `json:"criticality"`
	FussellVesely  *float64 `json:"fussell_vesely"`
	RAW            *float64 `json:"raw"`
	RRW            *float64 `json:"rrw"` // null if the system would never fail
}

// Sets are the smallest minimal cut sets.
type Sets struct {
	Count   float64   `json:"count"`
	ByOrder []float64 `json:"by_order"` // the number of cut sets with 0, 1, 2, ... components
	Sets    []Set     `json:"sets"`
}

// Set is one minimal cut set.
type Set struct {
	Parts       []string `json:"parts"`
	Probability float64  `json:"probability"`
}

// Mission is the result for a period that starts with all components up.
type Mission struct {
	Hours          float64 `json:"hours"`
	Unrepaired     float64 `json:"failed_without_repair"` // the probability of being down at the end if nothing is repaired
	Failed         float64 `json:"failed"`                // probability of being down at least once
	Exact          bool    `json:"failed_exact"`
	FailedLow      float64 `json:"failed_low"`
	FailedHigh     float64 `json:"failed_high"`
	Unavailability float64 `json:"unavailability_at_end"`
	Downtime       float64 `json:"downtime_hours"`
	Failures       float64 `json:"failures"`
}

const availabilityFormat = "lightcone availability 1"

// neverRepaired returns the names of the components that are never repaired.
func neverRepaired(d *reliability.Diagram) (names []string) {
	for _, p := range d.Parts() {
		if p.Unrepaired() {
			names = append(names, p.Name)
		}
	}
	return names
}

// shortList joins the first few names.
func shortList(names []string) string {
	const limit = 4
	text := strings.Join(names[:min(limit, len(names))], ", ")
	if more := len(names) - limit; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// addFirstFailure adds the mean time to the first failure, if all relevant components have mean times.
func (r *Report) addFirstFailure(d *reliability.Diagram, solved *reliability.Solution, hasMission bool) error {
	if r.Unrepaired && hasMission { // solved is the diagram at the end of the mission
		var err error
		if solved, err = d.Solve(); err != nil {
			return err
		}
	}
	f, err := solved.FirstFailure()
	if err != nil && r.Unrepaired && !hasMission { // nothing else would answer
		return fmt.Errorf("%w, for the mean life of a system that never repairs %s", err, shortList(neverRepaired(d)))
	}
	if err == nil {
		r.FirstFailure, r.FirstExact = result.Known(f.Hours), f.Exact
		r.neverFails = math.IsInf(f.Hours, 1)
		if !f.Exact {
			r.FirstLow = result.Known(f.Low)
			r.FirstHigh = result.Known(f.High)
		}
	}
	if !r.Unrepaired {
		return nil
	}
	for hours, down := range map[float64]*float64{reliability.Year: &r.DowntimeYear, reliability.Month: &r.DowntimeMonth} {
		m, err := d.Mission(hours)
		if err != nil {
			return fmt.Errorf("%w, for --mission", err)
		}
		*down = m.Downtime
	}
	return nil
}

// addParts lists the components, most important first, with their unavailabilities taken from the diagram passed as
// moment.
func (r *Report) addParts(d, moment *reliability.Diagram, list []reliability.Importance) {
	now := moment.Parts()
	isSingle := make([]bool, len(now))
	for _, i := range moment.SinglePoints() {
		isSingle[i] = true
	}
	for i, p := range d.Parts() {
		part := Part{
			Name: p.Name, Unavailability: now[i].Q, SinglePoint: isSingle[i], Birnbaum: list[i].Birnbaum,
			Criticality: result.Known(list[i].Criticality), FussellVesely: result.Known(list[i].FussellVesely), RAW: result.Known(list[i].RAW), RRW: result.Known(list[i].RRW),
		}
		if p.MTTF > 0 {
			part.MTTF, part.MTTR = result.Known(p.MTTF), result.Known(p.MTTR)
		}
		if part.SinglePoint {
			r.SinglePoints = append(r.SinglePoints, p.Name)
		}
		r.Parts = append(r.Parts, part)
	}
	slices.SortStableFunc(r.Parts, func(a, b Part) int {
		if a.FussellVesely == nil || b.FussellVesely == nil { // in that case it is unknown for all components
			a.FussellVesely, b.FussellVesely = a.Criticality, b.Criticality
		}
		// Values that differ only by rounding errors compare equal.
		compare := func(x, y float64) int { return cmp.Compare(readable.Significant(x, 9), readable.Significant(y, 9)) }
		return cmp.Or(compare(orZero(b.FussellVesely), orZero(a.FussellVesely)), compare(b.Birnbaum, a.Birnbaum))
	})
}

// orZero returns *f, or 0 if f is nil.
func orZero(f *float64) float64 {
	if f == nil {
		return 0
	}
	return *f
}

// addSets lists the minimal cut sets. It lists none if there are too many to find.
func (r *Report) addSets(d *reliability.Diagram, solved *reliability.Solution, limit int) {
	r.CutSets.Sets, r.CutSets.ByOrder = []Set{}, []float64{}
	if limit < 0 {
		return
	}
	cuts, err := solved.CutSets(limit)
	if err != nil || math.IsInf(cuts.Count, 1) {
		return
	}
	if cuts.Count == 0 {
		cuts.Orders = []float64{0} // an empty list would say that they are too many
	}
	parts := d.Parts()
	r.CutSets.Count, r.CutSets.ByOrder = cuts.Count, append(r.CutSets.ByOrder, cuts.Orders...)
	for _, s := range cuts.Sets {
		set := Set{Parts: []string{}, Probability: s.Probability}
		for _, i := range s.Parts {
			set.Parts = append(set.Parts, parts[i].Name)
		}
		r.CutSets.Sets = append(r.CutSets.Sets, set)
	}
	if cuts.Count <= reliability.MostCuts {
		if bound, err := solved.MinCutBound(); err == nil {
			r.MinCutBound = result.Known(bound)
		}
	}
	if paths, err := solved.PathSets(0); err == nil {
		r.PathSets = result.Known(paths.Count)
	}
}

// JSON returns the report as an indented document.
func (r *Report) JSON() []byte { return result.Indented(r) }

// availabilitySimulation is the result of simulating a diagram.
type availabilitySimulation struct {
	method   string
	unit     string // the unit of the sample, such as outages
	measures []result.Measure
	steps    []simulationStep      // the estimate of the unavailability as the sample grows
	begunBy  []reliability.Weights // with importance sampling, the weights of the outages that each component has begun
}

// simulationStep is the estimate after n samples.
type simulationStep struct {
	n int
	e reliability.Estimate
}

// Tree describes the fault tree of a report. The report's unavailability is the probability of the top event.
type Tree struct {
	Top    string `json:"top_event"`
	Events int    `json:"basic_events"`
	Gates  int    `json:"gates"`
}

// Lasting formats a time in hours with three digits and a suitable unit. A year has 365 days.
func Lasting(hours float64) string {
	units := []struct {
		name  string
		hours float64
	}{{"years", reliability.Year}, {"days", 24}, {"h", 1}, {"min", 1. / 60}, {"s", 1. / 3600}, {"ms", 1e-3 / 3600}, {"us", 1e-6 / 3600}, {"ns", 1e-9 / 3600}}
	switch {
	case hours == 0:
		return "0 s"
	case math.IsInf(hours, 0) || math.IsNaN(hours):
		return fmt.Sprint(hours)
	}
	for _, u := range units {
		least := u.hours
		if u.name == "days" || u.name == "years" {
			least *= 2
		}
		if hours >= least*0.9995 || u.name == "ns" {
			amount := hours / u.hours
			if hours >= least*0.9995 {
				amount = max(amount, least/u.hours) // a time just short of the unit is rounded up to it
			}
			return document.ThreeDigits(amount) + " " + u.name
		}
	}
	return ""
}
