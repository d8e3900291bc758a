package kafka

import (
	"slices"

	"lightcone/sim"
)

func (b *broker) becomeFollower(env *sim.Env) {
	if b.Truncate == HighWatermark {
		// Bug (KIP-101): a follower's high watermark lags behind the leader's, so this can discard committed records.
		// The follower stays in the ISR, and may be elected before it has fetched them again.
		b.truncateTo(env, b.log.hw)
	} else {
		// Fix (KIP-101): keep the log until the leader has said where it diverges.
		b.truncating = true
	}
	b.pollLeader(env)
}

// pollLeader sends the follower's next request. Every tick repeats the request, in case a message was lost.
func (b *broker) pollLeader(env *sim.Env) {
	leader := b.partition.Leader
	if leader == noLeader {
		return
	}
	if b.truncating {
		env.Send(leader, AskEnd{Epoch: b.partition.Epoch, Of: b.log.lastEpoch()})
	} else {
		env.Send(leader, Fetch{Epoch: b.partition.Epoch, Offset: b.log.end()})
	}
}

func (b *broker) onEnd(env *sim.Env, m End) {
	if !b.followsIn(m.Epoch) || !b.truncating || m.Of != b.log.lastEpoch() {
		return
	}
	if b.Truncate == KIP101 {
		// Bug (KIP-279): m.Offset may be the end of an earlier epoch than m.Of. The follower then keeps any records
		// below m.Offset that the leader never had.
		b.truncateTo(env, m.Offset)
		b.truncating = false
	} else {
		// Fix (KIP-279): also discard the records of epochs after m.Found, and ask again until both logs have the epoch.
		found, end := b.log.endOf(m.Found)
		b.truncateTo(env, min(end, m.Offset))
		b.truncating = found != m.Found
	}
	b.pollLeader(env)
}

func (b *broker) onFetched(env *sim.Env, m Fetched) {
	if !b.followsIn(m.Epoch) || b.truncating || m.Offset != b.log.end() {
		return
	}
	b.log.records = append(b.log.records, m.Records...)
	b.log.hw = min(m.HW, b.log.end())
	b.persist(env)
	if len(m.Records) > 0 {
		// The next Fetch acknowledges these records, so it does not wait for a tick.
		b.pollLeader(env)
	}
}

// truncateTo discards the records from the given offset on.
func (b *broker) truncateTo(env *sim.Env, offset int) {
	if offset >= b.log.end() {
		return
	}
	env.Notef("truncates its log from %d to %d", b.log.end(), offset)
	b.log.records = slices.Clip(b.log.records[:offset])
	b.log.hw = min(b.log.hw, offset)
	b.persist(env)
}
