package clock

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Adjustment is the last message of a round of the Berkeley algorithm. It carries a difference and not a time, so its
// own delay adds no error.
type Adjustment struct {
	Seq uint64    // copied from the Reply that the master used
	T3  sim.Local // copied from that Reply
	By  time.Duration
	At  sim.Local // the master's monotonic time when the node read T3, as the master estimates it
}

// Size returns the same size as that of a [Reply].
func (Adjustment) Size() int { return Reply{}.Size() }

func (a Adjustment) String() string { return fmt.Sprintf("adjust #%d by %v", a.Seq, a.By) }

// Round is the note that the master of the Berkeley algorithm emits when it has averaged the clocks.
type Round struct {
	Readings []Reading     // in order of node, including the master's own; a node that did not reply in time has none
	Average  time.Duration // the mean offset without the outliers; a node's adjustment is Average minus its Offset
}

// Reading is the master's estimate of one clock.
type Reading struct {
	Node    sim.NodeID
	Offset  time.Duration // how far the clock is ahead of the master's
	Delay   time.Duration // the round-trip time; 0 for the master
	Outlier bool          // the clock was left out of the average
}

func (r Round) String() string {
	outliers := 0
	for _, reading := range r.Readings {
		if reading.Outlier {
			outliers++
		}
	}
	return fmt.Sprintf("average offset %v (%s, %s)", r.Average, prose.Count(len(r.Readings), "clock"), prose.Count(outliers, "outlier"))
}

// poll is the master's current round. A Synced refers to it by a pointer, so that the type stays comparable.
type poll struct{ nodes []polled }

// polled is what the master knows about one node in the current round.
type polled struct {
	hasReplied bool
	reply      Reply
	delay      time.Duration
	// lead is the node's wall time minus the master's monotonic time. Unlike an offset from the master's wall clock, it
	// stays valid if that clock jumps during the round.
	lead time.Duration
}

// onRoundPoll ends any round that is still open, and starts the next one as soon as that is safe.
func (s *Synced) onRoundPoll(env *sim.Env) {
	if s.open {
		s.endRound(env)
	}
	if wait := s.headStart() - env.Now().Sub(s.ended); s.missing > 0 && wait > 0 {
		env.After(wait, roundDue)
		return
	}
	s.startRound(env)
}

// headStart returns how long the adjustments of a round that has timed out must travel before the next queries leave. A
// node ignores an adjustment that a query has overtaken.
func (s *Synced) headStart() time.Duration {
	if s.polled == nil || s.opt.Timeout <= s.opt.Every/2 { // onRoundTimeout has left enough time
		return 0
	}
	spare := s.opt.Every - s.slowest // the next round's replies must still arrive before the poll after it
	return min(2*s.slowest, spare/2)
}

// startRound polls all other nodes.
func (s *Synced) startRound(env *sim.Env) {
	s.polled = &poll{nodes: make([]polled, env.Nodes())}
	s.polled.nodes[env.ID()].hasReplied = true
	s.missing = env.Nodes() - 1
	s.tries = 0
	s.askMissing(env)
	if s.missing == 0 {
		s.endRound(env)
	}
}

func (s *Synced) askMissing(env *sim.Env) {
	s.beginTry(env)
	for id, p := range s.polled.nodes {
		if !p.hasReplied {
			env.Send(sim.NodeID(id), Query{Seq: s.seq, T1: env.Wall()})
		}
	}
}

// onRoundTimeout asks the silent nodes again, or goes on without them. A further try must leave one timeout for the
// adjustments to arrive, because a node ignores an adjustment that the next round's query has overtaken.
func (s *Synced) onRoundTimeout(env *sim.Env) {
	triesThatFit := int(s.opt.Every/s.opt.Timeout) - 1
	if s.tries < min(s.opt.Tries, triesThatFit) {
		s.askMissing(env)
		return
	}
	s.endRound(env)
}

// onRoundReply estimates a clock as Cristian's algorithm does. It ignores late and duplicate replies.
func (s *Synced) onRoundReply(env *sim.Env, from sim.NodeID, m Reply) {
	if !s.awaits(env, m) || s.polled.nodes[from].hasReplied {
		return
	}
	rtt := env.Now().Sub(s.sent)
	s.slowest = max(s.slowest, rtt)
	s.polled.nodes[from] = polled{hasReplied: true, reply: m, delay: rtt, lead: m.T3.Sub(env.Now()) + rtt/2}
	s.missing--
	if s.missing == 0 {
		s.endRound(env)
	}
}

// endRound adjusts every clock that was read to the average. That includes the outliers and the master's own clock.
func (s *Synced) endRound(env *sim.Env) {
	s.open = false
	s.ended = env.Now()
	env.Cancel(s.late)
	master := env.ID()
	ownLead := env.Wall().Sub(env.Now())
	s.polled.nodes[master].lead = ownLead
	var readings []Reading
	for id, p := range s.polled.nodes {
		if p.hasReplied {
			readings = append(readings, Reading{Node: sim.NodeID(id), Offset: p.lead - ownLead, Delay: p.delay})
		}
	}
	round := averaged(readings, s.opt.Tolerance)
	env.Note(round)
	for _, r := range readings {
		if r.Node != master {
			p := s.polled.nodes[r.Node]
			env.Send(r.Node, Adjustment{Seq: p.reply.Seq, T3: p.reply.T3, By: round.Average - r.Offset, At: p.reply.T3 - sim.Local(p.lead)})
		}
	}
	s.correct(env, measureOf(env, round.Average, 0))
}

// averaged marks the outliers and computes the fault-tolerant average: the mean of the largest set of clocks that differ
// from each other by at most the tolerance. Of several such sets, it takes the one that moves the master's clock least.
func averaged(readings []Reading, tolerance time.Duration) Round {
	byOffset := func(a, b Reading) int { return cmp.Compare(a.Offset, b.Offset) }
	sorted := slices.SortedStableFunc(slices.Values(readings), byOffset)
	var best []Reading
	end := 0
	for start := range sorted {
		for end < len(sorted) && sorted[end].Offset-sorted[start].Offset <= tolerance {
			end++
		}
		set := sorted[start:end]
		if len(set) > len(best) || len(set) == len(best) && meanOffset(set).Abs() < meanOffset(best).Abs() {
			best = set
		}
	}
	for i, r := range readings {
		readings[i].Outlier = r.Offset < best[0].Offset || r.Offset > best[len(best)-1].Offset
	}
	return Round{Readings: readings, Average: meanOffset(best)}
}

// meanOffset divides before it adds, since the sum of many large offsets could overflow.
func meanOffset(readings []Reading) time.Duration {
	n := time.Duration(len(readings))
	var mean, remainder time.Duration
	for _, r := range readings {
		mean += r.Offset / n
		remainder += r.Offset % n
	}
	return mean + remainder/n
}

// onMasterQuery reports this node's clock to the master, once for each query. An older query must not replace the
// reading that the next adjustment refers to.
func (s *Synced) onMasterQuery(env *sim.Env, from sim.NodeID, m Query) {
	if m.Seq <= s.seq {
		return
	}
	s.seq = m.Seq
	s.open = true
	s.reported = env.Wall()
	s.readAt = env.Now()
	env.Send(from, Reply{Seq: m.Seq, T1: m.T1, T2: s.reported, T3: s.reported})
}

// onAdjustment applies the adjustment for this node's latest reading, once. A duplicate would move the clock twice. So
// would a late adjustment, because the master has since read the unadjusted clock again. T3 tells the readings apart if
// the node has answered the same query before and after a restart.
func (s *Synced) onAdjustment(env *sim.Env, m Adjustment) {
	if !s.open || m.Seq != s.seq || m.T3 != s.reported {
		return
	}
	s.open = false
	if s.opt.CorrectRate { // the average is no guide to the rate, since the corrections themselves move it
		s.trend.add(measure{lead: m.At.Sub(s.readAt), at: s.readAt}, true)
	}
	if s.opt.isDisciplined() { // the wall clock has moved on since the master read it
		s.correct(env, measure{lead: s.reported.Sub(s.readAt) + m.By, at: s.readAt})
	} else {
		s.correct(env, measureOf(env, m.By, 0))
	}
}
