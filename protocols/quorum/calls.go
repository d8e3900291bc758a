package quorum

import (
	"cmp"
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// usesSession reports whether a request opens a client session or belongs to one. Neither store supports sessions.
func usesSession(m kv.Request) bool { return m.Register || m.Token != (kv.Token{}) }

// coordinated is a request that a server coordinates.
type coordinated[C any] interface {
	comparable
	number() uint64
	key() string  // the key
	writes() bool // a write has begun, and its client is still waiting
	clone() C
}

// calls holds a coordinator's requests in flight, by number. Numbers are not reused after a restart, so a late response
// to an earlier call cannot count for a later one.
type calls[C coordinated[C]] struct {
	open []C // ascending
	last uint64
}

// start begins the numbering for an incarnation, which goes into the high 32 bits. If numbers started over, a late
// response to a call from before the crash would count for a new call (the planted bug CallsReused).
func (c *calls[C]) start(env *sim.Env, bug Bug) {
	if bug != CallsReused {
		c.last = uint64(env.Incarnation()) << 32
	}
}

// next returns a new call number.
func (c *calls[C]) next() uint64 { c.last++; return c.last }

func (c *calls[C]) add(x C) { c.open = append(c.open, x) }

// index returns the position in open of the call with the given number, and whether it is there.
func (c *calls[C]) index(number uint64) (int, bool) {
	if len(c.open) == 0 { // nearly always, there is at most one call
		return 0, false
	}
	if c.open[0].number() == number {
		return 0, true
	}
	return slices.BinarySearchFunc(c.open, number, func(x C, n uint64) int { return cmp.Compare(x.number(), n) })
}

// find returns the call with the given number, or the zero C if it has ended.
func (c *calls[C]) find(number uint64) (x C) {
	if i, ok := c.index(number); ok {
		x = c.open[i]
	}
	return x
}

// remove forgets a call that has ended.
func (c *calls[C]) remove(x C) {
	if i, ok := c.index(x.number()); ok {
		c.open = slices.Delete(c.open, i, i+1)
	}
}

// writers returns the number of calls that are writing a key.
func (c *calls[C]) writers(key string) int {
	n := 0
	for _, x := range c.open {
		if x.key() == key && x.writes() {
			n++
		}
	}
	return n
}

// clone returns an independent copy.
func (c calls[C]) clone() calls[C] {
	c.open = slices.Clone(c.open)
	for i := range c.open {
		c.open[i] = c.open[i].clone()
	}
	return c
}
