package detector

import (
	"math"
	"time"

	"lightcone/sim"
)

// Expected is the monitor of NFDE (Chen, Toueg and Aguilera 2002, figure 9 and section 6.3). Heartbeat i is valid until
// alpha after the expected arrival EA of heartbeat i+1. The sender's clock is unknown, so EA is estimated from the last
// n arrival times A and sequence numbers s:
//
//	EA(i+1) = (i+1)*eta + mean of (A - s*eta)
//
// Every arrival counts toward the mean, even that of a reordered heartbeat.
type Expected struct {
	newest
	eta, alpha time.Duration
	window     []arrival // ring buffer of the latest arrivals
	next       int       // next index to overwrite
	base       sim.Local // A - s*eta of the first heartbeat; all late values are relative to it
	sum        sim.Local // sum of the late values
	deadline   sim.Local
}

// arrival records a heartbeat's sequence number s and its lateness: its arrival time minus s heartbeat intervals,
// relative to a fixed base.
type arrival struct {
	seq  int64
	late sim.Local
}

// NewExpected returns a monitor over a window of n heartbeats. Initially it trusts the node as if a heartbeat were
// expected now.
func NewExpected(start sim.Local, eta, alpha time.Duration, n int) *Expected {
	return &Expected{eta: eta, alpha: alpha, window: make([]arrival, 0, n), deadline: later(later(start, eta), alpha)}
}

// Heartbeat records the arrival and, if the heartbeat is the newest, extends the deadline.
func (m *Expected) Heartbeat(h Heartbeat, at sim.Local) {
	newer, first := m.take(h)
	if h.Incarnation != m.last.Incarnation {
		return
	}
	offset := at - sim.Local(h.Seq*int64(m.eta))
	if first {
		m.window, m.next, m.sum, m.base = m.window[:0], 0, 0, offset
	}
	m.count(arrival{h.Seq, offset - m.base})
	if newer {
		m.deadline = later(m.Arrival(h.Seq+1), m.alpha)
	}
}

// count puts an arrival in the window.
func (m *Expected) count(a arrival) {
	if len(m.window) < cap(m.window) {
		m.window = append(m.window, a)
	} else {
		m.sum -= m.window[m.next].late
		m.window[m.next] = a
		m.next = (m.next + 1) % len(m.window)
	}
	m.sum += a.late
}

// Arrival returns when heartbeat i is expected. At least one heartbeat must have arrived.
func (m *Expected) Arrival(i int64) sim.Local {
	mean := floorDiv(int64(m.sum), int64(max(1, len(m.window))))
	return m.base + sim.Local(mean) + sim.Local(i*int64(m.eta))
}

// Estimate returns the link's loss rate, from the sequence numbers missing in the window, and the variance of its
// delays in seconds squared (sections 5.2 and 6.2). These are the inputs of Requirements.NFDU, so a detector can be
// reconfigured when the link changes. The mean delay cannot be determined from one clock's readings. Both results are
// NaN with fewer than two arrivals.
func (m *Expected) Estimate() (loss, variance float64) {
	n := len(m.window)
	if n < 2 {
		return math.NaN(), math.NaN()
	}
	first, last := m.window[0].seq, m.window[0].seq
	mean, squares := float64(m.sum)/float64(n), 0.0
	for _, a := range m.window {
		first, last = min(first, a.seq), max(last, a.seq)
		e := (float64(a.late) - mean) / 1e9
		squares += float64(e * e)
	}
	return max(0, 1-float64(n)/float64(last-first+1)), squares / float64(n-1)
}

// Deadline returns alpha after the expected arrival of the next heartbeat.
func (m *Expected) Deadline() sim.Local { return m.deadline }

// Clone returns an independent copy.
func (m *Expected) Clone() Monitor {
	c := *m
	c.window = append(make([]arrival, 0, cap(m.window)), m.window...)
	return &c
}
