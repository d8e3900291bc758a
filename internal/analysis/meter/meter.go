package meter

import (
	"slices"

	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Meter measures one run of an instance, using its Tally and Watch, and counts the clients' operations. No counts are
// lost in crashes.
//
//	w, err := sim.New(cfg)          // cfg.New makes the instance's processes
//	m := meter.New(in, w)           // before the world starts
//	w.RunUntil(warmUp - 1)
//	m.Begin()                       // only after a warm-up
//	w.Run()
//	for _, measure := range m.Measures() {
type Meter struct {
	instance declare.Instance
	view     sim.View
	watchers []declare.Watcher
	clients  clientTally
	before   kv.Counts // the clients' counts during the warm-up
	begun    bool      // a warm-up has ended
}

// clientTally hides a *declare.Tally[kv.Counts]. Otherwise the compiler would instantiate that type again in each of the
// many packages that can reach a Meter.
type clientTally interface {
	sim.Observer
	Sum() kv.Counts
}

// New returns a Meter that observes w.
func New(in declare.Instance, w *sim.World) *Meter {
	m := &Meter{instance: in, view: w.View(), clients: clientCounting().Tally(w.View())}
	if in.Tally != nil {
		m.watchers = append(m.watchers, in.Tally(w.View()))
	}
	if in.Watch != nil {
		m.watchers = append(m.watchers, in.Watch())
	}
	for _, o := range m.watchers {
		w.Observe(o)
	}
	w.Observe(m.clients)
	return m
}

// Begin ends the warm-up and starts the measured period.
func (m *Meter) Begin() {
	m.begun = true
	m.before = m.clients.Sum()
	for _, w := range m.watchers {
		if b, ok := w.(declare.Beginner); ok {
			b.Begin(m.view)
		}
	}
}

// Measures returns the metrics so far.
func (m *Meter) Measures() []declare.Measure {
	var list []declare.Measure
	if m.instance.Tally == nil && m.instance.Measures != nil {
		list = m.whole(m.instance.Measures(m.view))
	}
	for _, w := range m.watchers {
		own := w.Measures(m.view)
		if _, ok := w.(declare.Beginner); !ok {
			own = m.whole(own)
		}
		list = merged(list, own)
	}
	return list
}

// merged adds metrics to a list. One whose name is in the list replaces that entry.
func merged(list, more []declare.Measure) []declare.Measure {
	for _, m := range more {
		if i := slices.IndexFunc(list, func(old declare.Measure) bool { return old.Name == m.Name }); i >= 0 {
			list[i] = m
		} else {
			list = append(list, m)
		}
	}
	return list
}

// whole marks metrics as including the warm-up, if there was one.
func (m *Meter) whole(list []declare.Measure) []declare.Measure {
	for i := range list {
		list[i].WholeRun = list[i].WholeRun || m.begun
	}
	return list
}

// Clients returns the total counts of all clients, across restarts.
func (m *Meter) Clients() kv.Counts { return m.clients.Sum().Sub(m.before) }

// clientCounting sums the clients' counts. Operations that were in flight when their client crashed count as unknown.
func clientCounting() declare.Counting[kv.Counts] {
	return declare.Counting[kv.Counts]{Add: func(sum *kv.Counts, l declare.Life) {
		if c, ok := l.Process.(*kv.Client); ok {
			n := c.Counts
			if l.Over() {
				n.Unknown = n.Asked - n.OK - n.Failed
			}
			*sum = sum.Add(n)
		}
	}}
}
