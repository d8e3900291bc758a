package kafka

import (
	"slices"
	"time"

	"lightcone/sim"
)

func (b *broker) becomeLeader(env *sim.Env) {
	b.epochStart = b.log.end()
	b.followerEnds = make([]int, env.Nodes())
	b.lagTicks = make([]int, env.Nodes())
}

func (b *broker) scheduleWrite(env *sim.Env) {
	env.After(env.Rand().Duration(0, 2*b.Write), writeTimer)
}

// onWriteTimer stands for a producer's request.
func (b *broker) onWriteTimer(env *sim.Env) {
	b.scheduleWrite(env)
	if !b.isLeader() {
		return
	}
	record := Record{Epoch: b.partition.Epoch, Offset: b.log.end()}
	b.log.records = append(b.log.records, record)
	// A leader that is alone in the ISR commits the record at once.
	b.advanceHighWatermark(env)
	b.persist(env)
}

func (b *broker) onAskEnd(env *sim.Env, from sim.NodeID, m AskEnd) {
	if !b.leadsIn(m.Epoch) {
		return
	}
	found, end := b.log.endOf(m.Of)
	env.Send(from, End{Epoch: m.Epoch, Of: m.Of, Found: found, Offset: end})
}

func (b *broker) onFetch(env *sim.Env, from sim.NodeID, m Fetch) {
	if !b.leadsIn(m.Epoch) || m.Offset > b.log.end() {
		return
	}
	b.followerEnds[from] = m.Offset
	if m.Offset == b.log.end() {
		b.lagTicks[from] = 0
	}
	if !b.partition.ISR.has(from) && b.mayJoinISR(m.Offset) {
		b.lagTicks[from] = 0
		b.requestISR(env, b.partition.ISR.with(from))
	}
	b.advanceHighWatermark(env)
	env.Send(from, Fetched{
		Epoch:   m.Epoch,
		Offset:  m.Offset,
		HW:      b.log.hw,
		Records: slices.Clip(b.log.records[m.Offset:]),
	})
}

// mayJoinISR reports whether a follower with the given log end offset counts as in sync.
func (b *broker) mayJoinISR(end int) bool {
	if b.JoinGuard && end < b.epochStart {
		// Fix (KAFKA-7128): earlier leaders may have committed any record before the start of this epoch.
		return false
	}
	// Bug (KAFKA-7128): a new leader's high watermark may be below its predecessor's, so a follower that has reached it
	// may still lack committed records.
	return end >= b.log.hw
}

// shrinkISR counts one tick, and asks to remove the followers that have lagged for too long.
func (b *broker) shrinkISR(env *sim.Env) {
	isr := b.partition.ISR
	for _, id := range env.Peers() {
		b.lagTicks[id]++
		lag := time.Duration(b.lagTicks[id]) * b.Tick
		if lag > b.Session {
			isr = isr.without(id)
		}
	}
	b.requestISR(env, isr)
}

// requestISR asks the controller for a new ISR. If an earlier request is pending, the controller may yet grant it, so
// requestISR repeats that request instead.
func (b *broker) requestISR(env *sim.Env, isr BrokerSet) {
	if b.requestedISR == b.partition.ISR {
		b.requestedISR = isr
	}
	if b.requestedISR == b.partition.ISR {
		return // the ISR needs no change
	}
	request := AlterISR(b.partition)
	request.ISR = b.requestedISR
	env.Send(controllerID, request)
}

// advanceHighWatermark commits the records that the whole ISR has.
func (b *broker) advanceHighWatermark(env *sim.Env) {
	// While a request is pending, the controller may elect a member of either set.
	electable := b.partition.ISR | b.requestedISR
	hw := b.log.end()
	for _, id := range env.Peers() {
		if electable.has(id) {
			hw = min(hw, b.followerEnds[id])
		}
	}
	if hw > b.log.hw {
		b.log.hw = hw
		b.persist(env)
	}
}
