package network

import (
	"math/bits"
	"time"

	"lightcone/sim"
)

// Bandwidth puts a rate-limited transmitter in front of Inner. The transmitter sends a link's messages one at a time at
// Rate, and queues the rest in a buffer of Buffer bytes. A message of s bytes takes 8 s / Rate seconds to transmit,
// rounded up to nanoseconds, and then travels through Inner.
//
// A message that does not fit in the buffer is dropped (drop-tail) with Cause Overflow. The buffer holds all unsent
// bytes, including those of the message being transmitted. Each message is transmitted once, even if Inner then loses
// or duplicates it. Inner sees the message at its original send time.
type Bandwidth struct {
	Inner  sim.Network // nil delivers instantly
	Rate   int64       // bits per second
	Buffer int64       // bytes; 0 means unlimited
	Uplink bool        // one transmitter per sender, shared by its links, instead of one per link

	links links[sim.Time] // when each transmitter will be idle
}

const nanobits = 8 * 1_000_000_000 // nanoseconds to send a byte at one bit per second

// everyone replaces the receiver's ID when all of a sender's messages share one uplink queue.
const everyone = sim.Nobody

// Route queues p and passes it to Inner.
func (n *Bandwidth) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	to := p.To
	if n.Uplink {
		to = everyone
	}
	busy, _ := n.links.at(p.From, to)
	wait := max(0, busy.Sub(p.Now))
	size := uint64(max(0, p.Size()))
	if n.Buffer > 0 && n.bytes(wait)+size > uint64(n.Buffer) {
		return append(dst, sim.Copy{Cause: sim.Overflow})
	}
	leaves := later(wait, n.transmission(size))
	*busy = p.Now.Add(leaves)
	first := len(dst)
	dst = route(n.Inner, dst, p, r)
	for i := first; i < len(dst); i++ {
		dst[i].Delay = later(dst[i].Delay, leaves)
	}
	return dst
}

// transmission returns the time needed to send size bytes, rounded up.
func (n *Bandwidth) transmission(size uint64) time.Duration {
	hi, lo := bits.Mul64(size, nanobits)
	if hi >= uint64(n.Rate) {
		return century
	}
	q, rem := bits.Div64(hi, lo, uint64(n.Rate))
	if rem > 0 {
		q++
	}
	return time.Duration(min(q, uint64(century)))
}

// bytes returns the number of bytes sent in d, rounded down.
func (n *Bandwidth) bytes(d time.Duration) uint64 {
	hi, lo := bits.Mul64(uint64(d), uint64(n.Rate))
	if hi >= nanobits {
		return 1 << 62
	}
	q, _ := bits.Div64(hi, lo, nanobits)
	return min(q, 1<<62)
}

// CloneNetwork clones the state of the transmitters, and Inner.
func (n *Bandwidth) CloneNetwork() sim.Network {
	c := *n
	c.Inner, c.links = clone(n.Inner), n.links.clone()
	return &c
}

// Validate checks that Rate is positive and Buffer is not negative.
func (n *Bandwidth) Validate() error {
	p := problems{model: "Bandwidth"}
	if n.Rate < 1 {
		p.add("Rate", n.Rate, "at least 1 bit per second")
	}
	if n.Buffer < 0 {
		p.add("Buffer", n.Buffer, "a size in bytes, or 0 for no limit")
	}
	return p.join(n.Inner)
}
