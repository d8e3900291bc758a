package kv

import (
	"slices"
	"time"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// ForHunt is called by hunts, which vary the workload and report the servers that never answered.
func (c *Client) ForHunt() hunted.Client { return huntedClient{c} }

// huntedClient implements hunted.Client.
type huntedClient struct{ client *Client }

func (h huntedClient) CanBurst() bool {
	_, ok := burstWrite(h.client.cfg.Workload, 0)
	return ok
}

func (h huntedClient) PlanBurst(b hunted.Burst) {
	// The end of the silence serves as a seed that all clients of a run share, so that they pick the same key.
	write, ok := burstWrite(h.client.cfg.Workload, uint64(b.Until))
	if !ok {
		return
	}
	h.client.burst = &burst{
		at:     time.Duration(b.At),
		until:  time.Duration(b.Until),
		write:  write,
		writes: b.Writes,
		reads:  readsAfterBurst,
	}
}

func (h huntedClient) FirstSuccess() sim.Time { return sim.Time(h.client.firstSuccess) }

func (h huntedClient) WasAnswered(server sim.NodeID) bool {
	return slices.Contains(h.client.answering, server)
}

// skipPastWrites keeps a client that restarts during the silence from writing again.
func (c *Client) skipPastWrites(env *sim.Env) {
	if c.burst != nil && c.life > 0 && env.Elapsed() > c.burst.at {
		c.burst.writes = 0
	}
}

// noteAnswer records that a server has answered a request.
func (c *Client) noteAnswer(server sim.NodeID) {
	if !slices.Contains(c.answering, server) {
		c.answering = append(c.answering, server)
	}
}
