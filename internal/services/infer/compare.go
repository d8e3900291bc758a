package infer

import (
	"fmt"
	"math"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/services"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Agreement says how well simulated latencies reproduce measured ones. A higher value is worse.
type Agreement int

// The agreements.
const (
	Unknown Agreement = iota // too few requests to tell
	Close                    // within 10 %
	Noise                    // further off, but within the sampling error
	Rough                    // within 25 %
	Poor
)

func (a Agreement) String() string {
	return [...]string{"too few requests", "within 10 %", "within sampling error", "within 25 %", "differs"}[a]
}

// MarshalText returns the agreement's name in JSON.
func (a Agreement) MarshalText() ([]byte, error) {
	return []byte([...]string{"unknown", "close", "within-sampling-error", "rough", "poor"}[a]), nil
}

// Percents lists the percentiles that are compared.
var Percents = [...]float64{50, 95, 99}

// minChecked is the number of requests below which an entry point gets no verdict.
const minChecked = 10

// Comparison holds the measured and simulated latencies of one entry point. They run from arrival to response at the
// entry service, and include the requests that failed.
type Comparison struct {
	Entry               *Entry
	Measured, Simulated Sample
	Agreement           Agreement
}

// Sample summarizes the requests to an entry point.
type Sample struct {
	Requests, Failed int
	Percentiles      [len(Percents)]time.Duration // -1 if the sample is too small
}

// supports reports whether n values give a percentile. Beyond the median, three values must be expected above it, so
// that there is one with a probability of 95 %.
func supports(n int, percent float64) bool {
	return n > 0 && (percent <= 50 || float64(n)*(100-percent) >= 300)
}

// maxEvents bounds the run that Compare makes.
const maxEvents = 10_000_000

type eventBudget struct{}

func (eventBudget) Look(_ *scenario.Plan, _ sim.Time, events uint64) error {
	if events > maxEvents {
		return fmt.Errorf("it has more than %d events", maxEvents)
	}
	return nil
}

// Compare runs the model's scenario, and compares the latencies of each entry point with the measured ones.
func (m *Model) Compare(s *scenario.Scenario, seed uint64) ([]Comparison, error) {
	p, err := s.Plan(seed)
	if err != nil {
		return nil, err
	}
	o, err := p.Execute(scenario.Execution{Quick: true, Watch: eventBudget{}})
	if err != nil {
		return nil, err
	}
	if o.Result.Verdict == sim.LimitReached {
		m.warn("The simulation stopped early, after %d events. Lower the rate (--rate) or shorten the scenario's duration.", o.Result.Events)
	}
	var list []Comparison
	for i, counts := range services.RecordOf(o).Entries {
		entry := m.Entries[i]
		c := Comparison{Entry: entry}
		c.Measured = Sample{Requests: entry.Requests, Failed: entry.Failed}
		c.Simulated = Sample{Requests: counts.Ended.All(), Failed: counts.Ended.All() - counts.Ended.Good()}
		for j := range Percents {
			c.compare(j, &counts.Latency, 2*m.Latency)
		}
		list = append(list, c)
	}
	return list, nil
}

// compare fills in one percentile. The simulated clients' latencies include a round trip that server spans lack.
func (c *Comparison) compare(j int, simulated *measure.Histogram, rtt time.Duration) {
	percent, sorted := Percents[j], c.Entry.Latencies
	want, got := time.Duration(-1), time.Duration(-1)
	if supports(len(sorted), percent) {
		want = percentile(sorted, percent)
	}
	if supports(simulated.N, percent) {
		got = max(simulated.Quantile(percent/100)-rtt, 0)
	}
	c.Measured.Percentiles[j], c.Simulated.Percentiles[j] = want, got
	if want < 0 || got < 0 || min(len(sorted), simulated.N) < minChecked {
		return
	}
	// The 95 % confidence interval of the percentile, from the normal approximation to the rank's binomial distribution.
	margin := 1.96 * math.Sqrt(percent*(100-percent)*(1/float64(len(sorted))+1/float64(simulated.N)))
	agreement := Poor
	switch miss := (got - want).Abs() - time.Microsecond; {
	case miss <= want/10:
		agreement = Close
	case got >= percentile(sorted, percent-margin) && got <= percentile(sorted, percent+margin):
		agreement = Noise
	case miss <= want/4:
		agreement = Rough
	}
	c.Agreement = max(c.Agreement, agreement)
}

// Verdict returns the worst agreement of any entry point, and a sentence about all of them.
func Verdict(list []Comparison) (Agreement, string) {
	var count, requests [Poor + 1]int
	worst, all := Unknown, 0
	for _, c := range list {
		count[c.Agreement]++
		requests[c.Agreement] += c.Measured.Requests
		worst, all = max(worst, c.Agreement), all+c.Measured.Requests
	}
	where := func(a Agreement) string {
		if len(list) == 1 {
			return ""
		}
		return fmt.Sprintf(" at %d of %d entry points (%s %% of the requests)", count[a], len(list), decimal(100*float64(requests[a])/float64(all), 2))
	}
	var text string
	switch worst {
	case Unknown:
		return worst, fmt.Sprintf("There are too few requests to tell how well the scenario reproduces the measurements: an entry point needs %d.", minChecked)
	case Close:
		text = "The scenario reproduces the measured latencies within 10 %."
	case Noise:
		text = "The scenario reproduces the measured latencies within their sampling error, which is more than 10 %" + where(Noise) + "."
	case Rough:
		text = "The scenario reproduces the measured latencies roughly: they differ by 10 % to 25 %" + where(Rough) + "."
	case Poor:
		text = "The scenario does not reproduce the measured latencies" + where(Poor) + ": they differ by more than 25 %."
	}
	if count[Unknown] > 0 {
		text += fmt.Sprintf(" There are too few requests to tell for %s.", document.Counting(count[Unknown], "entry point"))
	}
	return worst, text
}
