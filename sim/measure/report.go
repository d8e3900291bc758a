package measure

import (
	"math"
	"sort"
	"time"

	"lightcone/sim"
)

// Part is a segment of an outage, with its attributed cause.
type Part struct {
	Span
	Term Term
}

// Outage is a maximal period during which the service could not serve.
type Outage struct {
	Span
	Blame []Fault // the faults that were active when it began, oldest first
	After string  // the last fault or repair before it, if any: "crash n2", "recover n2", "heal halves"
	Begun bool    // it began before the measurement, so it is left-censored
	Open  bool    // it lasted until the end of the measurement, so it is right-censored
	Parts []Part  // its breakdown by cause, if Track.Majority is set
}

// Node records when one node was down or paused during the measurement.
type Node struct {
	Down   []Span // from each crash to the restart
	Paused []Span // up but paused
}

// Report is the result of a [Track].
type Report struct {
	Span               // the measured period
	Outages   []Outage // in time order
	Nodes     []Node   // the servers, by node ID
	Transient Span     // the warm-up period that was skipped

	// Degradations names the kinds of faults that were active while the service counted as up, and whose effect the
	// report leaves out. See sim.View.Degradations.
	Degradations []string
}

// Report returns the measurements up to end, which is the end of the run.
func (t *Track) Report(end sim.Time) *Report {
	r := &Report{Span: Span{min(t.From, end), end}, Nodes: make([]Node, max(t.Servers, 0))}
	if t.Settled {
		r.From = t.settledAt(end)
	}
	if t.Begins && t.begun {
		r.From = min(max(r.From, t.first), end)
	}
	r.Transient = Span{0, r.From}
	r.SetOutages(t.down.Intervals(Span{0, end}))
	for i := range r.Outages {
		t.explain(&r.Outages[i])
	}
	for i := range t.degraded {
		if d := &t.degraded[i]; len(d.Intervals(r.Span)) > 0 {
			r.Degradations = append(r.Degradations, d.name)
		}
	}
	for i := range r.Nodes {
		if i < len(t.nodes) {
			r.Nodes[i] = Node{clipped(t.nodes[i].down, r.Span), clipped(t.nodes[i].paused, r.Span)}
		}
	}
	return r
}

// settledAt returns the first time from the end of the warm-up at which the service served with all servers up.
func (t *Track) settledAt(end sim.Time) sim.Time {
	if healthy := t.healthy.Intervals(Span{t.From, end}); len(healthy) > 0 {
		return healthy[0].From
	}
	return end
}

// explain adds the faults and the causes to an outage.
func (t *Track) explain(o *Outage) {
	first := sort.Search(len(t.marks), func(i int) bool { return t.marks[i].at > o.From }) - 1
	began := first // earlier than first if the cause changed during the warm-up
	for began > 0 && !t.marks[began-1].up {
		began--
	}
	o.Blame = t.marks[began].blame
	o.After = t.marks[began].after
	if t.Majority == 0 {
		return
	}
	for i := first; i < len(t.marks) && t.marks[i].at < o.To; i++ {
		part := Span{t.marks[i].at, o.To}
		if i+1 < len(t.marks) {
			part.To = t.marks[i+1].at
		}
		o.Parts = append(o.Parts, Part{part.clip(o.Span), t.marks[i].term})
	}
}

// SetOutages replaces the report's outages with the parts of the intervals that are in the measured period.
func (r *Report) SetOutages(down Intervals) {
	r.Outages = nil
	for _, i := range down.After(r.From) {
		if i.Length() > 0 {
			r.Outages = append(r.Outages, Outage{Span: i.Span, Begun: i.Begun, Open: i.Open})
		}
	}
}

// Intervals returns the outages as intervals.
func (r *Report) Intervals() Intervals {
	list := make(Intervals, len(r.Outages))
	for i := range r.Outages {
		o := &r.Outages[i]
		list[i] = Interval{Span: o.Span, Begun: o.Begun, Open: o.Open}
	}
	return list
}

func clipped(all []Span, to Span) []Span {
	var list []Span
	for _, s := range all {
		if c := s.clip(to); c.Length() > 0 {
			list = append(list, c)
		}
	}
	return list
}

// Down returns the total downtime.
func (r *Report) Down() time.Duration { return r.Intervals().Total().Duration }

// DownIn returns the downtime within a span.
func (r *Report) DownIn(s Span) time.Duration {
	var sum time.Duration
	for i := range r.Outages {
		sum += r.Outages[i].clip(s).Length()
	}
	return sum
}

// Up returns the total uptime. Up + Down is the length of the measurement.
func (r *Report) Up() time.Duration { return r.Length() - r.Down() }

// Unavailability returns the fraction of time that the service was down, or NaN if the measured period is empty.
func (r *Report) Unavailability() float64 { return share(r.Down(), r.Length()) }

// Term returns the downtime attributed to a cause.
func (r *Report) Term(t Term) time.Duration {
	var sum time.Duration
	for i := range r.Outages {
		for _, p := range r.Outages[i].Parts {
			if p.Term == t {
				sum += p.Length()
			}
		}
	}
	return sum
}

// Longest returns the observed length of the longest outage.
func (r *Report) Longest() time.Duration { return r.Intervals().Longest().Duration }

// Cycles returns the alternating up and down times, starting with an up time. If the service is up at the end, up has
// one more entry than down. open reports that the last down time has not ended. An outage that began before the
// measurement is not part of any cycle, and the cycles start after it.
func (r *Report) Cycles() (up, down []time.Duration, open bool) {
	at := r.From
	for i := range r.Outages {
		o := &r.Outages[i]
		if !o.Begun {
			up, down = append(up, o.From.Sub(at)), append(down, o.Length())
		}
		at, open = o.To, o.Open
	}
	if !open && at < r.To {
		up = append(up, r.To.Sub(at))
	}
	return up, down, open
}

// MTTF returns the mean time to failure: the uptime divided by the number of outages that began. It returns -1 if none
// began.
func (r *Report) MTTF() time.Duration { return r.per(r.Up(), r.Failures()) }

// MTTR returns the mean time to repair: the downtime divided by the number of outages that ended. It returns -1 if none
// ended. An open outage contributes its observed length, as in the maximum likelihood estimate for exponential times.
// With other distributions or few outages, the result can therefore exceed the longest outage.
func (r *Report) MTTR() time.Duration { return r.per(r.Down(), r.Intervals().Ends()) }

// Failures counts the outages that began during the measurement.
func (r *Report) Failures() int { return r.Intervals().Starts() }

// per returns d/n, or -1 if n is 0.
func (r *Report) per(d time.Duration, n int) time.Duration {
	if n == 0 {
		return -1
	}
	return d / time.Duration(n)
}

// DownTime returns the node's total downtime.
func (n *Node) DownTime() time.Duration {
	var sum time.Duration
	for _, s := range n.Down {
		sum += s.Length()
	}
	return sum
}

func share(part, whole time.Duration) float64 {
	if whole <= 0 {
		return math.NaN()
	}
	return float64(part) / float64(whole)
}
