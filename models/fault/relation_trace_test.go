package fault_test

import (
	"cmp"
	"fmt"
	"time"

	"lightcone/sim"
)

// roundingError is how far two times may differ and still agree. Drifts round to a nanosecond, and so does the gap that
// keeps a link in order under Config.Shuffle.
const roundingError = 200 * time.Nanosecond

// observation is an event of a probe, without the fields that a relation may change, such as the readings of clocks.
type observation struct {
	time  sim.Time
	from  sim.NodeID
	value any
}

// probeTrace has the observations of a run by node and kind. The order between those streams is left open, since
// simultaneous events have no promised order.
type probeTrace [probes][sim.Note + 1][]observation

// observeProbes runs a case, and passes each event of a probe to observe.
func observeProbes(seed uint64, pieces []piece, v variant, observe func(*sim.Event)) {
	cfg := configOf(seed, pieces, v)
	cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
		if e.Node >= 0 && e.Node < probes {
			observe(e)
		}
	})}
	digestOf(newWorld(cfg))
}

// newWorld panics on an error, which a relation reports as a violation.
func newWorld(cfg sim.Config) *sim.World {
	w, err := sim.New(cfg)
	if err != nil {
		panic(err)
	}
	return w
}

// digestOf runs a world to its end. It panics on an error, as newWorld does.
func digestOf(w *sim.World) uint64 {
	result := w.Run()
	if result.Err != nil {
		panic(result.Err)
	}
	return result.Digest
}

// traceOf runs a case. It divides all times by the variant's scale.
func traceOf(seed uint64, pieces []piece, v variant) *probeTrace {
	scale := cmp.Or(v.scale, 1)
	var trace probeTrace
	observeProbes(seed, pieces, v, func(e *sim.Event) {
		switch e.Kind {
		case sim.Init, sim.Deliver, sim.Timeout, sim.Send, sim.Durable, sim.WriteLost, sim.Note:
		default:
			return
		}
		o := observation{time: e.Time / sim.Time(scale), from: e.From, value: e.Value}
		switch value := e.Value.(type) {
		case alarm:
			o.value = value.after / scale
		case measured:
			o.value = measured{value.overdue / scale, value.wall / scale, value.elapsed / scale}
		}
		trace[e.Node][e.Kind] = append(trace[e.Node][e.Kind], o)
	})
	return &trace
}

// agreesWith reports whether two observations are equal but for rounding.
func (o observation) agreesWith(other observation) bool {
	isNear := func(a, b time.Duration) bool { return (a - b).Abs() <= roundingError }
	if o.from != other.from || o.time.Sub(other.time).Abs() > roundingError {
		return false
	}
	a, ok1 := o.value.(measured)
	b, ok2 := other.value.(measured)
	if ok1 && ok2 {
		return isNear(a.overdue, b.overdue) && isNear(a.wall, b.wall) && isNear(a.elapsed, b.elapsed)
	}
	return o.value == other.value
}

func (o observation) String() string {
	if o.time == sim.Never {
		return "nothing"
	}
	return fmt.Sprintf("%+v at %v", o.value, o.time)
}

// compareTraces returns the earliest difference between two traces, since the later ones follow from it.
func compareTraces(a, b *probeTrace) (err error) {
	at := func(stream []observation, i int) observation {
		if i >= len(stream) {
			return observation{time: sim.Never}
		}
		return stream[i]
	}
	earliest := sim.Never
	for node := range a {
		for kind := range a[node] {
			for i := range max(len(a[node][kind]), len(b[node][kind])) {
				x := at(a[node][kind], i)
				y := at(b[node][kind], i)
				if when := min(x.time, y.time); when < earliest && !x.agreesWith(y) {
					earliest = when
					err = fmt.Errorf("%v on n%d: one run has %v, and the other has %v", sim.Kind(kind), node, x, y)
				}
			}
		}
	}
	return err
}
