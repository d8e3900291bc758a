package monitor

import (
	"fmt"
	"slices"
	"time"

	"lightcone/models/network"
	"lightcone/sim"
)

// ThreeAreEnough is the property that the servers make progress during an [Outage].
const ThreeAreEnough = "three servers are enough"

// Outage is the last fault of a run: two servers fail, and do not return. Without it, a cluster that needs four servers
// would pass, since all other faults end.
//
// With an odd seed, the leader and one follower fail. With an even seed, a fixed pair fails, and the other three lose
// their leader too. Any 20 consecutive seeds have all ten pairs, so no server can be indispensable.
type Outage struct {
	From  sim.Time // the outage starts within OutageWindow after this time
	Crash bool     // the two servers crash; otherwise they are cut off from the other servers
	// LogsDiffer makes every other odd seed first replace the leader, so that the three servers have conflicting logs. The
	// monitor must then be a LogMonitor.
	LogsDiffer bool
}

const (
	// OutageWindow varies the start of an outage, so that servers must detect it and cannot follow a timetable.
	OutageWindow = 500 * time.Millisecond
	// Blackout is how long all servers are out of contact when a fixed pair fails. It exceeds an election timeout, so
	// that every follower stands in vain, and must stand again.
	Blackout = 700 * time.Millisecond
)

// OutageMonitor is the monitor of a stage with an Outage.
type OutageMonitor interface {
	// Leader returns the leader of the latest term that had one.
	Leader() sim.NodeID
	// Lose is called just before two servers fail.
	Lose(now sim.Time, servers []sim.NodeID)
}

// LogMonitor is the monitor of a stage with Outage.LogsDiffer.
type LogMonitor interface {
	OutageMonitor
	// LeaderHasCommitted reports whether an entry of the leader's own term is committed.
	LeaderHasCommitted() bool
}

// Survivors returns the servers that are not lost.
func Survivors(lost []sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(network.Nodes(Servers), func(id sim.NodeID) bool { return slices.Contains(lost, id) })
}

var pairs = [][2]sim.NodeID{{0, 1}, {0, 2}, {0, 3}, {0, 4}, {1, 2}, {1, 3}, {1, 4}, {2, 3}, {2, 4}, {3, 4}}

// schedule returns the outage of one seed. It is a single action, so that minimizing keeps all of it or none.
func (o Outage) schedule(seed uint64, r *sim.Rand) sim.Schedule {
	start := o.From.Add(r.Duration(0, OutageWindow))
	turn := seed / 2
	if o.LogsDiffer && seed%4 == 3 {
		return sim.Schedule{{Time: start, Action: loseSuccessor{Crash: o.Crash}}}
	}
	if seed%2 == 1 {
		offset := 1 + sim.NodeID(turn%(Servers-1))
		return sim.Schedule{{Time: start, Action: loseLeader{Offset: offset, Crash: o.Crash}}}
	}
	pair := pairs[turn%uint64(len(pairs))]
	return sim.Schedule{{Time: start, Action: losePair{Pair: pair, Crash: o.Crash}}}
}

// singleCopies is a network that stops duplicating messages at some time. During an outage, a duplicate could stand in
// for the message of a fourth server.
type singleCopies struct {
	inner sim.Network // must keep no state
	from  sim.Time
}

func (n singleCopies) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	all := n.inner.Route(dst, p, r)
	if p.Now < n.from {
		return all
	}
	return all[:min(len(all), len(dst)+1)]
}

// loseLeader is the action that fails the leader and one follower.
type loseLeader struct {
	Offset sim.NodeID // from the leader's ID to the follower's, around the ring
	Crash  bool
}

func (a loseLeader) String() string {
	if a.Crash {
		return "crash the leader and one follower"
	}
	return "cut off the leader and one follower"
}

func (a loseLeader) Apply(c *sim.Control) {
	leader := Of(c.View).(OutageMonitor).Leader()
	follower := (leader + a.Offset) % Servers
	lose(c, []sim.NodeID{min(leader, follower), max(leader, follower)}, a.Crash)
}

// loseSuccessor is the action that cuts off the leader, and fails the next one and a follower right after their first commit.
// The old leader has meanwhile accepted requests, so it often has the longest log, while another survivor has the latest term.
type loseSuccessor struct{ Crash bool }

func (a loseSuccessor) String() string {
	if a.Crash {
		return "replace the leader, and crash the new leader and one follower"
	}
	return "replace the leader, and cut off the new leader and one follower"
}

const oldLeaderCut = "old-leader"

func (a loseSuccessor) Apply(c *sim.Control) {
	old := Of(c.View).(OutageMonitor).Leader()
	c.Cut(sim.Cut{Name: oldLeaderCut, From: []sim.NodeID{old}, To: Survivors([]sim.NodeID{old})})
	awaitSuccessor{a, old, c.Now().Add(Blackout)}.Apply(c)
}

// awaitSuccessor is the second half of a loseSuccessor. It waits no longer than the stage's deadline allows for.
type awaitSuccessor struct {
	loseSuccessor
	old   sim.NodeID
	until sim.Time
}

func (a awaitSuccessor) Apply(c *sim.Control) {
	const poll = 2 * time.Millisecond
	m := Of(c.View).(LogMonitor)
	leader := m.Leader()
	isReplaced := leader != a.old && m.LeaderHasCommitted()
	if !isReplaced && c.Now() < a.until {
		c.Later(c.Now().Add(poll), a)
		return
	}
	follower := Survivors([]sim.NodeID{a.old, leader})[0]
	c.Heal(oldLeaderCut)
	lose(c, []sim.NodeID{min(leader, follower), max(leader, follower)}, a.Crash)
}

// losePair is the action that fails two given servers, and forces an election among the others.
type losePair struct {
	Pair  [2]sim.NodeID
	Crash bool
}

func (a losePair) String() string {
	if a.Crash {
		return fmt.Sprintf("crash all servers, and restart all but %v and %v after %v", a.Pair[0], a.Pair[1], Blackout)
	}
	return fmt.Sprintf("cut off %v and %v, and lose all messages for %v", a.Pair[0], a.Pair[1], Blackout)
}

func (a losePair) Apply(c *sim.Control) {
	lose(c, a.Pair[:], a.Crash)
	end := c.Now().Add(Blackout)
	if !a.Crash {
		sim.Disturb{Name: "blackout", Loss: 1}.Apply(c)
		c.Later(end, sim.Heal{Name: "blackout"})
		return
	}
	for _, id := range Survivors(a.Pair[:]) {
		c.Crash(id)
		c.Later(end, sim.Recover{Node: id})
	}
}

// lose tells the monitor that some servers fail, and then crashes them or cuts them off.
func lose(c *sim.Control, servers []sim.NodeID, crash bool) {
	Of(c.View).(OutageMonitor).Lose(c.Now(), servers)
	if !crash {
		c.Cut(sim.Cut{Name: "outage", From: servers, To: Survivors(servers)})
		return
	}
	for _, id := range servers {
		c.Crash(id)
	}
}
