package sim

import "strconv"

// Reseed switches all future random choices to another seed: the outcomes of messages and writes, and the random
// numbers of processes. Runs that differ only in a Reseed share their past and have different futures. Choices already
// made, such as messages in flight, timers and clocks, do not change. A Reseed emits no event, and the run still
// reports its original seed.
type Reseed struct{ Seed uint64 }

// Reseeder is a process that keeps its own random stream. On a [Reseed], it derives a new stream from r.
type Reseeder interface{ Reseed(r *Rand) }

// Apply replaces the streams.
func (a Reseed) Apply(c *Control) {
	w := c.w
	w.cfg.Seed = a.Seed // the streams of writes, jobs and lasting faults derive from it at each use
	w.net.packet.Seed = a.Seed
	w.net.randKey = NewRand(a.Seed, forNetwork).key
	for i := range w.nodes {
		w.nodes[i].rand = NewRand(a.Seed, forNode, uint64(i))
		for layer := range withInner(w.nodes[i].proc) {
			if p, ok := layer.(Reseeder); ok {
				p.Reseed(&w.nodes[i].rand)
			}
		}
	}
	for i := range w.faults.runs {
		w.faults.runs[i].rand = FaultRand(a.Seed, i)
	}
}

func (a Reseed) String() string { return "reseed " + strconv.FormatUint(a.Seed, 10) }
