package consensustest

import (
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/consensus"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Cluster is the simulated cluster that a case drives. A method that finds a problem, such as a missing leader, fails
// the case.
type Cluster struct {
	system  System
	world   *sim.World
	servers int
	tester  sim.NodeID
	cut     []bool // per server: whether it is disconnected from all others
	network *testNetwork
	meter   *meter
	history *kv.Recorder
	rand    sim.Rand
	leader  sim.NodeID // the server that last accepted a command
}

// Servers returns the number of servers.
func (c *Cluster) Servers() int { return c.servers }

// All returns all servers.
func (c *Cluster) All() []sim.NodeID { return c.After(0, c.servers) }

// After returns n servers in ring order, starting at first. For example, After(leader, 3) is the leader and the next
// two.
func (c *Cluster) After(first sim.NodeID, n int) []sim.NodeID {
	ids := make([]sim.NodeID, n)
	for i := range ids {
		ids[i] = (first + sim.NodeID(i)) % sim.NodeID(c.servers)
	}
	return ids
}

// Rand returns the case's own random number stream.
func (c *Cluster) Rand() *sim.Rand { return &c.rand }

// Pick returns a random server.
func (c *Cluster) Pick() sim.NodeID { return sim.NodeID(c.rand.IntN(c.servers)) }

// View returns a read-only view of the simulation.
func (c *Cluster) View() sim.View { return c.world.View() }

// Up reports whether a server is up.
func (c *Cluster) Up(id sim.NodeID) bool { return c.View().Up(id) }

// Reachable reports whether a server is up and not disconnected.
func (c *Cluster) Reachable(id sim.NodeID) bool { return c.Up(id) && !c.cut[id] }

// Server returns a running server for inspection.
func (c *Cluster) Server(id sim.NodeID) Server {
	s, ok := c.View().Process(id).(Server)
	c.Require(ok, "%v runs a %T, want a Server that is up", id, c.View().Process(id))
	return s
}

// Run advances virtual time by d.
func (c *Cluster) Run(d time.Duration) { c.check(c.world.RunUntil(c.world.Now().Add(d))) }

// Until advances time until holds returns true, and reports whether that happened within the limit.
func (c *Cluster) Until(within time.Duration, holds func() bool) bool {
	for end := c.world.Now().Add(within); !holds(); c.Run(time.Millisecond) {
		if c.world.Now() >= end {
			return false
		}
	}
	return true
}

// Do applies an action, such as a sim.Crash, now.
func (c *Cluster) Do(a sim.Action) { c.check(c.world.Act(a)) }

// Disconnect isolates each of the given servers from all others.
func (c *Cluster) Disconnect(ids ...sim.NodeID) {
	for _, id := range ids {
		if !c.cut[id] {
			c.cut[id] = true
			c.Do(sim.Cut{Name: id.String(), From: []sim.NodeID{id}, To: c.After(id+1, c.servers-1)})
		}
	}
}

// Connect undoes Disconnect. Two servers can communicate when neither is disconnected.
func (c *Cluster) Connect(ids ...sim.NodeID) {
	for _, id := range ids {
		if c.cut[id] {
			c.cut[id] = false
			c.Do(sim.Heal{Name: id.String()})
		}
	}
}

// Crash crashes the given servers.
func (c *Cluster) Crash(ids ...sim.NodeID) {
	for _, id := range ids {
		c.Do(sim.Crash{Node: id})
	}
}

// Restart restarts the given servers, first crashing those that are up.
func (c *Cluster) Restart(ids ...sim.NodeID) {
	c.Crash(ids...)
	for _, id := range ids {
		c.Do(sim.Recover{Node: id})
	}
}

// Unreliable makes the network between servers unreliable, or reliable again.
func (c *Cluster) Unreliable(yes bool) { c.network.unreliable = yes }

// LongReordering makes an unreliable network delay a third of its messages long enough for later ones to overtake them.
func (c *Cluster) LongReordering(yes bool) { c.network.longReordering = yes }

// Slow adds a delay to the messages from one server to another. It applies only while the network is reliable.
func (c *Cluster) Slow(from, to sim.NodeID, by time.Duration) { c.network.slow[link{from, to}] = by }

// Messages returns how many messages servers have sent each other so far.
func (c *Cluster) Messages() int { return c.meter.messages }

// Bytes returns the total size of those messages.
func (c *Cluster) Bytes() int { return c.meter.bytes }

// Leader waits until a reachable server is leader in the latest term known to its reachable voters, and returns it.
func (c *Cluster) Leader() sim.NodeID {
	leader := sim.Nobody
	c.Require(c.Until(c.patience(), func() bool { leader = c.leads(); return leader != sim.Nobody }),
		"no leader within %v, want one", c.patience())
	return leader
}

// patience returns how long a case waits for something that must eventually happen, which is many election timeouts.
// With long reordering, 40% of messages are lost or arrive too late, so most elections fail.
func (c *Cluster) patience() time.Duration {
	if c.network.unreliable && c.network.longReordering {
		return 200 * ElectionMax
	}
	return 40 * ElectionMax
}

// leads returns a reachable leader that has no reachable voter in a later term, or Nobody.
func (c *Cluster) leads() sim.NodeID {
	for _, id := range c.reachable() {
		if s := c.Server(id); s.Leader() && !c.behind(s) {
			return id
		}
	}
	return sim.Nobody
}

// behind reports whether one of the leader's reachable voters is in a later term. Removed servers are ignored.
func (c *Cluster) behind(leader Server) bool {
	config := leader.Configuration()
	for _, id := range slices.Concat(config.Voters, config.Outgoing) {
		if c.Reachable(id) && c.Server(id).Term() > leader.Term() {
			return true
		}
	}
	return false
}

// NoLeader requires that no reachable server is currently leader.
func (c *Cluster) NoLeader() {
	for _, id := range c.reachable() {
		c.Require(!c.Server(id).Leader(), "%v leads, want no leader", id)
	}
}

// Term requires that all reachable servers are in the same term, and returns it.
func (c *Cluster) Term() consensus.Term {
	var term consensus.Term
	for _, id := range c.reachable() {
		t := c.Server(id).Term()
		c.Require(term == 0 || t == term, "%v is in term %d and others in %d, want one term", id, t, term)
		term = t
	}
	return term
}

func (c *Cluster) reachable() (ids []sim.NodeID) {
	for _, id := range c.All() {
		if c.Reachable(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Command is one attempt to execute a command.
type Command struct {
	Index consensus.Index // the log index that the server assigned
	id    uint64
}

// Value returns the value that the command writes. The key is the command's name.
func (cmd Command) Value() string { return fmt.Sprint(cmd.id) }

// Start submits a command to a server and reports whether the server accepted it. It does not wait for the outcome.
func (c *Cluster) Start(id sim.NodeID, command string) (Command, bool) {
	op := kv.Op{Kind: kv.Put, Key: command, Value: fmt.Sprint(c.asker().asked + 1)}
	n := c.ask(id, op)
	_, refused := c.asker().replies[n]
	return Command{c.Server(id).Last(), n}, !refused
}

// Read asks a server for the value of a key and returns the reply, if one arrives in time.
func (c *Cluster) Read(id sim.NodeID, key string, within time.Duration) (kv.Reply, bool) {
	n := c.ask(id, kv.Op{Kind: kv.Get, Key: key})
	ok := c.Until(within, func() bool { _, came := c.asker().replies[n]; return came })
	return c.asker().replies[n], ok
}

// ask sends a request and returns its ID.
func (c *Cluster) ask(id sim.NodeID, op kv.Op) uint64 {
	c.Tell(id, kv.Request{Op: op})
	return c.asker().asked
}

// Tell delivers a message from the tester to a server and lets the server handle it. A kv.Request is assigned an ID.
func (c *Cluster) Tell(id sim.NodeID, m sim.Message) {
	c.check(c.world.Inject(c.tester, c.tester, ask{id, m}))
	c.Run(0)
}

// Answers returns the messages other than kv.Reply that servers sent to the tester.
func (c *Cluster) Answers() []sim.Message { return c.asker().answers }

func (c *Cluster) asker() *tester { return c.View().Process(c.tester).(*tester) }

// Done reports whether a reply confirmed that the command was executed.
func (c *Cluster) Done(cmd Command) bool {
	r, ok := c.asker().replies[cmd.id]
	return ok && r.Status == kv.OK
}

// Holders counts the running servers whose state machine has executed the command.
func (c *Cluster) Holders(command string) (n int) {
	for _, id := range c.All() {
		if c.Up(id) && c.Server(id).Store().Get(command).Found {
			n++
		}
	}
	return n
}

// Agree submits a command to the reachable leader and waits until at least the given number of servers have executed
// it. It retries, because the leader may change, and returns the successful attempt.
func (c *Cluster) Agree(command string, servers int) Command {
	within := c.patience()
	for end := c.world.Now().Add(within); c.world.Now() < end; c.Run(10 * time.Millisecond) {
		cmd, ok := c.offer(command)
		if ok && c.Until(4*ElectionMax, func() bool { return c.Done(cmd) && c.Holders(command) >= servers }) {
			return cmd
		}
	}
	c.fail(fmt.Errorf("%q is executed by %d servers after %v, want %d", command, c.Holders(command), within, servers))
	return Command{}
}

// offer submits a command to each reachable server until one accepts it, starting with the server that accepted the
// previous one.
func (c *Cluster) offer(command string) (Command, bool) {
	for _, id := range c.After(c.leader, c.servers) {
		if !c.Reachable(id) {
			continue
		}
		if cmd, ok := c.Start(id, command); ok {
			c.leader = id
			return cmd, true
		}
	}
	return Command{}, false
}

// sameStates requires that state machines with the same applied index are equal.
func (c *Cluster) sameStates() {
	for _, a := range c.All() {
		for _, b := range c.All() {
			if c.Up(a) && c.Up(b) && c.Server(a).Applied() == c.Server(b).Applied() {
				x, y := c.Server(a).Store(), c.Server(b).Store()
				c.Require(x.Hash() == y.Hash(), "after %d entries %v is %v and %v is %v, want them equal", c.Server(a).Applied(), a, x, b, y)
			}
		}
	}
}
