package kv

import "lightcone/sim"

// This file tells a lost message from a failed server, for ClientConfig.ToleratesLoss.

// health is what a client knows about the server to which it sends its gets, or its updates.
type health struct {
	server      sim.NodeID
	hasServed   bool
	servedAt    sim.Local // the time of the latest success, if hasServed
	isSuspected bool      // an attempt that was sent after the latest success has timed out
}

func (h *health) suspects(server sim.NodeID) bool { return h.isSuspected && h.server == server }

func (c *Client) toleratesLoss() bool { return c.cfg.ToleratesLoss && c.cfg.InOrder && c.cfg.Sticky }

// healthOf returns the record for requests like l's.
func (c *Client) healthOf(l *lane) *health {
	if c.preference(l) == &c.head {
		return &c.headHealth
	}
	return &c.preferredHealth
}

// noteSuccess records that a server has served l's request.
func (c *Client) noteSuccess(env *sim.Env, l *lane, from sim.NodeID) {
	if !c.toleratesLoss() {
		return
	}
	// In a chain, the tail responds to the requests that the head took.
	if server := *c.preference(l); server == from || server == l.call.target {
		*c.healthOf(l) = health{server: server, hasServed: true, servedAt: env.Now()}
	}
}

// excuseTimeout records that l's attempt has timed out, and reports whether one lost message explains that.
func (c *Client) excuseTimeout(env *sim.Env, l *lane) bool {
	server := l.call.target
	if !c.toleratesLoss() || server != *c.preference(l) {
		return false
	}
	h := c.healthOf(l)
	if h.server != server {
		*h = health{server: server}
	}
	if servedMeanwhile := h.hasServed && env.Now().Sub(h.servedAt) < c.cfg.Timeout; servedMeanwhile {
		return true
	}
	isFirst := !h.isSuspected
	h.isSuspected = true
	return isFirst
}
