package measure

import (
	"time"

	"lightcone/sim"
)

// Steady tracks how long servers have been healthy and connected. It supports liveness properties of the form "the
// service recovers once enough servers have been up and connected for a while". It learns about faults as an observer,
// and reads the world when Look is called.
type Steady struct {
	Servers int // the servers are nodes 0 to Servers-1; faults on other nodes are ignored

	faults      Track      // tracks the active faults
	changed     bool       // there has been a fault since the last Look
	lastFault   sim.Time   // when a fault on a server or the network last started or ended
	lastFaultOn []sim.Time // each server's last fault event, including instantaneous ones such as a clock step

	// since says for each pair when it became connected, or sim.Never if it is not connected. It is nil until the first
	// fault, since it is large with many servers. Its rows are allocated one by one, so that a caller who watches the
	// heap can stop before memory runs out.
	since [][]sim.Time
}

// NewSteady returns a [Steady] for the given number of servers. Use a new one for each run.
func NewSteady(servers int) *Steady {
	s := &Steady{Servers: servers, lastFaultOn: make([]sim.Time, servers)}
	return s
}

// Wants selects the fault events.
func (s *Steady) Wants(k sim.Kind) bool { return s.faults.Wants(k) || k == sim.WallStepped }

// Observe records a fault.
func (s *Steady) Observe(e *sim.Event) {
	s.changed = true
	if e.Kind != sim.WallStepped {
		s.faults.Observe(e)
	}
	if e.Node >= 0 && int(e.Node) < s.Servers {
		s.lastFaultOn[e.Node] = e.Time
	}
	if int(e.Node) < s.Servers {
		s.lastFault = e.Time
	}
}

// Look updates connectivity after a step, and reports whether a fault has started or ended since the last call. If none
// has, it returns immediately.
func (s *Steady) Look(v sim.View) bool {
	if s.changed {
		s.look(v)
		return true
	}
	return false
}

func (s *Steady) look(v sim.View) {
	s.changed = false
	for len(s.since) < s.Servers {
		s.since = append(s.since, make([]sim.Time, s.Servers))
	}
	for a := range sim.NodeID(s.Servers) {
		for b := range sim.NodeID(s.Servers) {
			since := &s.since[a][b]
			switch {
			case !v.Reaches(a, b) || s.Troubled(a) || s.Troubled(b):
				*since = sim.Never
			case *since == sim.Never:
				*since = v.Now()
			default:
				*since = max(*since, s.lastFaultOn[a], s.lastFaultOn[b])
			}
		}
	}
}

// Troubled reports whether a lasting impairment affects the node, which need not be a server, or the whole network.
func (s *Steady) Troubled(id sim.NodeID) bool {
	for i := range s.faults.active {
		if f := &s.faults.active[i]; f.kind == sim.Custom && (f.Node == id || f.Node == sim.Nobody) {
			return true
		}
	}
	return false
}

// For reports whether two servers have been healthy and connected for at least the given duration. A healthy server is
// connected to itself.
func (s *Steady) For(a, b sim.NodeID, now sim.Time, long time.Duration) bool {
	var since sim.Time
	if s.since != nil {
		since = s.since[a][b]
	}
	return since != sim.Never && now.Sub(since) >= long
}

// Quiet reports whether no fault on a server or the network has started or ended for at least the given duration.
// Lasting faults may still be active.
func (s *Steady) Quiet(now sim.Time, long time.Duration) bool { return now.Sub(s.lastFault) >= long }
