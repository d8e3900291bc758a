package detector

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/setup/periodic"
	"lightcone/internal/stats/fnv1a"
	"lightcone/sim"
)

// Algorithm names a failure detector.
type Algorithm string

// The algorithms.
const (
	// Timeout suspects a node when its last heartbeat is older than Config.Timeout.
	Timeout Algorithm = "timeout"
	// Growing is Timeout with a timeout that grows by Config.Step with each mistake: eventually perfect under partial
	// synchrony (Chandra and Toueg 1996, figure 10).
	Growing Algorithm = "growing"
	// Ping queries a node instead of waiting for heartbeats, and suspects it if no reply arrives within Config.Timeout.
	// The query and the reply are timed by the same clock.
	Ping Algorithm = "ping"
	// NFDS is the detector of Chen, Toueg and Aguilera for synchronized clocks (2002, section 3). Heartbeat i is sent
	// at i*Interval, and from i*Interval + Config.Delta on, no older heartbeat counts.
	NFDS Algorithm = "nfd-s"
	// NFDE is their detector for unsynchronized clocks (section 6.3). Heartbeat i counts until Config.Alpha after the
	// expected arrival of heartbeat i+1, which is estimated from the last Config.Window heartbeats.
	NFDE Algorithm = "nfd-e"
	// Phi fits a normal distribution to the last Config.Window intervals between heartbeats. It suspects a node when
	// the probability of a silence at least this long is below 10^-Config.Threshold (Hayashibara et al. 2004).
	Phi Algorithm = "phi"
	// PhiExponential is Phi with an exponential distribution of the same mean, as in Cassandra.
	PhiExponential Algorithm = "phi-exponential"
)

// Algorithms returns all algorithms, the simplest first.
func Algorithms() []Algorithm {
	return []Algorithm{Timeout, Growing, Ping, NFDS, NFDE, Phi, PhiExponential}
}

// Pairs says which nodes monitor which.
type Pairs string

// The ways to pair nodes.
const (
	All  Pairs = "all"  // every node monitors every other
	Ring Pairs = "ring" // node i monitors node i+1, the last one node 0
	Star Pairs = "star" // only node 0 monitors, and it monitors all others
)

// defaultWindow is the default number of heartbeats that NFDE and Phi remember.
const defaultWindow = 100

// Config configures a failure detector. It must be the same on all nodes.
type Config struct {
	Algorithm Algorithm // default Timeout
	Pairs     Pairs     // default All

	Interval time.Duration // eta: time between heartbeats or queries, on the sender's clock
	Timeout  time.Duration // for Timeout and Ping; the initial timeout for Growing
	Step     time.Duration // for Growing: how much each mistake adds to the timeout
	Delta    time.Duration // for NFDS: time from the sending of a heartbeat to its freshness point
	Alpha    time.Duration // for NFDE: time from the expected arrival of a heartbeat to its freshness point; may be negative
	Window   int           // for NFDE, Phi and PhiExponential: number of heartbeats remembered; default 100
	// Threshold is the suspicion level at which Phi and PhiExponential suspect a node. If the distribution fits, 1
	// means one mistake in 10 intervals, and 8 means one in 100,000,000.
	Threshold float64
	MinSD     time.Duration // for Phi: lower bound on the standard deviation; without it, very regular heartbeats make Phi oversensitive

	phase        periodic.Phase // of the heartbeats or queries; only Params sets it
	commonOrigin sim.Local      // for NFDS: the wall-clock time of heartbeat 0 on every node
}

// withCommonPhase returns the configuration of NFDS for one run. Its monitors know when each heartbeat is sent, so all nodes
// must have the same phase.
func (c Config) withCommonPhase(seed uint64) Config {
	r := sim.NewRand(seed, fnv1a.Sum("phase of nfd-s"))
	c.commonOrigin = -sim.Local(c.phase.Elapsed(c.Interval, &r))
	return c
}

// Validate reports every problem with the configuration. It ignores the parameters of other algorithms.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("detector: Config."+format, args...)) }
	positive := func(name string, d time.Duration) {
		if d <= 0 || d > longest {
			bad("%s is %v, want more than 0s and at most %v", name, d, longest)
		}
	}
	positive("Interval", c.Interval)
	switch c.Pairs {
	case "", All, Ring, Star:
	default:
		bad("Pairs is %q, want all, ring or star", c.Pairs)
	}
	switch c.algorithm() {
	case Timeout, Ping:
		positive("Timeout", c.Timeout)
	case Growing:
		positive("Timeout", c.Timeout)
		positive("Step", c.Step)
	case NFDS:
		positive("Delta", c.Delta)
	case NFDE:
		if c.Alpha < -longest || c.Alpha > longest {
			bad("Alpha is %v, want -%v to %v", c.Alpha, longest, longest)
		}
	case Phi, PhiExponential:
		if !(c.Threshold > 0 && c.Threshold <= maxLevel) {
			bad("Threshold is %v, want more than 0 and at most %v", c.Threshold, maxLevel)
		}
		if c.algorithm() == Phi && (c.MinSD < 0 || c.MinSD > longest) {
			bad("MinSD is %v, want 0s to %v", c.MinSD, longest)
		}
	default:
		bad("Algorithm is %q, want %s", c.Algorithm, list(Algorithms()))
	}
	if slices.Contains([]Algorithm{NFDE, Phi, PhiExponential}, c.Algorithm) && (c.Window < 0 || c.Window > maxWindow) {
		bad("Window is %d, want 1 to %d, or 0 for %d", c.Window, maxWindow, defaultWindow)
	}
	return errors.Join(errs...)
}

// Limits on the parameters that keep all arithmetic from overflowing.
const (
	longest   = 365 * 24 * time.Hour
	maxWindow = 100_000
	maxLevel  = 300
)

// list formats algorithm names for an error message.
func list(all []Algorithm) string {
	var b strings.Builder
	for i, a := range all {
		switch {
		case i == 0:
		case i == len(all)-1:
			b.WriteString(" or ")
		default:
			b.WriteString(", ")
		}
		b.WriteString(string(a))
	}
	return b.String()
}

func (c Config) algorithm() Algorithm {
	if c.Algorithm == "" {
		return Timeout
	}
	return c.Algorithm
}

func (c Config) window() int {
	if c.Window == 0 {
		return defaultWindow
	}
	return c.Window
}

// monitored returns the nodes that id monitors, in order.
func (c Config) monitored(id sim.NodeID, nodes int) (all []sim.NodeID) {
	for q := range sim.NodeID(nodes) {
		if c.monitors(id, q, nodes) {
			all = append(all, q)
		}
	}
	return all
}

// monitors reports whether p monitors q.
func (c Config) monitors(p, q sim.NodeID, nodes int) bool {
	switch {
	case p == q:
		return false
	case c.Pairs == Ring:
		return q == (p+1)%sim.NodeID(nodes)
	case c.Pairs == Star:
		return p == 0
	}
	return true
}

// NewMonitor returns a monitor for one node. start is the monitoring node's clock reading, and also when its queries
// begin, if it sends any.
func (c Config) NewMonitor(start sim.Local) Monitor { return c.newMonitor(start, start) }

// newMonitor is like NewMonitor, for a node whose query 0 was due at origin.
func (c Config) newMonitor(origin, start sim.Local) Monitor {
	switch c.algorithm() {
	case Growing:
		return NewTimeout(start, c.Timeout, c.Step)
	case Ping:
		return NewFreshness(origin, start, c.Interval, c.Timeout)
	case NFDS:
		return NewFreshness(c.commonOrigin, start, c.Interval, c.Delta)
	case NFDE:
		return NewExpected(start, c.Interval, c.Alpha, c.window())
	case Phi:
		return NewNormal(start, c.Interval, c.window(), c.Threshold, c.MinSD)
	case PhiExponential:
		return NewExponential(start, c.Interval, c.window(), c.Threshold)
	}
	return NewTimeout(start, c.Timeout, 0)
}
