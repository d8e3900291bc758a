package kv

import (
	"slices"
	"time"

	"lightcone/sim"
)

// This file has the choice of servers for ClientConfig.InOrder.

// These are the numbers of timeouts for which a client avoids a server. A server that refuses is up, and may serve as soon
// as an election is over, whereas each attempt at a silent one costs a whole timeout.
const (
	afterRefusal = 1
	afterSilence = 10
)

// avoid records that an attempt at a server has failed.
func (c *Client) avoid(env *sim.Env, server sim.NodeID, timeouts time.Duration) {
	if c.cfg.InOrder {
		c.avoided[server] = env.Now() + sim.Local(timeouts*min(c.cfg.Timeout, farOff/afterSilence))
	}
}

// best returns the first contact that the client does not avoid, or else the one that it will stop avoiding first. It returns
// the server not only if there is no other. A client that is not sticky picks at random among equally good contacts.
func (c *Client) best(env *sim.Env, not sim.NodeID) sim.NodeID {
	now := env.Now()
	isUsable := func(server sim.NodeID) bool { return c.avoided[server] == 0 || c.avoided[server] <= now }
	if !c.cfg.Sticky {
		equals := slices.Clone(c.contacts[:c.cfg.BackupsFirst])
		equals = slices.DeleteFunc(equals, func(server sim.NodeID) bool { return server == not || !isUsable(server) })
		if len(equals) > 1 {
			return equals[env.Rand().IntN(len(equals))]
		}
	}
	soonest := not
	for _, server := range c.contacts {
		switch {
		case server == not:
		case isUsable(server):
			return server
		case soonest == not || c.avoided[server] < c.avoided[soonest]:
			soonest = server
		}
	}
	return soonest
}

// rankBackupsFirst moves the server that has taken an update behind the contacts that are as good, and the gets away from it.
func (c *Client) rankBackupsFirst(primary sim.NodeID) {
	equals := c.cfg.Contacts[:c.cfg.BackupsFirst]
	i := slices.Index(equals, primary)
	if i < 0 {
		return
	}
	if c.contacts[len(equals)-1] != primary {
		c.contacts = slices.Concat(equals[:i], equals[i+1:], []sim.NodeID{primary}, c.cfg.Contacts[len(equals):])
	}
	// A backup that has failed stays out until it answers a probe, so that no get waits for it.
	works := slices.IndexFunc(c.contacts[:len(equals)], func(server sim.NodeID) bool { return c.avoided[server] == 0 })
	if c.preferred == primary && works >= 0 {
		c.preferred = c.contacts[works]
	}
}

// probe sends a copy of l's get to a better server that has failed, once the client no longer avoids it. The operation
// does not wait for that server, as real drivers reconnect in the background.
func (c *Client) probe(env *sim.Env, l *lane) {
	k := &l.call
	if !l.busy || k.request.Register || k.request.Op.Kind != Get {
		return
	}
	better := c.contacts[:max(slices.Index(c.contacts, k.target), 0)]
	for _, server := range better {
		if until := c.avoided[server]; until != 0 && until <= env.Now() {
			c.avoid(env, server, afterSilence)
			k.sent++
			c.Counts.Attempts++
			c.sendRequest(env, server, k.request)
			return
		}
	}
}

// heardFrom ends the avoidance of a server that works again, and returns to it if it has served a get and is better
// than the present one.
func (c *Client) heardFrom(env *sim.Env, server sim.NodeID, m Reply) {
	works := m.Status == OK || m.Status == NotLeader && m.Leader != sim.Nobody
	if int(server) >= len(c.avoided) || c.avoided[server] == 0 || !works {
		return
	}
	c.avoided[server] = 0
	rank := slices.Index(c.contacts, server)
	if m.Status != OK || rank < 0 || rank >= slices.Index(c.contacts, c.preferred) {
		return
	}
	if l := c.laneOf(m.ID); l != nil && c.preference(l) == &c.head {
		// A server that takes updates may still lack the quorum for gets, so the next get probes it.
		c.avoid(env, server, 0)
		return
	}
	c.preferred = server
	if rank < slices.Index(c.contacts, c.head) { // if the server does not lead, it redirects the next update
		c.head = server
	}
}
