package overview

import (
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/text/prose"
	"lightcone/models/clock"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Clocks shows how far each wall clock is from true time.
type Clocks struct {
	Says       string
	Incidental bool     // the scenario is about something else, so the page folds this view away
	Table      string   // clock-skew.csv
	Worst      *Message // the misordered message that seems to go back furthest, or nil
	Until      sim.Time `json:",omitzero"` // the end of the plot, if that is before the end of the run

	adjustedAt sim.Time // when the Berkeley algorithm had adjusted the clocks for the first time, or 0
	limitAt    sim.Time // when the skew reached clocks.skew-limit, or 0
}

// Message is a message with its times, both true and by the wall clocks of its two nodes.
type Message struct {
	From, To              sim.NodeID
	Sent, Arrived         sim.Time
	SentWall, ArrivedWall sim.Local
	Send, Deliver         uint64 `json:"-"` // the IDs of the events
}

func (m *Message) apparentDelay() sim.Local { return m.ArrivedWall - m.SentWall }

func isClockFault(f scenario.Fault) bool {
	return f.Kind == "drift" || f.Kind == "wall-step" || f.Kind == "clock-step"
}

func hasClockErrors(p *scenario.Plan) bool {
	c := p.Scenario.Clocks
	return p.Config.Clock != nil || c.Sync != nil || c.SkewLimit > 0 || slices.ContainsFunc(p.Scenario.Faults, isClockFault)
}

// isAboutClocks reports whether clocks are the subject of a run, or only a realistic detail.
func isAboutClocks(p *scenario.Plan, misorders bool) bool {
	s := p.Scenario
	switch {
	case s.Clocks.SkewLimit > 0:
		return true
	case s.Declaration().LeadingRole() != "": // the leader orders events, whatever the wall clocks say
		return false
	case len(s.Faults) > 0 && s.Faults[0].Up != nil: // random faults are the subject, as in a hunt
		return isClockFault(s.Faults[0])
	case misorders && p.Config.Clock != nil:
		return true
	case s.Clients != nil:
		return false
	}
	// Only the first fault counts, since the reader's own faults are added after it.
	return len(s.Faults) == 0 || isClockFault(s.Faults[0])
}

// clockRecorder finds the most misordered message. Like the run's metric, it leaves out the warm-up, duplicates and
// clock synchronization.
type clockRecorder struct {
	warmUp   sim.Time
	inFlight map[uint64]Message // by the ID of the send
	worst    *Message

	rounds   int // of the Berkeley algorithm
	first    clock.Round
	adjusted sim.Time // when the last adjustment of its first round arrived
}

func (r *clockRecorder) Wants(k sim.Kind) bool {
	return k == sim.Send || k == sim.Deliver || k == sim.Drop || k == sim.Note
}

func (r *clockRecorder) Observe(e *sim.Event) {
	r.followFirstRound(e)
	if e.Kind == sim.Note {
		return
	}
	if e.Kind == sim.Send {
		if e.Time >= r.warmUp && !clock.Synchronises(e.Value) {
			r.inFlight[e.ID] = Message{From: e.From, To: e.To, Sent: e.Time, SentWall: e.Wall, Send: e.ID}
		}
		return
	}
	m, ok := r.inFlight[e.Link]
	if !ok || e.Copy > 0 {
		return
	}
	delete(r.inFlight, e.Link)
	if e.Kind == sim.Drop || e.Wall >= m.SentWall {
		return
	}
	m.Arrived = e.Time
	m.ArrivedWall = e.Wall
	m.Deliver = e.ID
	if r.worst == nil || m.apparentDelay() < r.worst.apparentDelay() {
		r.worst = new(m)
	}
}

func (r *clockRecorder) followFirstRound(e *sim.Event) {
	switch round := e.Value.(type) {
	case clock.Round:
		r.rounds++
		if r.rounds == 1 {
			r.first = round
			r.adjusted = e.Time
		}
	case clock.Adjustment:
		if r.rounds == 1 && e.Kind == sim.Deliver {
			r.adjusted = e.Time
		}
	}
}

// finish returns nil if the run has no clock metrics.
func (r *clockRecorder) finish(o *scenario.Outcome) *Clocks {
	i := slices.IndexFunc(o.Files, func(f result.File) bool { return f.Name == "clock-skew.csv" })
	skew, measured := metricOf(o, "max clock skew")
	if i < 0 || !measured {
		return nil
	}
	c := &Clocks{Table: string(o.Files[i].Data), Worst: r.worst}
	c.Incidental = !isAboutClocks(o.Plan, c.Worst != nil)

	largest := Roughly(timeOf(skew, time.Millisecond))
	c.Says = fmt.Sprintf("The clocks were up to %s apart.", largest)
	if skew.Above {
		c.Says = fmt.Sprintf("The largest clock skew was at least %s.", largest)
	}
	if r.rounds > 0 {
		c.Says = describeRound(r.first) + " " + c.Says
		c.adjustedAt = r.adjusted
		isInstant := r.adjusted < o.Result.Now/100
		later, _ := metricOf(o, "max clock skew once synchronized")
		if isInstant && later.Value < skew.Value/10 && o.Plan.Scenario.Clocks.SkewLimit == 0 { // the plot would be one flat line
			c.Until = 2 * r.adjusted
		}
	}
	c.describeLimit(o)
	c.describeMessages(o)
	return c
}

// describeRound gives the average and the adjustments of the first round of the Berkeley algorithm.
func describeRound(round clock.Round) string {
	signed := func(d time.Duration) string {
		if d = brief.Time(d); d > 0 {
			return "+" + amount.Short(d)
		}
		return amount.Short(d)
	}
	adjustments := prose.Strings(round.Readings, func(r clock.Reading) string { return r.Node.String() + " by " + signed(round.Average-r.Offset) })
	const maxNamed = 4
	return fmt.Sprintf("The first average is %s, which adjusts %s.", signed(round.Average), prose.Few(adjustments, maxNamed))
}

func (c *Clocks) describeLimit(o *scenario.Outcome) {
	reached, ok := metricOf(o, "time to skew limit")
	limit := Roughly(sim.Time(o.Plan.Scenario.Clocks.SkewLimit))
	switch {
	case !ok:
	case reached.Above:
		c.Says += fmt.Sprintf(" The skew did not reach %s in this run.", limit)
	default:
		c.limitAt = timeOf(reached, time.Second)
		c.Says += fmt.Sprintf(" The skew reached %s at %s.", limit, Roughly(c.limitAt))
	}
}

func (c *Clocks) describeMessages(o *scenario.Outcome) {
	m, ok := metricOf(o, "messages that the wall clock inverts")
	if !ok || m.Whole == 0 {
		return
	}
	c.Says += fmt.Sprintf(" By wall clocks, %.0f of %s arrived before being sent.", m.Part, prose.Count(int(m.Whole), "message"))
	logicalOrderHolds := slices.ContainsFunc(o.Verdicts, func(v result.Verdict) bool {
		return v.Name == "stamps follow happened-before" && v.Verdict == sim.Pass
	})
	if m.Part > 0 && logicalOrderHolds {
		c.Says += " By logical clocks, none did."
	}
}
