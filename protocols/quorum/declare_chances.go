package quorum

import (
	"time"

	"lightcone/sim"
)

// chances holds the probabilities that the operations on a key would succeed at a server, if nothing changed. They are
// 0 or 1, unless the outcome depends on a random quorum or on the client.
type chances struct{ get, put, delete float64 }

// chanceOf returns 1 for true, and 0 for false.
func chanceOf(isCertain bool) float64 {
	if isCertain {
		return 1
	}
	return 0
}

// canReadAndWrite reports whether every get and every put would succeed.
func (c chances) canReadAndWrite() bool { return c.get == 1 && c.put == 1 }

// responds reports whether a coordinator's request would reach a server, and a response that needs no disk would return.
func responds(v sim.View, coordinator, server sim.NodeID) bool {
	return v.Reaches(coordinator, server) && !v.HeldByDisk(coordinator, server) && !v.HeldByDisk(server, coordinator)
}

// reveals reports whether a running server would respond to a read of a page. It waits until the page is durable, which
// a changed page on a full disk never becomes.
func reveals(v sim.View, server sim.NodeID, page int) bool {
	if !v.DiskFull(server) {
		return true
	}
	p, ok := v.Process(server).(interface{ core() *replica })
	return !ok || p.core().isDurable(page)
}

// distinctLeaves returns how many leaves of each range must be examined. Only a full disk makes them differ.
func (r ring) distinctLeaves(v sim.View) int {
	for id := range sim.NodeID(r.servers) {
		if v.DiskFull(id) {
			return r.leaves
		}
	}
	return 1
}

// outlook is what a Dynamo server would meet if it coordinated an operation now. The argument isStore of its methods is
// queryPhase or storePhase.
type outlook struct {
	v           sim.View
	cfg         *Config // with its defaults
	ring        ring
	at          place
	coordinator sim.NodeID
}

// chances says whether the operations would succeed. Serving, ServesAt and Covers all follow from it.
func (o *outlook) chances() chances {
	handOffs := o.cfg.handOffsInTime()
	var c chances
	// A delete reads and then writes, within one timeout. Its write gets the hand-offs that its read has left.
	for used := 0; used <= min(handOffs, o.ring.servers-o.ring.replicas) && c.get < 1; used++ {
		read := o.chanceOfQuorum(queryPhase, used)
		write := o.chanceOfQuorum(storePhase, handOffs-used)
		if used == 0 {
			c.put = write
		}
		c.delete += float64((read - c.get) * write)
		c.get = read
	}
	// No hybrid stamp or dot leaves its coordinator before it is durable.
	if o.cfg.Versions != Wall && o.v.DiskFull(o.coordinator) {
		return chances{get: c.get}
	}
	return c
}

// handOffsInTime returns how often a coordinator can turn to further stand-ins before it gives up.
func (c *Config) handOffsInTime() int {
	if !c.Sloppy || c.HandOff <= 0 {
		return 0
	}
	const most = 2 * maxReplicas // enough for both phases of a delete to try every server
	return int(min((c.Timeout-time.Nanosecond)/c.HandOff, most))
}

// chanceOfQuorum returns the probability that a phase gets its quorum within a number of hand-offs.
func (o *outlook) chanceOfQuorum(isStore bool, handOffs int) float64 {
	direct := o.respondingReplicas(isStore)
	silent := firstN(o.ring.replicas) &^ direct
	if t, ok := o.cfg.Quorums.(Threshold); ok && o.cfg.Narrow {
		if !isStore {
			return o.chanceOfRandomQuorum(isStore, t.R, silent, handOffs)
		}
		return o.chanceOfRandomQuorum(isStore, t.W, silent, handOffs)
	}
	got := direct | o.replaced(isStore, silent, handOffs)
	q := o.cfg.system(o.at.keyRange, o.coordinator)
	if !isStore {
		return chanceOf(q.Read(got))
	}
	return chanceOf(q.Write(got))
}

// chanceOfRandomQuorum returns the probability that a random quorum of a given size has only replicas that respond or
// get a stand-in.
func (o *outlook) chanceOfRandomQuorum(isStore bool, size int, silent Set, handOffs int) float64 {
	if silent == 0 {
		return 1
	}
	responding := o.ring.replicas - silent.Len()
	// count returns the number of good quorums whose silent replicas before position next are those in asked.
	var count func(asked Set, next int) float64
	count = func(asked Set, next int) float64 {
		if asked.Len() > size || o.replaced(isStore, asked, handOffs) != asked {
			return 0
		}
		quorums := binomial(responding, size-asked.Len())
		for i := next; i < o.ring.replicas; i++ {
			if silent.Has(i) {
				quorums += count(asked.With(i), i+1)
			}
		}
		return quorums
	}
	return count(0, 0) / binomial(o.ring.replicas, size)
}

// binomial returns the number of ways to choose k of n.
func binomial(n, k int) float64 {
	if k > n {
		return 0
	}
	ways := 1.0
	for i := range k {
		ways = float64(ways*float64(n-i)) / float64(i+1)
	}
	return ways
}

// respondingReplicas returns the positions of the replicas that would respond themselves in a phase.
func (o *outlook) respondingReplicas(isStore bool) (got Set) {
	for i := range o.ring.replicas {
		if o.answers(isStore, o.ring.server(o.at.keyRange, i), o.ring.page(o.at)) {
			got = got.With(i)
		}
	}
	return got
}

// replaced returns the silent replicas for which a stand-in would respond within a number of hand-offs. As in
// onHandOffTimeout, each hand-off tries the next server of the preference list for each replica that is still silent.
func (o *outlook) replaced(isStore bool, silent Set, handOffs int) (got Set) {
	next := o.ring.replicas
	for ; handOffs > 0 && got != silent && next < o.ring.servers; handOffs-- {
		for i := 0; i < o.ring.replicas && next < o.ring.servers; i++ {
			if !silent.Has(i) || got.Has(i) {
				continue
			}
			hints := o.ring.hintPage(o.ring.server(o.at.keyRange, i))
			if o.answers(isStore, o.ring.server(o.at.keyRange, next), hints) {
				got = got.With(i)
			}
			next++
		}
	}
	return got
}

// answers reports whether a server would respond to a read or a write of one of its pages.
func (o *outlook) answers(isStore bool, server sim.NodeID, page int) bool {
	if !responds(o.v, o.coordinator, server) {
		return false
	}
	if !isStore {
		return reveals(o.v, server, page)
	}
	return !o.v.DiskFull(server)
}

// chances says whether the operations on the keys of a page would succeed at a server. Serving, ServesAt and Covers all
// follow from it. isWritten says whether the keys have values. The configuration must have its defaults.
func (c *ABDConfig) chances(v sim.View, id sim.NodeID, page int, isWritten bool) chances {
	readable, writable := c.usableBy(v, id, page)
	// A server that reveals a page also accepts a write-back of what it has. If it lacks the version, the write-back
	// changes the page, and the server stops counting.
	canWriteBack := c.Quorums.Write(readable)
	canGet := c.Quorums.Read(readable) && (canWriteBack || !c.WriteBack || !isWritten)
	result := chances{get: chanceOf(canGet)}
	switch {
	case c.SingleWriter: // the writer knows the last timestamp, so it needs no read quorum
		result.put = chanceOf(id == singleWriter && v.CanWrite(id) && c.Quorums.Write(writable))
	case c.Home:
		result.put = c.shareOfUsableHomes(v, id, page)
	default:
		result.put = chanceOf(c.canCoordinatePut(v, id, page))
	}
	return result
}

// canCoordinatePut reports whether a server could query a timestamp, make the next one durable, and store a value.
func (c *ABDConfig) canCoordinatePut(v sim.View, id sim.NodeID, page int) bool {
	readable, writable := c.usableBy(v, id, page)
	return v.CanWrite(id) && c.Quorums.Read(readable) && c.Quorums.Write(writable)
}

// shareOfUsableHomes returns the share of the clients whose puts would succeed at their homes, to which a server
// redirects them. As elsewhere, a client that is cut off from that server is no outage of the store.
func (c *ABDConfig) shareOfUsableHomes(v sim.View, id sim.NodeID, page int) float64 {
	servers := sim.NodeID(c.Servers)
	var usable Set
	for home := range servers {
		if c.canCoordinatePut(v, home, page) {
			usable = usable.With(int(home))
		}
	}
	clients, served := 0, 0
	for client := servers; int(client) < v.Nodes(); client++ {
		if !v.Linked(client, id) {
			continue
		}
		clients++
		if home := client % servers; usable.Has(int(home)) && v.Linked(client, home) {
			served++
		}
	}
	if clients == 0 { // any server may be a home
		return float64(usable.Len()) / float64(c.Servers)
	}
	return float64(served) / float64(clients)
}

// usableBy returns the servers from which a server can read a page, and those to which it can write.
func (c *ABDConfig) usableBy(v sim.View, id sim.NodeID, page int) (readable, writable Set) {
	for other := range sim.NodeID(c.Servers) {
		if !responds(v, id, other) {
			continue
		}
		if reveals(v, other, page) {
			readable = readable.With(int(other))
		}
		if !v.DiskFull(other) {
			writable = writable.With(int(other))
		}
	}
	return readable, writable
}
