package kafka

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// The tags of a broker's timers.
const (
	tickTimer  = "tick"
	writeTimer = "write"
)

type broker struct {
	Params
	id        sim.NodeID
	partition Partition // the latest state that this incarnation was assigned; Epoch is 0 before the first
	log       log

	// truncating is set while a follower does not know where its log diverges from the leader's, and must not fetch.
	truncating bool

	// The state of a leader. The slices are indexed by node.
	epochStart   int       // the log end offset when this epoch began
	requestedISR BrokerSet // equals partition.ISR unless an AlterISR is pending
	followerEnds []int     // the offset of each follower's latest Fetch
	lagTicks     []int     // the ticks since each follower was last caught up
}

func (b *broker) Init(env *sim.Env) {
	b.id = env.ID()
	b.partition.Leader = noLeader
	if saved, ok := env.Recall(logKey); ok {
		b.log = saved.(log)
		b.log.records = slices.Clip(b.log.records) // an earlier incarnation may have used the spare capacity
	}
	b.onTickTimer(env)
	b.scheduleWrite(env)
}

func (b *broker) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Assign:
		b.onAssign(env, m)
	case AskEnd:
		b.onAskEnd(env, from, m)
	case End:
		b.onEnd(env, m)
	case Fetch:
		b.onFetch(env, from, m)
	case Fetched:
		b.onFetched(env, m)
	}
}

func (b *broker) Timeout(env *sim.Env, tag any) {
	switch tag {
	case tickTimer:
		b.onTickTimer(env)
	case writeTimer:
		b.onWriteTimer(env)
	}
}

// Badge implements sim.StatusReporter. The roles are leader and follower.
func (b *broker) Badge() (role, text string) {
	text = fmt.Sprint("epoch ", b.partition.Epoch)
	if b.isLeader() {
		return "leader", text
	}
	return "follower", text
}

func (b *broker) onTickTimer(env *sim.Env) {
	env.After(b.Tick, tickTimer)
	env.Send(controllerID, Heartbeat{Incarnation: env.Incarnation()})
	if b.isLeader() {
		b.shrinkISR(env)
	} else {
		b.pollLeader(env)
	}
}

func (b *broker) onAssign(env *sim.Env, m Assign) {
	if m.Version <= b.partition.Version || m.Incarnation != env.Incarnation() {
		return
	}
	newEpoch := m.Epoch > b.partition.Epoch
	b.partition = m.Partition
	b.requestedISR = m.ISR
	switch {
	case b.isLeader():
		if newEpoch {
			b.becomeLeader(env)
		}
		// A smaller ISR may already have more records.
		b.advanceHighWatermark(env)
	case newEpoch && m.Leader != noLeader:
		b.becomeFollower(env)
	}
}

func (b *broker) isLeader() bool { return b.partition.Epoch > 0 && b.partition.Leader == b.id }

func (b *broker) leadsIn(epoch int) bool { return b.isLeader() && b.partition.Epoch == epoch }

func (b *broker) followsIn(epoch int) bool { return !b.isLeader() && b.partition.Epoch == epoch }

func (b *broker) persist(env *sim.Env) { env.Persist(logKey, b.log) }
