package clockswan

import (
	"fmt"
	"math"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/draw/figure"
	"lightcone/internal/input/document"
	"lightcone/internal/studies"
	"lightcone/models/dist"
	"lightcone/models/reliability"
	"lightcone/protocols/clocks"
)

// invertedAt holds the measured and expected fraction of messages that wall clocks invert, for independent, normal
// clock errors.
type invertedAt struct {
	sd       time.Duration     // the standard deviation of each clock's error
	share    reliability.Tally // by run
	expected float64
	messages int
}

// Each seed samples only five clock errors, so the study needs many short runs.
const (
	curveRuns     = 200
	curveDuration = 20 * time.Second
)

// errorsOfClocks returns the standard deviations of clock error to measure.
func errorsOfClocks(*links, *scenario.Plan) []invertedAt {
	return studies.Each([]time.Duration{2, 5, 10, 20, 50, 100, 200}, func(_ int, ms time.Duration) invertedAt { return invertedAt{sd: ms * time.Millisecond} })
}

// try runs the scenario many times, without drift or synchronization. Runs with the same seed differ only in their
// clocks.
func (a *invertedAt) try(p *scenario.Plan, l *links) error {
	s := *p.Scenario
	s.Duration = document.Duration(curveDuration + clocks.Slowest)
	s.Clocks = scenario.Clocks{Offset: &document.SignedLaw{Dist: dist.Normal{SD: float64(a.sd)}}}
	s.Faults, s.Checks, s.Limits = nil, []string{}, scenario.Limits{}
	runs := uint64(p.Times(curveRuns))
	for k := range runs {
		w := clocks.NewWatch(p.Config.Nodes, l.below)
		end, err := studies.Observe(&s, p.Seed*runs+k, w)
		if err != nil {
			return err
		}
		var all clocks.Inversions
		for _, m := range w.Messages(end) {
			all.Add(m)
		}
		if all.Messages == 0 {
			return fmt.Errorf("no message arrived in %v, want a shorter interval", curveDuration)
		}
		a.share.Add(float64(all.Inverted) / float64(all.Messages))
		a.messages += all.Messages
	}
	a.expected = l.inverted(a.sd)
	return nil
}

// inverted returns the expected fraction of inverted messages if each clock's error has the standard deviation sd. A
// message is inverted if its delay is less than the difference of two errors, which is normal with variance 2 sd^2. The
// result is averaged over the links, which carry equal traffic, and over the quantiles of each link's delay.
func (l *links) inverted(sd time.Duration) float64 {
	var sum, n float64
	for i, base := range l.base {
		if i%(l.nodes+1) == 0 {
			continue // from a node to itself
		}
		for _, jitter := range l.spread {
			sum += dist.Erfc((float64(base) + jitter) / (2 * float64(sd))) // P(N(0, 2 sd^2) > d) = erfc(d / (2 sd)) / 2
			n++
		}
	}
	return sum / 2 / n
}

// agrees reports whether the measured and expected fractions differ by at most four standard errors, or by one message.
func (a *invertedAt) agrees() bool {
	return math.Abs(a.share.Mean()-a.expected) <= max(4*a.share.StandardError(), 1/float64(a.messages))
}

// drawInverted plots the percentage of inverted messages against the clock error, and checks it against the closed form.
func drawInverted(r *studies.Report, l *links, curve []invertedAt) {
	agreeing := 0
	for i := range curve {
		if curve[i].agrees() {
			agreeing++
		}
	}
	r.CheckAll("figure as expected", agreeing, len(curve), "points agree with the closed form within 4 standard errors")
	var form []figure.XY
	for x := math.Log(1.5); x <= math.Log(300); x += 0.05 {
		sd := time.Duration(math.Exp(x) * 1e6)
		form = append(form, figure.XY{X: meter.Milliseconds(sd), Y: 100 * l.inverted(sd)})
	}
	r.Figure("inverted", &figure.Figure{
		Title:   "Separate runs with wall clocks that are never synchronized",
		Caption: fmt.Sprintf("%d nodes in AWS regions; independent normal clock errors; mean of %d runs with its 95 %% confidence interval", l.nodes, curve[0].share.N()),
		X:       figure.Axis{Label: "standard deviation of each clock's error (ms)", Log: true},
		Y:       figure.Axis{Label: "messages misordered (%)"},
		Layers: []figure.Layer{figure.Curve{Form: "closed form: mean over links of P(delay < difference of two errors)", Data: form},
			figure.Points{Name: "measured", Data: studies.Each(curve, func(_ int, a invertedAt) figure.Estimate {
				mean := 100 * a.share.Mean()
				half := 100 * 1.96 * a.share.StandardError()
				return figure.Estimate{X: meter.Milliseconds(a.sd), Y: mean, Low: max(0, mean-half), High: mean + half}
			})}},
	})
}
