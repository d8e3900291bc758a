package skew

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/input/amount"
	"lightcone/internal/text/prose"
	"lightcone/models/clock"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// AgreementCheck is the name of the check that [Rounds.Verdict] decides.
const AgreementCheck = "clocks agree after a round"

const (
	roundSkewName     = "max clock skew after a round"
	roundBoundName    = "bound on clock skew after a round"
	roundMessagesName = "clock messages per round"
)

// Rounds is an observer that follows the rounds of the Berkeley algorithm. A round is complete when every clock that the
// master read has been adjusted.
type Rounds struct {
	Master      sim.NodeID
	WarmUp      sim.Time
	LeastDelays []time.Duration // by node, to or from the master

	first *clock.Round

	isPolling bool     // the master has sent queries that no round has used yet
	polledAt  sim.Time // when it sent the first of them
	sent      int      // the queries and replies since then

	round   clock.Round         // the latest round
	began   sim.Time            // the polledAt of that round
	waiting map[sim.NodeID]bool // its clocks that await their adjustment; nil once it has been measured

	complete int
	breach   error // the first complete round whose skew exceeds its bound

	// These exclude the warm-up.
	rounds, messages  int
	measured          int // complete rounds
	maxSkew, maxBound time.Duration
}

// Wants selects notes and sends.
func (*Rounds) Wants(k sim.Kind) bool { return k == sim.Note || k == sim.Send }

// Observe implements sim.Observer.
func (r *Rounds) Observe(e *sim.Event) {
	switch v := e.Value.(type) {
	case clock.Query:
		if !r.isPolling {
			r.isPolling = true
			r.polledAt = e.Time
		}
		r.sent++
	case clock.Reply:
		r.sent++
	case clock.Adjustment:
		if r.began >= r.WarmUp {
			r.messages++
		}
	case clock.Round:
		r.onRound(v)
	case clock.Correction:
		delete(r.waiting, e.Node)
	}
}

func (r *Rounds) onRound(round clock.Round) {
	if r.first == nil {
		r.first = &round
	}
	r.round = round
	r.began = r.polledAt
	r.waiting = map[sim.NodeID]bool{}
	for _, reading := range round.Readings {
		r.waiting[reading.Node] = true
	}
	if r.began >= r.WarmUp {
		r.rounds++
		r.messages += r.sent
	}
	r.isPolling = false
	r.sent = 0
}

// Stepped measures a round that the step has completed.
func (r *Rounds) Stepped(v sim.View) {
	if r.waiting == nil || len(r.waiting) > 0 {
		return
	}
	r.waiting = nil
	if len(r.round.Readings) < 2 {
		return
	}
	var walls []sim.Local
	for _, reading := range r.round.Readings {
		walls = append(walls, v.Wall(reading.Node))
	}
	skew := slices.Max(walls).Sub(slices.Min(walls))
	bound := r.bound(v)
	r.complete++
	const rounding = 10 * time.Nanosecond // each reading of a clock is rounded
	if skew > bound+rounding && r.breach == nil {
		r.breach = fmt.Errorf("at %v, the adjusted clocks are %v apart, but their round trips and drift explain only %v",
			brief.Time(v.Now()), brief.Time(skew), brief.Time(bound))
	}
	if r.began >= r.WarmUp {
		r.measured++
		r.maxSkew = max(r.maxSkew, skew)
		r.maxBound = max(r.maxBound, bound)
	}
}

// bound returns the largest skew that the round can leave. An adjusted clock misses the average by the error of its
// reading, and two readings can err in opposite directions. Two clocks can also drift in opposite directions while the
// round lasts.
func (r *Rounds) bound(v sim.View) time.Duration {
	var errors []time.Duration
	var drift time.Duration
	for _, reading := range r.round.Readings {
		errors = append(errors, max(clock.CristianBound(reading.Delay, r.LeastDelays[reading.Node]), 0))
		c := v.WallClock(reading.Node)
		gain := c.Wall(v.Now()).Sub(c.Wall(r.began)) - v.Now().Sub(r.began)
		drift = max(drift, gain.Abs())
	}
	slices.Sort(errors)
	slices.Reverse(errors)
	return errors[0] + errors[1] + 2*drift
}

// Verdict says whether every complete round kept its bound. It returns nil if no round was complete.
func (r *Rounds) Verdict() []result.Verdict {
	if r.complete == 0 {
		return nil
	}
	return []result.Verdict{result.VerdictOf(AgreementCheck, r.breach)}
}

// Metrics returns the metrics of the finished run. If the assumptions of the bound do not hold, as with clocks that slew, the
// bound has no value unless every round has kept it anyway.
func (r *Rounds) Metrics(assumptionsHold bool) []declare.Measure {
	largest := func(name string, d time.Duration) declare.Measure {
		if r.measured == 0 {
			return declare.Plain(name, "ms", math.NaN(), 0)
		}
		return declare.Plain(name, "ms", milliseconds(float64(d)), 1)
	}
	bound := largest(roundBoundName, r.maxBound)
	if !assumptionsHold && r.breach != nil {
		bound = declare.Plain(roundBoundName, "ms", math.NaN(), 0)
	}
	return []declare.Measure{
		largest(roundSkewName, r.maxSkew),
		bound,
		declare.Ratio(roundMessagesName, "messages", float64(r.messages), float64(r.rounds)),
	}
}

// FirstRound describes the first round, as the answer to an exercise. It returns "" if no round ended.
func (r *Rounds) FirstRound() string {
	if r.first == nil {
		return ""
	}
	var offsets, adjustments, outliers []string
	isRead := make([]bool, len(r.LeastDelays))
	for _, reading := range r.first.Readings {
		isRead[reading.Node] = true
		offsets = append(offsets, fmt.Sprintf("%v %s", reading.Node, signed(reading.Offset)))
		adjustments = append(adjustments, fmt.Sprintf("%v %s", reading.Node, signed(r.first.Average-reading.Offset)))
		if reading.Outlier {
			outliers = append(outliers, reading.Node.String())
		}
	}
	var silent []string
	for id := range sim.NodeID(len(isRead)) {
		if !isRead[id] {
			silent = append(silent, id.String())
		}
	}
	const maxNamed = 10
	list := func(items []string) string { return strings.Join(prose.Truncated(items, maxNamed), ", ") }
	text := fmt.Sprintf("In the first round, the master %v reads these offsets from its own clock: %s.", r.Master, list(offsets))
	if silent != nil {
		text += fmt.Sprintf(" No reply came in time from %s.", prose.Few(silent, maxNamed))
	}
	leftOut := "with no outlier"
	if outliers != nil {
		leftOut = fmt.Sprintf("without %s (%s)", prose.Count(len(outliers), "outlier"), list(outliers))
	}
	return text + fmt.Sprintf(" The average is %s, %s. Adjustments: %s.", signed(r.first.Average), leftOut, list(adjustments))
}

// signed formats an offset with its sign and four significant digits, but at least to the second.
func signed(d time.Duration) string {
	rounded := brief.Time(d)
	if d.Abs() > time.Hour {
		rounded = d.Round(time.Second)
	}
	if rounded > 0 {
		return "+" + amount.Short(rounded)
	}
	return amount.Short(rounded)
}
