package stress

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	model "lightcone/internal/services/model"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/quote"
)

// Results is the outcome of a stress test. Shares are between 0 and 1, and times are in seconds.
type Results struct {
	Format    string       `json:"format"`
	Scenario  string       `json:"scenario"`
	FirstSeed uint64       `json:"first_seed"`
	Seeds     int          `json:"seeds"`
	Rate      float64      `json:"rate"`        // the baseline's operations per second
	For       float64      `json:"fault_for"`   // the length of a fault
	Watched   float64      `json:"watched_for"` // the time after the fault in which the system can recover
	Entries   []EntryPoint `json:"entries"`
	Capacity  *Capacity    `json:"capacity"`
	Headline  []string     `json:"headline"` // the assumptions and the questions that matter most; empty without assumptions
	Findings  []string     `json:"findings"`
	Questions []Question   `json:"questions"` // all of them, the most important first
	Baseline  *Row         `json:"baseline"`
	Faults    []*Row       `json:"faults"` // worst first
	Loads     []*Row       `json:"loads"`  // lowest first
	Notes     []string     `json:"notes"`
	Events    uint64       `json:"events"`
	Files     []string     `json:"files,omitempty"`

	test *Test
}

// EntryPoint is one kind of user operation.
type EntryPoint struct {
	Name      string  `json:"name"`
	Objective float64 `json:"objective"`
}

// Row is the outcome of a case over all seeds.
type Row struct {
	Case
	Name       string  `json:"name"`
	Rank       int     `json:"rank,omitempty"` // faults that cannot be told apart share a rank
	For        float64 `json:"for"`
	Operations float64 `json:"operations"`

	Bad        Estimate `json:"bad"`        // the sum of the next four
	Failed     float64  `json:"failed"`     // ended in an error or a timeout
	Unfinished float64  `json:"unfinished"` // still in flight at the end of the run
	Degraded   float64  `json:"degraded"`
	Slow       float64  `json:"slow"`
	Excess     Estimate `json:"excess"`  // Bad minus the baseline's
	Harmful    bool     `json:"harmful"` // the excess is neither noise nor negligible
	// Condition starts with "if", and names the assumptions on which the row depends. It is empty if there are none.
	Condition string `json:"condition,omitempty"`
	Hit       []Hit  `json:"entries_hit,omitempty"`

	Recovered   int      `json:"recovered"`       // runs that recovered
	Unrecovered int      `json:"unrecovered"`     // runs that did not; in the remaining runs it is unknown
	Recovery    *float64 `json:"time_to_recover"` // the median of the runs that recovered
	Stuck       string   `json:"no_recovery_cause,omitempty"`

	// These are increases over the baseline, per run. They are 0 if they could be chance.
	Backlog   float64 `json:"backlog"` // of the queue that grew most during the fault
	BacklogAt string  `json:"backlog_at,omitempty"`
	Lost      float64 `json:"lost"` // messages and background calls
	Stale     float64 `json:"stale_reads"`

	Stopped  int    `json:"stopped"` // runs that reached the event limit
	Violated string `json:"violated,omitempty"`
	Command  string `json:"command"` // repeats a run: one that violated a check or did not recover, or else the first
	Digest   string `json:"digest"`  // of that run

	trials     []trial
	conditions []*assumption
}

// Hit is an entry point that has more bad operations than in the baseline.
type Hit struct {
	Entry string   `json:"entry"`
	Bad   Estimate `json:"bad"`
}

// Rows returns the baseline, the faults and the load steps.
func (r *Results) Rows() []*Row { return slices.Concat([]*Row{r.Baseline}, r.Faults, r.Loads) }

// column returns one value of each run.
func column[T any](row *Row, value func(*trial) T) (values []T) {
	for i := range row.trials {
		values = append(values, value(&row.trials[i]))
	}
	return values
}

func (row *Row) sample() sample { return column(row, (*trial).total) }

// impact fills in what users saw.
func (r *Results) impact(row *Row) {
	s := row.sample()
	c := s.total()
	row.Operations, row.Bad, row.Excess = c.All, s.bad(), s.minus(r.Baseline.sample())
	row.Failed, row.Unfinished, row.Degraded, row.Slow = share(c.Failed, c.All), share(c.Unfinished, c.All), share(c.Degraded, c.All), share(c.Slow, c.All)
	row.Harmful = row.Excess.positive()
	for i, e := range r.Entries {
		entry := func(t *trial) counts { return t.Entries[i] }
		own := sample(column(row, entry))
		if d := own.minus(column(r.Baseline, entry)); len(r.Entries) > 1 && d.positive() && (row.Harmful || d.Value >= noticeable) {
			row.Hit = append(row.Hit, Hit{e.Name, own.bad()})
		}
	}
	slices.SortStableFunc(row.Hit, func(a, b Hit) int { return cmp.Compare(b.Bad.Value, a.Bad.Value) })
}

// minBacklog is the smallest growth of a queue that is reported.
const minBacklog = 10

// damage fills in the harm that users may not see.
func (r *Results) damage(row *Row) {
	over := func(least float64, value func(*trial) float64) float64 {
		return increase(column(row, value), column(r.Baseline, value), least)
	}
	for i, v := range r.test.system().Services {
		if growth := over(minBacklog, func(t *trial) float64 { return t.Growth[i] }); growth > row.Backlog {
			row.Backlog, row.BacklogAt = growth, v.Name
		}
	}
	if row.Kind != Load { // more operations lose more, even at the same rate of loss
		row.Lost, row.Stale = over(1, func(t *trial) float64 { return t.Lost }), over(minBacklog, func(t *trial) float64 { return t.Stale })
	}
}

// recovery fills in how the runs ended.
func (row *Row) recovery() {
	var times []float64
	for _, t := range row.trials {
		switch {
		case t.Stopped:
			row.Stopped++
		case t.Recovers == nil:
		case *t.Recovers:
			times = append(times, t.Recovery)
		default:
			row.Unrecovered++
		}
	}
	if row.Recovered = len(times); times != nil {
		row.Recovery = new(runs.Median.Of(times, runs.Confidence).Value)
	}
}

// unknownRecoveries returns the number of runs that reached a limit, or could not tell whether the system recovered.
func (row *Row) unknownRecoveries() int {
	return len(row.trials) - row.Recovered - row.Unrecovered
}

// reproduce fills in the command that repeats the most telling run of a row.
func (t *Test) reproduce(row *Row, run string) {
	i := slices.IndexFunc(row.trials, func(t trial) bool { return t.Violated != "" })
	if i < 0 {
		i = max(0, slices.IndexFunc(row.trials, func(t trial) bool { return t.Recovers != nil && !*t.Recovers }))
	}
	chosen, sets := &row.trials[i], row.Sets
	if chosen.Stopped {
		sets = t.limited(&row.Case)
	}
	words := []string{run, "--seed", fmt.Sprint(t.FirstSeed + uint64(i))}
	for _, set := range sets {
		words = append(words, "--set", sweep.ShellQuoted(quote.SingleQuoted(set)))
	}
	row.Command, row.Digest, row.Violated, row.Stuck = strings.Join(words, " "), chosen.Digest, chosen.Violated, chosen.Stuck
}

// rank sorts faults by their share of bad operations. A fault shares the rank of the faults above it if it cannot be
// told apart from any of them.
func rank(rows []*Row) {
	slices.SortStableFunc(rows, func(a, b *Row) int {
		return cmp.Or(cmp.Compare(b.Bad.Value, a.Bad.Value), cmp.Compare(b.Failed+b.Unfinished, a.Failed+a.Unfinished))
	})
	first := 0
	for i, row := range rows {
		worse := func(above *Row) bool {
			return above.Bad.Value-row.Bad.Value >= negligible && above.sample().minus(row.sample()).positive()
		}
		if slices.ContainsFunc(rows[first:i], worse) {
			first = i
		}
		row.Rank = first + 1
	}
}

// trivial reports whether a row only shows that nothing works without the service that all users call. An
// operation whose retries outlast the fault is slow, but it did not work during the fault either.
func (r *Results) trivial(row *Row) bool {
	return row.Kind == Dead && row.Failed+row.Unfinished+row.Slow > 0.99 &&
		!slices.ContainsFunc(r.test.system().AllEntries(), func(e model.Entry) bool { return e.To != row.Service })
}

// visible reports whether users saw a fault, or may have in some runs.
func (row *Row) visible() bool {
	return row.Harmful || row.Excess.Value >= noticeable || row.Hit != nil
}

// notable reports whether a fault had any effect worth a row in the printed table.
func (row *Row) notable() bool {
	return row.visible() || row.Backlog+row.Lost+row.Stale > 0 || row.Unrecovered+row.Stopped > 0 || row.Violated != ""
}

// The names of the result files.
const (
	BaselineFile = "baseline.yaml"
	ReportFile   = "report.html"
	tableFile    = "stress.csv"
	plotName     = "stress"
)
