package kv

import "lightcone/sim"

// This file keeps gets going while a store takes no updates, for ClientConfig.ReadsWithoutSession.

// updateState is what a client has seen of its updates, which are writes and registrations.
type updateState uint8

const (
	updatesWork  updateState = iota
	updatesFail              // an attempt has failed since the last successful update
	onlyGetsWork             // and a get has succeeded after that
)

// needsNoSession reports whether t is a get that must not wait for a session. Executing a get twice is harmless.
func (c *Client) needsNoSession(t task) bool {
	return c.cfg.ReadsWithoutSession && t.op.Kind == Get && !t.sessionOnly
}

// cancelPreregistration returns a lane that was only opening a spare session, or nil if every lane has an operation.
func (c *Client) cancelPreregistration(env *sim.Env) *lane {
	l := c.firstLane(preregistering)
	if l != nil {
		l.stop(env)
	}
	return l
}

// noteFailedUpdate records that an attempt of an update has failed.
func (c *Client) noteFailedUpdate() {
	if c.cfg.ReadsWithoutSession && c.cfg.Tokens && c.updates == updatesWork {
		c.updates = updatesFail
	}
}

// separateGets gives gets and updates a server each while only gets work, after a server has served l's request. With
// tokens, a failing update is retried until its deadline. Each retry would otherwise drive the gets away from the server
// that serves them, to a random one that may be down.
func (c *Client) separateGets(l *lane, from sim.NodeID) {
	switch {
	case l.isUpdate():
		c.updates = updatesWork
	case c.updates == updatesFail && !c.hasHead():
		c.updates = onlyGetsWork
		c.head = from
	}
}
