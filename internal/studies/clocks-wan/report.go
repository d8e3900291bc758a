package clockswan

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/text/readable"
	"lightcone/protocols/clocks"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// The metrics that answer the study's question.
const (
	wallName    = "messages that the wall clock inverts"
	lamportName = "causal pairs that Lamport clocks invert"
	hybridName  = "causal pairs that hybrid clocks invert"
	vectorName  = "vector stamps that are not the causal past"
)

// messages returns the messages that count: those sent after the warm-up, and early enough to arrive.
func (l *links) messages(r *studies.Report) []*clocks.Message {
	warmUp := sim.Time(r.Plan.Scenario.WarmUp)
	return slices.DeleteFunc(l.watch.Messages(r.Own.Result.Now), func(m *clocks.Message) bool { return m.Sent < warmUp })
}

// measure compares the timestamps of a run with its true causal order.
func (l *links) measure(r *studies.Report) {
	var all clocks.Inversions
	for _, m := range l.messages(r) {
		all.Add(m)
	}
	if all.Messages > 0 {
		r.Measure(inverted(all))
	}
	// A study's metrics lead in their order, so repeating two of the protocol's puts them into the first table.
	for _, name := range []string{"concurrent pairs that vector clocks order", "concurrent pairs that Lamport clocks order"} {
		if i := slices.IndexFunc(r.Own.Measures, func(m result.Measure) bool { return m.Name == name }); i >= 0 {
			r.Measure(r.Own.Measures[i])
		}
	}
	c := l.watch.Pairs()
	r.Measure(studies.WholeRun(r.Plan,
		shareOf("causal pairs that the wall clock inverts", "of causal pairs", c.Inverted, c.Causal, math.NaN()),
		shareOf(lamportName, "of causal pairs", c.Lamport, c.Causal, 0),
		shareOf(hybridName, "of causal pairs", c.Hybrid, c.Causal, 0),
		shareOf("pairs ordered by Lamport clocks that are concurrent", "of ordered pairs", c.Ordered-(c.Causal-c.Lamport), c.Ordered, math.NaN()),
		shareOf(vectorName, "of events", c.Wrong, c.Events, 0),
	)...)
}

// report checks the run and the trials against their expected values.
func (l *links) report(r *studies.Report, curve []invertedAt) {
	messages := l.messages(r)
	if len(messages) == 0 {
		r.Fail(fmt.Errorf("no message arrived that was sent %v before the end, want a longer run", clocks.Slowest))
		return
	}
	var all clocks.Inversions
	links := make([]clocks.Inversions, l.nodes*l.nodes)
	for _, m := range messages {
		all.Add(m)
		links[int(m.From)*l.nodes+int(m.To)].Add(m)
	}
	c := l.watch.Pairs()
	r.Check("inverted as expected", studies.Agrees(r.Measures[0]),
		"%d of %d messages inverted, expected %.1f +- %.1f (4 standard errors)", all.Inverted, all.Messages, all.Mean, 4*math.Sqrt(all.Variance))
	checkLinks(r, links)
	r.Check("lamport never inverts", c.Lamport == 0, "%d of %d causal pairs inverted", c.Lamport, c.Causal)
	r.Check("hybrid never inverts", c.Hybrid == 0, "%d of %d causal pairs inverted", c.Hybrid, c.Causal)
	r.Check("vector is exact", c.Wrong == 0, "%d of %d timestamps differ from the causal past", c.Wrong, c.Events)
	if c.Lamport == 0 && c.Hybrid == 0 && c.Wrong == 0 {
		r.Own.Account.Findings = []string{answer(float64(all.Inverted)/float64(all.Messages), r.Plan.Scenario.Clocks)}
	}
	drawInverted(r, l, curve)
	r.Picture = invertedPair(messages, r.Own.Trace)
}

// answer says which clocks put an effect before its cause, for runs in which no logical clock did.
func answer(invertedShare float64, c scenario.Clocks) string {
	wall := "Wall clocks that are never synchronized"
	if c.Sync != nil {
		wall = "Synchronized wall clocks"
	}
	percent := readable.Round(100*invertedShare, 2)
	return fmt.Sprintf("%s show %v %% of messages as received before they were sent; "+
		"Lamport, vector and hybrid clocks never put an effect before its cause.", wall, percent)
}

// inverted returns the fraction of inverted messages. Its bounds are four standard errors, but at least one message.
func inverted(all clocks.Inversions) result.Measure {
	n := float64(all.Messages)
	m := shareOf(wallName, "of messages", all.Inverted, all.Messages, all.Mean/n)
	half := max(4*math.Sqrt(all.Variance), 1) / n
	m.Low, m.High = max(0, m.Value-half), m.Value+half
	return m
}

// shareOf returns a metric that is a ratio of counts. If it has an expected value, it must match exactly.
func shareOf(name, unit string, part, whole int, expected float64) result.Measure {
	m := result.PlainMeasure(name, unit, float64(part)/max(1, float64(whole)), whole)
	m.Part = float64(part) // a sweep pools the counts
	m.Whole = float64(whole)
	m.Expected = expected
	if !math.IsNaN(expected) {
		m.Low, m.High = m.Value, m.Value
	}
	return m
}

// checkLinks writes a row for each link, counts the links that match their expectation, and names the worst one.
func checkLinks(r *studies.Report, links []clocks.Inversions) {
	t := r.Table("links.csv", "from", "from_region", "to", "to_region", "messages", "inverted", "expected", "standard_error",
		"share", "expected_share", "agrees")
	n, used, agreeing, worst := r.Plan.Config.Nodes, 0, 0, 0
	for i := range links {
		s := &links[i]
		if s.Messages == 0 {
			continue
		}
		used++
		if s.Deviation() <= 4 {
			agreeing++
		}
		if s.Deviation() > links[worst].Deviation() {
			worst = i
		}
		digits := func(share float64) string { return fmt.Sprintf("%.6f", share/float64(s.Messages)) }
		t.Row(sim.NodeID(i/n), r.Plan.Lanes[i/n], sim.NodeID(i%n), r.Plan.Lanes[i%n], s.Messages, s.Inverted, fmt.Sprintf("%.3f", s.Mean), fmt.Sprintf("%.3f", math.Sqrt(s.Variance)),
			digits(float64(s.Inverted)), digits(s.Mean), s.Deviation() <= 4)
	}
	far := "none is off by more than one message"
	if s := &links[worst]; s.Deviation() > 0 {
		far = fmt.Sprintf("the largest deviation is on %s to %s: %d of %d, expected %.1f +- %.1f", scenario.LaneOf(r.Plan, worst/n),
			scenario.LaneOf(r.Plan, worst%n), s.Inverted, s.Messages, s.Mean, 4*math.Sqrt(s.Variance))
	}
	r.Check("links as expected", agreeing == used, "%d of %d links (links.csv); %s", agreeing, used, far)
}

// invertedPair returns diagram options that mark the message with the largest inversion.
func invertedPair(messages []*clocks.Message, t *trace.Trace) trace.Options {
	if t == nil {
		return trace.Options{}
	}
	recorded := make(map[uint64]bool, len(t.Events))
	for i := range t.Events {
		recorded[t.Events[i].ID] = true
	}
	worst := &clocks.Message{}
	for _, m := range messages {
		if recorded[m.Send] && recorded[m.Received] && m.Backwards() > worst.Backwards() {
			worst = m
		}
	}
	if worst.Backwards() == 0 {
		return trace.Options{}
	}
	const around = sim.Time(250 * time.Millisecond)
	return trace.Options{
		Mapping: trace.WallClock,
		From:    max(0, worst.Sent-around), To: worst.Sent + around,
		Marks: []trace.Mark{{
			Events:  []uint64{worst.Send, worst.Received},
			Caption: fmt.Sprintf("by wall clock received %v before it was sent", worst.Backwards().Round(10*time.Microsecond)),
		}},
	}
}
