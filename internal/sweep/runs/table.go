package runs

import (
	"math"
	"slices"
	"sort"
	"strings"

	"lightcone/sim/measure"
)

// Table holds the results of a sweep: the grid, and one row per run, ordered by point and seed.
type Table struct {
	Factors  []Factor
	Points   [][]int // for each point of the grid, the level of each factor
	Measures []Measure
	Rows     []Row

	// Kinds holds the declared kind of each metric. It may be nil; see [Table.Kind].
	Kinds []measure.Kind

	index *index // nil unless Index has been called
}

// Factor is a setting that the sweep varies. The first factor varies slowest.
type Factor struct {
	Name    string // its path, such as network.loss
	Unit    string // the unit of Level.Value: "s", or "" for plain numbers and non-numeric factors
	Numeric bool
	Levels  []Level
}

// Level is one value of a factor.
type Level struct {
	Label string  // as written, such as 150ms
	Value float64 // NaN if the factor is not numeric
}

// Measure identifies a metric.
type Measure struct{ Name, Unit string }

// Speaks reports whether a metric's name already contains its unit, as in "operations that succeeded".
func (m Measure) Speaks() bool { return slices.Contains(strings.Fields(m.Name), m.Unit) }

// Shown returns the unit in which values are displayed, and the factor that converts to it. A proportion, such as "of
// the time", is displayed as a percentage.
func Shown(unit string) (shown string, scale float64) {
	if strings.HasPrefix(unit, "of ") {
		return "% " + unit, 100
	}
	return unit, 1
}

// Row is one run.
type Row struct {
	Point       int
	Seed        uint64
	Verdict     string // the worst verdict of its checks: pass, violation, ...
	Failed      string // the first check that failed; "" if none did
	Digest      string // 16 hexadecimal digits
	Events      uint64
	VirtualTime float64   // seconds
	Values      []float64 // indexed by metric; NaN if the run has no value

	// Parts and Wholes are the numerators and denominators of ratio metrics, indexed by metric. Both are NaN for other
	// metrics, and nil if the table has no ratios.
	Parts, Wholes []float64
	// Above marks the metrics whose value is a lower bound. It is nil if there are none.
	Above []bool
	// Unbiased marks the lower bounds whose Parts and Wholes allow for the open interval, which adds its time but no
	// event. Their pooled ratio is an estimate, not a bound. Unbiased is nil if there are none.
	Unbiased []bool
	// Percentiles holds the samples for the percentile metrics, indexed by metric. It is nil if the run has none.
	Percentiles []Percentile
	// Lengths holds the intervals behind the mean durations, indexed by metric. It is nil if the run has none.
	Lengths []*measure.Lengths

	// Random indicates that faults or lost messages come by chance. Runs that are all the same then do not show that
	// others would be.
	Random bool
	// Spared indicates that the scenario has random faults, and none struck in this run.
	Spared bool
	// Crashes is set if random crashes can take a quorum.
	Crashes *Crashes
	// Silent indicates that clients got no response, so that the run is undecided whatever its checks say.
	Silent bool
}

// Percentile is one run's contribution to a percentile of durations.
type Percentile struct {
	Quantile float64        // for example 0.99
	Samples  measure.Packed // empty if the metric is not a percentile or the run has no value
}

// Estimate is a statistic with its confidence interval.
type Estimate struct {
	Value, Low, High float64 // NaN if unknown
	Level            float64 // the confidence level, such as 0.95
	Error            float64 // standard error; NaN if there is none
	N                int     // the number of runs
	Method           string  // how the interval was computed
	Above            bool    // Value is a lower bound
	Below            bool    // Value is an upper bound, as when a lower bound is subtracted

	// Reason says why there is no interval, or why the interval may be too narrow. The fields below give the details.
	Reason Reason

	Bounds  int  // the number of runs, among N, whose value is a lower bound
	Missing int  // the number of runs, besides N, that have no value
	Partial bool // the runs without a value could change Value by any amount

	// Events is the number of events on which a mean rests, if they may be rare: intervals that ended, or runs that had
	// an exception. Rare reports that there are too few of them, or none, for a confidence interval.
	Events int
	Rare   bool
	// TooShort indicates that the runs end before the longest intervals do. Value is then a lower confidence bound, and
	// Settles is a duration of the runs, in seconds, that is likely to show the mean.
	TooShort bool
	Settles  float64
	// LightTail indicates that High assumes that few intervals last much longer than the runs, which cannot show that.
	LightTail bool
}

// At returns the rows of a point.
func (t *Table) At(point int) []Row {
	from := sort.Search(len(t.Rows), func(i int) bool { return t.Rows[i].Point >= point })
	to := from + sort.Search(len(t.Rows)-from, func(i int) bool { return t.Rows[from+i].Point > point })
	return t.Rows[from:to]
}

func (r *Row) isUnbiased(metric int) bool { return r.Unbiased != nil && r.Unbiased[metric] }

// isBound reports whether the run's value of a metric is a lower bound.
func (r *Row) isBound(metric int) bool {
	return r.Above != nil && r.Above[metric] && !math.IsNaN(r.Values[metric])
}
