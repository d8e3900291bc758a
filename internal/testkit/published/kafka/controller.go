package kafka

import "lightcone/sim"

// partitionKey is where the controller persists the partition's state.
const partitionKey = "partition"

// controller tracks the brokers' sessions, and elects leaders. Its slices are indexed by node.
type controller struct {
	Params
	partition    Partition
	live         BrokerSet   // the brokers that have a session
	incarnations []int       // the latest incarnation that has sent a heartbeat
	sessions     []sim.Timer // each timer's tag is the broker's ID
}

func (c *controller) Init(env *sim.Env) {
	c.partition = Partition{Leader: 1, Epoch: 1, Version: 1}
	c.incarnations = make([]int, env.Nodes())
	c.sessions = make([]sim.Timer, env.Nodes())
	for _, id := range env.Peers() {
		c.partition.ISR = c.partition.ISR.with(id)
		c.sessions[id] = env.After(c.Session, id)
	}
	if saved, ok := env.Recall(partitionKey); ok {
		c.partition = saved.(Partition)
	}
}

func (c *controller) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Heartbeat:
		c.onHeartbeat(env, from, m)
	case AlterISR:
		c.onAlterISR(env, from, m)
	}
}

func (c *controller) Timeout(env *sim.Env, tag any) { c.endSession(env, tag.(sim.NodeID)) }

func (c *controller) onHeartbeat(env *sim.Env, from sim.NodeID, m Heartbeat) {
	if m.Incarnation < c.incarnations[from] {
		return
	}
	if m.Incarnation > c.incarnations[from] {
		// A restart counts as a failure, even if it was too quick for the session to expire.
		c.incarnations[from] = m.Incarnation
		c.endSession(env, from)
	}
	c.live = c.live.with(from)
	env.Cancel(c.sessions[from])
	c.sessions[from] = env.After(c.Session, from)

	// The partition may have been waiting for this broker to lead it.
	c.elect(env, c.partition)
	// The response makes up for any Assign that was lost.
	c.assign(env, from)
}

func (c *controller) onAlterISR(env *sim.Env, from sim.NodeID, m AlterISR) {
	if m.Version == c.partition.Version && from == c.partition.Leader {
		c.publish(env, Partition(m))
	}
}

// endSession treats a broker as failed.
func (c *controller) endSession(env *sim.Env, id sim.NodeID) {
	c.live = c.live.without(id)
	next := c.partition
	// The last member stays in the ISR, because no other broker is sure to have all committed records.
	if rest := next.ISR.without(id); rest != 0 {
		next.ISR = rest
	}
	if next.Leader == id {
		next.Leader = noLeader
	}
	c.elect(env, next)
}

// elect gives next a leader if it needs one, and publishes next in a new epoch if it differs from the current state.
func (c *controller) elect(env *sim.Env, next Partition) {
	if next.Leader == noLeader {
		next.Leader = c.firstLive(env, next.ISR)
	}
	if next != c.partition {
		next.Epoch++
		c.publish(env, next)
	}
}

// firstLive returns the live member of isr with the lowest ID, or noLeader.
func (c *controller) firstLive(env *sim.Env, isr BrokerSet) sim.NodeID {
	for _, id := range env.Peers() {
		if isr.has(id) && c.live.has(id) {
			return id
		}
	}
	return noLeader
}

// publish persists next as a new version, and sends it to the live brokers.
func (c *controller) publish(env *sim.Env, next Partition) {
	c.partition = next
	c.partition.Version++
	env.Persist(partitionKey, c.partition)
	env.Note(c.partition)
	for _, id := range env.Peers() {
		if c.live.has(id) {
			c.assign(env, id)
		}
	}
}

func (c *controller) assign(env *sim.Env, id sim.NodeID) {
	env.Send(id, Assign{Partition: c.partition, Incarnation: c.incarnations[id]})
}
