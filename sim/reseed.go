package sim

import "strconv"

// Reseed has another seed draw all that is drawn from now on: the fates of messages and writes, and the random numbers of
// processes. Runs that differ only in a Reseed have one past and different futures. What is drawn stays: messages on their way,
// timers, clocks. A Reseed leaves no record, and the run keeps the name of its first seed.
type Reseed struct{ Seed uint64 }

// Reseeder is a process that keeps a stream of random numbers of its own. At a Reseed it takes a new stream from r.
type Reseeder interface{ Reseed(r *Rand) }

// Apply replaces the streams.
func (a Reseed) Apply(c *Control) {
	w := c.w
	w.cfg.Seed, w.packet.Seed = a.Seed, a.Seed
	w.netKey = NewRand(a.Seed, forNetwork).key
	for i := range w.nodes {
		w.nodes[i].rand = NewRand(a.Seed, forNode, uint64(i))
		if p, ok := c.Process(NodeID(i)).(Reseeder); ok {
			p.Reseed(&w.nodes[i].rand)
		}
	}
	for i := range w.faults {
		w.faults[i].rand = FaultRand(a.Seed, i)
	}
}

func (a Reseed) String() string { return "reseed " + strconv.FormatUint(a.Seed, 10) }
