package notes

import (
	"fmt"

	"lightcone/experiments/result"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Misdirected counts the requests that clients sent to a server that was down or not the leader.
type Misdirected struct {
	Servers int
	dead    int // requests to servers that were down
	Wrong   int // dead, plus requests that were redirected to the leader
	Chosen  int // all requests except those that followed a redirect
}

// Wants selects the events for dropped messages.
func (x *Misdirected) Wants(k sim.Kind) bool { return k == sim.Drop }

// Observe counts a client request that was sent to a server that is down.
func (x *Misdirected) Observe(e *sim.Event) {
	if e.Cause == sim.Dead && int(e.From) >= x.Servers && int(e.To) < x.Servers {
		x.dead++
	}
}

// Count adds the clients' own counters at the end of the run.
func (x *Misdirected) Count(v sim.View) {
	if c := kv.CountsOf(v); c.OK > 0 {
		x.Wrong, x.Chosen = c.Redirects+x.dead, c.Attempts-c.Redirects
	}
}

// Advice suggests clients.sticky if most requests first went to the wrong server.
func (x *Misdirected) Advice() string {
	if x.Servers < 2 || 2*x.Wrong <= x.Chosen {
		return ""
	}
	return fmt.Sprintf("%.0f %% of client attempts went to a server that was down or not the leader: with clients.sticky: true, each client stays with the server that last responded",
		100*min(1, result.Ratio(x.Wrong, x.Chosen)))
}
