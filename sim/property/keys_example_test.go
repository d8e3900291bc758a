package property_test

import (
	"fmt"
	"time"

	"lightcone/sim"
	"lightcone/sim/property"
)

// claimant is a node that takes a shard for itself unless it has heard of an owner. Two nodes can do so at once.
type claimant struct {
	shards []string // in the order in which it has learned their owners
	owners map[string]sim.NodeID
}

func (c *claimant) Init(env *sim.Env) {
	c.owners = map[string]sim.NodeID{}
	env.After(time.Duration(env.ID()+1)*10*time.Millisecond, "users")
}

func (c *claimant) Timeout(env *sim.Env, shard any) {
	c.learn(shard.(string), env.ID())
	env.Broadcast(shard)
}

func (c *claimant) Receive(_ *sim.Env, from sim.NodeID, shard sim.Message) {
	c.learn(shard.(string), from)
}

func (c *claimant) learn(shard string, owner sim.NodeID) {
	if _, isKnown := c.owners[shard]; !isKnown {
		c.shards = append(c.shards, shard)
		c.owners[shard] = owner
	}
}

func ExampleKeysAgree() {
	agree := property.KeysAgree("the owners agree", func(c *claimant) ([]string, func(string) sim.NodeID) {
		return c.shards, func(shard string) sim.NodeID { return c.owners[shard] }
	})
	for _, delay := range []time.Duration{time.Millisecond, 15 * time.Millisecond} {
		r := run(sim.Config{
			Nodes:      2,
			New:        func(sim.NodeID) sim.Process { return &claimant{} },
			Network:    sim.ConstantDelay(delay),
			Properties: []sim.Property{agree},
		})
		fmt.Println(r.Verdict)
		if r.Failed() {
			fmt.Println(r.Properties[0].Detail)
		}
	}
	// Output:
	// pass
	// violation
	// n1 decided n1 for "users" at 20ms, but n0 decided n0 at 10ms
}
