package shardkv

import (
	"slices"

	"lightcone/protocols/raft"
	"lightcone/sim"
)

// Config assigns each shard to a group. The configurations are numbered. In the first, no shard has an owner.
type Config struct {
	Number int
	Owner  [shardCount]int
}

// noOwner is the owner of each shard in the first configuration.
const noOwner = 0

// The messages of the controller.
type (
	// Admin is an operator's request, and the only command in the controller's log.
	Admin struct {
		Operation    string // join, leave or move
		Group, Shard int
	}
	Query  struct{ Number int }
	Answer struct{ Config Config }
)

// controller is one replica of the list of configurations.
type controller struct {
	*raft.Server
	layout layout
	state  controllerState
}

type controllerState struct {
	Configs []Config
	Joined  []int // the groups that may own shards, in ascending order
}

func (c *controller) Init(env *sim.Env) {
	// Starting Raft may restore a snapshot, so the initial state comes first.
	c.state = controllerState{Configs: []Config{{}}}
	c.Apply(env, Admin{Operation: "join", Group: 1})
	c.Server = c.layout.startRaft(env, c)
}

// Request implements sim.Operable, through which a hunt acts as the operator.
func (c *controller) Request(operation string, _ []sim.NodeID) sim.Message {
	if !c.Leader() {
		return nil
	}
	return Admin{Operation: operation}
}

func (c *controller) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Admin:
		// Every replica must apply the same command, so the random choices come before the proposal.
		m.Group = 1 + env.Rand().IntN(c.layout.dataGroups)
		m.Shard = env.Rand().IntN(shardCount)
		c.Propose(env, m)
	case Query:
		// A configuration never changes, so any replica that has it can respond.
		if m.Number < len(c.state.Configs) {
			env.Send(from, Answer{c.state.Configs[m.Number]})
		}
	default:
		c.Server.Receive(env, from, m)
	}
}

// Apply adds a configuration, unless the request makes no sense by now.
func (c *controller) Apply(_ *sim.Env, command any) {
	request := command.(Admin)
	next := c.state.Configs[len(c.state.Configs)-1]
	hasJoined := slices.Contains(c.state.Joined, request.Group)
	switch {
	case request.Operation == "join" && !hasJoined:
		c.state.Joined = append(c.state.Joined, request.Group)
		slices.Sort(c.state.Joined)
		next.rebalance(c.state.Joined)
	case request.Operation == "leave" && hasJoined && len(c.state.Joined) > 1:
		c.state.Joined = slices.DeleteFunc(c.state.Joined, func(group int) bool { return group == request.Group })
		next.rebalance(c.state.Joined)
	case request.Operation == "move" && hasJoined:
		next.Owner[request.Shard] = request.Group
	default:
		return
	}
	next.Number++
	c.state.Configs = append(c.state.Configs, next)
}

func (c *controller) Snapshot() []byte    { return encode(c.state) }
func (c *controller) Restore(data []byte) { c.state = decode[controllerState](data) }

// rebalance spreads the shards evenly over some groups, and moves as few as it can.
func (c *Config) rebalance(groups []int) {
	load := map[int]int{}
	for _, owner := range c.Owner {
		load[owner]++
	}
	byLoad := func(a, b int) int { return load[a] - load[b] }
	for shard, owner := range c.Owner {
		if !slices.Contains(groups, owner) {
			c.Owner[shard] = slices.MinFunc(groups, byLoad)
			load[c.Owner[shard]]++
		}
	}
	for {
		idlest := slices.MinFunc(groups, byLoad)
		busiest := slices.MaxFunc(groups, byLoad)
		if load[busiest]-load[idlest] <= 1 {
			return
		}
		c.Owner[slices.Index(c.Owner[:], busiest)] = idlest
		load[busiest]--
		load[idlest]++
	}
}
