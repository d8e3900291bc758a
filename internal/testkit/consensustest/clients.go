package consensustest

import (
	"time"

	"lightcone/protocols/kv"
)

// clientConfig configures the kv.Clients of a case. They use sessions and retry each operation until it succeeds.
func clientConfig(servers int) kv.ClientConfig {
	return kv.ClientConfig{
		Servers:  servers,
		Workload: kv.Plain{Ops: operations, Keys: 3, Think: 40 * time.Millisecond, Gets: 2, Puts: 2, Appends: 1, Swaps: 1},
		Timeout:  ElectionMin,
		Retry:    kv.FullJitter{Base: 10 * time.Millisecond, Cap: ElectionMax},
		Tokens:   true,
		Sticky:   true,
	}
}

const operations = 100 // per client

// ClientsDone waits until every client has completed all its operations.
func (c *Cluster) ClientsDone(within time.Duration) {
	clients := c.View().Nodes() - c.servers - 1
	done := c.Until(within, func() bool { return kv.CountsOf(c.View()).OK == clients*operations })
	n := kv.CountsOf(c.View())
	c.Require(done, "of %d operations, %d completed within %v and %d have an unknown outcome, want all completed", clients*operations, n.OK, within, n.Unknown)
}
