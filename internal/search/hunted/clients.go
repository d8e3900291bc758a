package hunted

import "lightcone/sim"

// Client is what a hunt may ask of the client of a store.
type Client interface {
	// CanBurst reports whether the workload is random, and has both reads and writes. The order of any other may matter.
	CanBurst() bool
	// PlanBurst must be called before Init. It has no effect unless CanBurst is true.
	PlanBurst(Burst)
	// FirstSuccess returns when the client's first operation succeeded, or 0.
	FirstSuccess() sim.Time
	// WasAnswered reports whether a server has replied, or has had another server reply for it.
	WasAnswered(server sim.NodeID) bool
}

// ClientOf returns the client that a process is or wraps, or nil.
func ClientOf(p sim.Process) Client {
	switch p := p.(type) {
	case interface{ ForHunt() Client }:
		return p.ForHunt()
	case sim.Wrapper:
		return ClientOf(p.Inner())
	}
	return nil
}

// Clients returns the clients of a store that are up.
func Clients(v sim.View, servers int) (all []Client) {
	for id := servers; id < v.Nodes(); id++ {
		if c := ClientOf(v.Process(sim.NodeID(id))); c != nil {
			all = append(all, c)
		}
	}
	return all
}

// RandomWorkload marks a workload whose operations are independent of each other, so that a burst may replace some.
type RandomWorkload interface{ IsRandom() }

// Burst interrupts the usual workload. All clients write one key at the same moment, fall silent, and then read that key. The
// reads come first, since a write would hide the damage. The zero Burst changes nothing. Repros store it.
type Burst struct {
	Writes int      `json:"writes"`      // of each client
	At     sim.Time `json:"at,omitzero"` // when the writes begin
	Until  sim.Time `json:"until"`       // when the silence ends
}

// Apply makes the clients of a configuration take part in the burst.
func (b Burst) Apply(cfg *sim.Config) {
	newProcess := cfg.New
	if b.Writes == 0 || newProcess == nil {
		return
	}
	cfg.New = func(id sim.NodeID) sim.Process {
		p := newProcess(id)
		if c := ClientOf(p); c != nil {
			c.PlanBurst(b)
		}
		return p
	}
}
