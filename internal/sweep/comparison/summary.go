package comparison

import (
	"lightcone/experiments/result"
	"lightcone/internal/sweep/runs"
)

// ComparedSummary is the JSON form of a comparison. Its keys are stable, and unknown values are null.
type ComparedSummary struct {
	First          ComparedResults      `json:"first"`
	Second         ComparedResults      `json:"second"`
	Settings       []ComparedSetting    `json:"settings"`
	Compared       int                  `json:"compared"`    // differences that have a confidence interval
	Significant    int                  `json:"significant"` // those whose confidence interval excludes 0
	ByChance       float64              `json:"by_chance"`   // the number expected to exclude 0 if nothing differed
	Holding        int                  `json:"holding"`     // the number that are significant after Holm's correction
	SameSeeds      int                  `json:"same_seeds"`  // runs that both results have, by point and seed
	Alone          int                  `json:"alone"`       // runs without a partner, at the points that both results have
	Differs        bool                 `json:"differs"`     // a difference is significant after correction, or a verdict changed
	Differences    []ComparedDifference `json:"differences"`
	Verdicts       []ComparedVerdict    `json:"verdicts"` // for sweeps: runs whose verdict changed
	Checks         []ComparedCheck      `json:"checks"`   // for single runs: checks whose verdict changed
	OnlyInFirst    ComparedRest         `json:"only_in_first"`
	OnlyInSecond   ComparedRest         `json:"only_in_second"`
	MedianPairGain *float64             `json:"median_pair_gain"` // the factor by which more runs would be needed without common seeds

	Inconclusive int      `json:"inconclusive,omitempty"` // differences that lower bounds or missing values leave untested
	Notes        []string `json:"notes,omitempty"`        // warnings about results from other versions
}

// ComparedResults identifies one of the two results.
type ComparedResults struct {
	Directory string `json:"directory"`
	Kind      string `json:"kind"` // run or sweep
	Scenario  string `json:"scenario"`
	Version   string `json:"version"`
	Seeds     string `json:"seeds"`
	Digest    string `json:"digest"`
}

// ComparedSetting is a setting that differs. A value is "" if it is not set.
type ComparedSetting struct {
	Path   string `json:"path"`
	First  string `json:"first"`
	Second string `json:"second"`
}

// ComparedDifference is the difference in a metric's mean at a point: the second result minus the first.
type ComparedDifference struct {
	Point       string               `json:"point"`
	Measure     string               `json:"measure"`
	ID          string               `json:"id"` // the id of the metric
	Unit        string               `json:"unit"`
	First       runs.SummaryEstimate `json:"first"`
	Second      runs.SummaryEstimate `json:"second"`
	Difference  runs.SummaryEstimate `json:"difference"`
	Paired      bool                 `json:"paired"`
	Left        int                  `json:"left"`    // runs without a partner
	Missing     int                  `json:"missing"` // runs without a value
	Gain        *float64             `json:"gain"`
	Ratio       runs.SummaryEstimate `json:"ratio"`
	P           *float64             `json:"p"`
	Significant bool                 `json:"significant"`
	Holds       bool                 `json:"holds"`
}

// ComparedVerdict is a run whose verdict changed.
type ComparedVerdict struct {
	Point        string `json:"point"`
	Seed         uint64 `json:"seed"`
	First        string `json:"first"`
	Second       string `json:"second"`
	FirstFailed  string `json:"first_failed"`
	SecondFailed string `json:"second_failed"`
}

// ComparedCheck is a check whose verdict changed. A verdict is "" if the check was not run.
type ComparedCheck struct {
	Name   string `json:"name"`
	First  string `json:"first"`
	Second string `json:"second"`
}

// ComparedRest lists what only one of the two results has.
type ComparedRest struct {
	Points   []string `json:"points"`
	Measures []string `json:"measures"`
	Checks   []string `json:"checks,omitempty"` // passing checks that had something to check only here
}

// Summary returns the JSON form of the comparison.
func (c *Compared) Summary() *ComparedSummary {
	s := &ComparedSummary{First: c.First.named(), Second: c.Second.named(), SameSeeds: c.Table.SameSeeds, Alone: c.Table.Alone, Differs: c.Differs(), Holding: c.Table.Holding(),
		Settings: []ComparedSetting{}, Differences: []ComparedDifference{}, Verdicts: []ComparedVerdict{}, Checks: []ComparedCheck{},
		OnlyInFirst: c.rest(0), OnlyInSecond: c.rest(1), MedianPairGain: result.Known(c.Table.MedianGain())}
	s.Compared, s.Significant, s.ByChance = c.Table.Tested()
	s.Inconclusive = c.Table.Inconclusive()
	s.Notes = c.Notes()
	for _, x := range c.Settings {
		s.Settings = append(s.Settings, ComparedSetting(x))
	}
	var names []string
	for _, d := range c.Table.Differences {
		names = append(names, d.Measure.Name)
	}
	ids := runs.MetricIDs(names)
	for _, d := range c.Table.Differences {
		s.Differences = append(s.Differences, ComparedDifference{d.Point, d.Measure.Name, ids[d.Measure.Name], d.Measure.Unit, d.First.JSON(), d.Second.JSON(), d.JSON(),
			d.Paired, d.Left, d.Missing, result.Known(d.Gain), d.Ratio.JSON(), result.Known(d.P), d.Significant(), d.Holds})
	}
	for _, v := range c.Table.Verdicts {
		s.Verdicts = append(s.Verdicts, ComparedVerdict{v.Point, v.Seed, v.Verdicts[0], v.Verdicts[1], v.Failed[0], v.Failed[1]})
	}
	for _, x := range c.Checks {
		s.Checks = append(s.Checks, ComparedCheck(x))
	}
	return s
}

func (r *Results) named() ComparedResults {
	kind := "sweep"
	if r.Run != nil {
		kind = "run"
	}
	return ComparedResults{r.Dir, kind, r.Scenario, r.Version, r.Seeds, r.Digest}
}

func (c *Compared) rest(i int) ComparedRest {
	return ComparedRest{append([]string{}, c.Table.PointsLeft[i]...), append([]string{}, c.Table.MeasuresLeft[i]...), c.ChecksLeft[i]}
}

// JSON returns the summary as an indented document.
func (s *ComparedSummary) JSON() []byte { return result.Indented(s) }
