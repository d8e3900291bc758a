package recovery

import (
	"slices"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// A grayFailure slows servers down, and stops none of them.
type grayFailure struct {
	kind   grayKind
	target target
	step   time.Duration // the time that a slowed disk write, handler or link takes
}

// A grayKind is the kind of fault in a scenario.
type grayKind string

const (
	slowDisk      grayKind = "disk-slow"
	fullDisk      grayKind = "disk-full"
	slowProcessor grayKind = "slow"
	slowLink      grayKind = "disturb"
)

func grayKinds() []grayKind { return []grayKind{slowDisk, fullDisk, slowProcessor, slowLink} }

// A target says which servers a gray failure hits.
type target string

const (
	onLeader   target = "leader"
	onFollower target = "follower"
	onAll      target = "all"
)

func targets() []target { return []target{onLeader, onFollower, onAll} }

// The steps of gray failures.
const (
	mildStep     = 30 * time.Millisecond  // below every failure timeout
	marginalStep = 400 * time.Millisecond // near the failure timeouts, and below the clients' deadline
	severeStep   = 3 * time.Second        // above the clients' deadline
)

// diskWrite is the time of a healthy disk, which a fault multiplies.
const diskWrite = 2 * time.Millisecond

func drawGray(r *sim.Rand) grayFailure {
	return grayFailure{
		kind:   pick(r, grayKinds()...),
		target: pick(r, targets()...),
		step:   pick(r, mildStep, marginalStep, severeStep),
	}
}

// hardware returns the keys that a scenario needs for the fault to have an effect.
func (g grayFailure) hardware(sync string) keys {
	hardware := keys{"disk": keys{"latency": diskWrite.String(), "sync": sync}}
	if g.kind == slowProcessor {
		// Without a processor, the queue would vanish when the fault ends.
		hardware["processor"] = keys{"receive": "20us"}
	}
	return hardware
}

// fault returns the failure as a fault of some nodes.
func (g grayFailure) fault(nodes []sim.NodeID, during period) keys {
	fault := keys{"kind": g.kind, "at": during.start.String(), "for": during.length().String()}
	numbers := make([]int, len(nodes))
	for i, id := range nodes {
		numbers[i] = int(id)
	}
	switch g.kind {
	case slowDisk:
		return merged(fault, keys{"nodes": numbers, "factor": int(g.step / diskWrite)})
	case slowProcessor:
		// The factor also slows the disk. With this much work, a handler and a write both take one step.
		return merged(fault, keys{"nodes": numbers, "factor": int(g.step / diskWrite), "work": diskWrite.String()})
	case slowLink:
		return merged(fault, keys{"from": numbers, "delay": g.step.String()})
	}
	return merged(fault, keys{"nodes": numbers})
}

// breaks reports whether the failure delays messages for longer than a protocol's declaration allows. usual is the
// longest delay without the failure.
func (g grayFailure) breaks(a declare.Assumptions, usual time.Duration) bool {
	if a.MaxDelay == 0 || g.kind == slowDisk || g.kind == fullDisk {
		return false
	}
	// Messages queue at a slow processor, so their delay has no bound.
	return g.kind == slowProcessor || usual+g.step > a.MaxDelay
}

// members is an observer that finds the store's leader and a follower at one time. Faults then name them by number,
// because a role can move to another server between two faults.
type members struct {
	at      sim.Time
	roles   map[sim.NodeID]string
	servers int
}

func newMembers(servers int, at time.Duration) *members {
	return &members{at: sim.Time(at), roles: map[sim.NodeID]string{}, servers: servers}
}

func (m *members) Wants(k sim.Kind) bool { return k == sim.BadgeSet }

func (m *members) Observe(e *sim.Event) {
	if e.Time < m.at {
		m.roles[e.Node] = e.Role
	}
}

// find returns the first server that a number or a role stands for, or nil.
func (m *members) find(node any) []sim.NodeID {
	for _, id := range nodeRange(0, m.servers) {
		if node == int(id) || node == m.roles[id] {
			return []sim.NodeID{id}
		}
	}
	return nil
}

// hit returns the servers of a target.
func (st store) hit(m *members, t target) []sim.NodeID {
	switch t {
	case onLeader:
		return m.find(st.leader)
	case onFollower:
		return m.find(st.follower)
	}
	return nodeRange(0, m.servers)
}

// another returns a server that the store can do without, and whose crash makes the store depend on a slow one. It
// prefers a follower, since a new leader would leave the old one's backlog unnoticed.
func (st store) another(s setting, m *members) (id sim.NodeID, ok bool) {
	candidates := st.inTurn(s)
	if s.gray.target != onAll {
		slow := st.hit(m, s.gray.target)
		candidates = slices.DeleteFunc(candidates, func(id sim.NodeID) bool { return slices.Contains(slow, id) })
	}
	if len(candidates) == 0 {
		return sim.Nobody, false
	}
	leader := st.hit(m, onLeader)
	isFollower := func(id sim.NodeID) bool { return !slices.Contains(leader, id) }
	if i := slices.IndexFunc(candidates, isFollower); i >= 0 {
		return candidates[i], true
	}
	return candidates[0], true
}
