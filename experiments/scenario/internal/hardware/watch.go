package hardware

import (
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/runlog"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// maxNodes is how many processors have metrics of their own. Only the table lists the others.
const maxNodes = 16

// Watch measures the processors of one run. It is a sim.Observer and a notes.Source.
type Watch struct {
	section *Processor
	servers int
	log     *runlog.Log // nil if the protocol has no leader
	view    sim.View    // set by Start

	before  snapshot   // at the end of the warm-up
	changes []snapshot // whenever another node took the leading role after the warm-up
	samples []reading  // at regular times, in order; see Advance
	totals  []load     // see loads

	swamped bool // see swampedNow

	types      []string // of the messages sent, if an exception names a type
	operations []string // of the requests sent, if an exception names an operation
}

// snapshot holds the usage of every node's processor at one time.
type snapshot struct {
	at    sim.Time
	usage []sim.Usage // by node
}

// NewWatch returns a Watch for one run. log is nil if the protocol has no leader.
func NewWatch(p *Processor, servers int, log *runlog.Log) *Watch {
	return &Watch{section: p, servers: servers, log: log}
}

// Start must be called before the world runs. It does nothing if w is nil.
func (w *Watch) Start(v sim.View) {
	if w == nil {
		return
	}
	w.view = v
	w.before = w.snapshot()
	w.samples = []reading{w.sample()}
}

// Begin starts measuring at the given time, to which the world has advanced. It does nothing if w is nil.
func (w *Watch) Begin(from sim.Time) {
	if w == nil {
		return
	}
	w.before = w.snapshot()
	w.before.at = from
	w.changes = nil
}

func (w *Watch) snapshot() snapshot {
	s := snapshot{at: w.view.Now(), usage: make([]sim.Usage, w.view.Nodes())}
	for id := range s.usage {
		s.usage[id], _ = w.view.Usage(sim.NodeID(id))
	}
	return s
}

// Wants selects changes of role. It also selects sends if an exception might match no message.
func (w *Watch) Wants(k sim.Kind) bool {
	if k == sim.Send {
		return slices.ContainsFunc(w.section.Exceptions, func(x ProcessorException) bool { return x.Message != "" || x.Operation != "" })
	}
	return w.log != nil && k == sim.BadgeSet
}

// Observe takes a snapshot for a new leader, and records the kinds of messages.
func (w *Watch) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Send:
		w.types = including(w.types, typeName(e.Value))
		w.operations = including(w.operations, operationOf(e.Value))
	case sim.BadgeSet:
		switch change := w.log.LastChange(); {
		case !change.TakesLead:
		case change.Predecessor == sim.Nobody:
			w.swamped = w.swampedNow()
		case change.Predecessor != e.Node:
			w.changes = append(w.changes, w.snapshot())
		}
	}
}

func including(names []string, name string) []string {
	if name == "" || slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

// load is what a processor did during some period.
type load struct {
	sim.Usage
	node   sim.NodeID
	period time.Duration
}

// loads returns the load of every processor after the warm-up. There is at least one. The run must have ended.
func (w *Watch) loads() []load {
	if w.totals == nil {
		w.totals = w.loadsBetween(w.before, w.snapshot())
	}
	return w.totals
}

func (w *Watch) loadsBetween(from, to snapshot) (list []load) {
	period := max(to.at.Sub(from.at), 0)
	for id, usage := range to.usage {
		if _, has := w.view.Usage(sim.NodeID(id)); !has {
			continue
		}
		usage.Busy -= from.usage[id].Busy
		usage.Handled -= from.usage[id].Handled
		usage.Waited -= from.usage[id].Waited
		usage.Dropped -= from.usage[id].Dropped
		usage.Busy = min(usage.Busy, period) // the warm-up stops one nanosecond early
		list = append(list, load{usage, sim.NodeID(id), period})
	}
	return list
}

// bottleneck sums the loads of the busiest processor under each leader, since the bottleneck moves with the leader.
func (w *Watch) bottleneck() load {
	sum := load{node: sim.Nobody}
	from := w.before
	for _, to := range append(slices.Clip(w.changes), w.snapshot()) {
		l := busiest(w.loadsBetween(from, to))
		sum.Busy += l.Busy
		sum.Handled += l.Handled
		sum.Waited += l.Waited
		sum.period += l.period
		from = to
	}
	return sum
}

// busiest returns the first of the processors that worked longest.
func busiest(loads []load) load {
	most := loads[0]
	for _, l := range loads {
		if l.Busy > most.Busy {
			most = l
		}
	}
	return most
}

func (l load) utilization(name string) declare.Measure {
	return declare.Ratio(name, "of the time", l.Busy.Seconds(), l.period.Seconds()).As(measure.KindUtilization)
}

func (l load) waitingTime(name string) declare.Measure {
	return declare.Share(name, "ms", l.Waited/float64(time.Millisecond), float64(l.Handled)).As(measure.KindLatency)
}

// AddMetrics appends the metrics of the finished run to list. A protocol's own metric of the same name takes precedence.
func (w *Watch) AddMetrics(list []declare.Measure) []declare.Measure {
	for _, m := range w.metrics() {
		if !slices.ContainsFunc(list, func(own declare.Measure) bool { return own.Name == m.Name }) {
			list = append(list, m)
		}
	}
	return list
}

func (w *Watch) metrics() (list []declare.Measure) {
	loads := w.loads()
	bottleneck := w.bottleneck()
	seconds := bottleneck.period.Seconds()
	list = append(list,
		bottleneck.utilization(result.BottleneckName),
		bottleneck.waitingTime("bottleneck waiting time"),
		declare.Ratio("bottleneck throughput", "1/s", float64(bottleneck.Handled), seconds).As(measure.KindAmount),
	)
	if w.section.isBounded() {
		dropped := 0
		for _, l := range loads {
			dropped += int(l.Dropped)
		}
		list = append(list, declare.Count("queue overflows", "messages", dropped))
	}
	for _, l := range loads[:min(len(loads), maxNodes)] {
		list = append(list, l.utilization(l.node.String()+": utilization"), l.waitingTime(l.node.String()+": waiting time"))
	}
	return list
}

func (p *Processor) isBounded() bool {
	return p.Queue > 0 || slices.ContainsFunc(p.Exceptions, func(x ProcessorException) bool { return x.Queue > 0 })
}

// Table returns the load of each processor as a CSV file.
func (w *Watch) Table() result.File {
	text := []byte("node,utilization,waiting_time_ms,events,overflows\n")
	for _, l := range w.loads() {
		utilization := l.share()
		waited := l.Waited / float64(time.Millisecond) / float64(max(l.Handled, 1))
		text = fmt.Appendf(text, "%v,%.6g,%.6g,%d,%d\n", l.node, utilization, waited, l.Handled, l.Dropped)
	}
	return result.File{Name: "processors.csv", Data: text}
}
