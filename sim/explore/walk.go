package explore

import (
	"slices"

	"lightcone/internal/search/untimed"
	"lightcone/sim"
)

// walker makes one random untimed run in the engine.
type walker struct {
	*follower
	rand   sim.Rand
	limits Options // of which only the budget and the bounds are used

	// Each run has its own probabilities, since calm runs reach the late phases of a protocol, and others its recovery.
	disorder float64 // that a move is not the oldest free one
	haste    float64 // that a timeout or a fault comes while a free move is possible

	// While a node has a message to itself, no time passes, so only the events from before this record can happen.
	instantBegan uint64
}

// walk makes a random run. If goesBeyond is set, only the budget of faults limits it, and timers may fire at will.
func (m *model) walk(seed uint64, goesBeyond bool) *follower {
	w := &walker{follower: m.newFollower(nil), rand: sim.NewRand(seed, sim.ForStudy), limits: m.Options}
	defer w.world.Close()
	if goesBeyond {
		w.limits = Options{Budget: m.Budget}
	}
	w.disorder = []float64{0.1, 0.5, 1}[w.rand.IntN(3)]
	w.haste = []float64{0.02, 0.1, 0.4}[w.rand.IntN(3)]

	for id := range sim.NodeID(m.cfg.Nodes) {
		if !w.take(untimed.Move{Do: untimed.Start, Node: id}) {
			return w.follower
		}
	}
	for range maxRunSteps {
		if mv, ok := w.next(); !ok || !w.take(mv) {
			break
		}
	}
	return w.follower
}

// take makes a move with random choices, and reports whether the run goes on.
func (w *walker) take(mv untimed.Move) bool {
	mv.Choices = sim.Choices{Index: w.rand.IntN(sim.MaxWays), Salt: uint16(w.rand.IntN(1 << 15))}
	mv.CrashAfter = untimed.NoCrash
	// A crash inside a handler is rare, because it ends the run if the handler has fewer effects.
	isFreeHandler := mv.Do == untimed.Own || mv.Do == untimed.Deliver && !mv.Duplicate
	if isFreeHandler && w.mayCrash(mv.Node) && w.rand.Bool(w.haste/8) {
		mv.CrashAfter = 1 + w.rand.IntN(2)
	}
	for range w.world.View().Unsynced(mv.Node) + max(mv.CrashAfter, 0) {
		mv.Fates = append(mv.Fates, w.Fates[w.rand.IntN(len(w.Fates))])
	}
	return w.try(mv) && w.failure == nil
}

// next picks a move, if any is possible.
func (w *walker) next() (mv untimed.Move, ok bool) {
	pending := w.world.Steer().Pending()
	var c candidates
	var busy set // the nodes that have a message to themselves
	for _, e := range pending {
		if isOwnMessage(e, e.Node) {
			busy |= 1 << e.Node
			c.free = append(c.free, untimed.Move{Do: untimed.Own, Node: e.Node})
		}
	}
	if busy == 0 {
		w.instantBegan = w.world.View().Records()
	}
	w.addMessages(&c)
	w.addTimersAndWrites(&c, pending)
	w.addCrashesAndRestarts(&c)

	switch {
	case len(c.paid) > 0 && (len(c.free) == 0 || w.rand.Bool(w.haste)):
		mv = c.paid[w.rand.IntN(len(c.paid))]
	case len(c.free) == 0:
		return mv, false
	case w.rand.Bool(w.disorder):
		mv = c.free[w.rand.IntN(len(c.free))]
	default:
		mv = c.free[0]
	}
	mv.Overtakes = busy.has(int(mv.Node)) && mv.Do.CanOvertake()
	return mv, true
}

// candidates lists the possible moves. The paid ones are the timeouts and faults.
type candidates struct{ free, paid []untimed.Move }

func (w *walker) addMessages(c *candidates) {
	mayDuplicate := w.affords(func(s *spending) { s.duplicates++ })
	mayLose := w.FIFO && w.affords(func(s *spending) { s.losses++ })
	for i := range w.sent {
		m := &w.sent[i]
		delivery := untimed.Move{Do: untimed.Deliver, Node: m.to, From: m.from, Value: m.value}
		if m.isGone || m.link > w.instantBegan || w.FIFO && w.find(delivery) != m {
			continue
		}
		loss := delivery
		loss.Do = untimed.Lose
		switch {
		case !w.world.View().Up(m.to):
			c.free = append(c.free, loss)
			continue
		case m.delivered == 0 || mayDuplicate: // a duplicate is counted when it arrives
			c.free = append(c.free, delivery)
		}
		if mayDuplicate && m.delivered < w.Budget.Duplicates {
			delivery.Duplicate = true
			c.paid = append(c.paid, delivery)
		}
		if mayLose {
			c.paid = append(c.paid, loss)
		}
	}
}

func (w *walker) addTimersAndWrites(c *candidates, pending []sim.Pending) {
	ranks := map[[2]uint64]int{} // by node and tag
	for _, e := range pending {
		switch {
		case e.Link > w.instantBegan:
		case e.Kind == sim.Durable:
			c.free = append(c.free, untimed.Move{Do: untimed.Complete, Node: e.Node})
		case e.Kind == sim.Timeout && w.mayFire(e.Value):
			tag := w.prints.Of(e.Value)
			key := [2]uint64{uint64(e.Node), tag}
			c.paid = append(c.paid, untimed.Move{Do: untimed.Timeout, Node: e.Node, Value: tag, Rank: ranks[key]})
			ranks[key]++
		}
	}
}

func (w *walker) addCrashesAndRestarts(c *candidates) {
	for _, id := range w.Frail {
		if !w.world.View().Up(id) {
			c.free = append(c.free, untimed.Move{Do: untimed.Start, Node: id})
		} else if w.mayCrash(id) {
			c.paid = append(c.paid, untimed.Move{Do: untimed.Crash, Node: id})
		}
	}
}

func (w *walker) mayCrash(id sim.NodeID) bool {
	return slices.Contains(w.Frail, id) && w.affords(func(s *spending) { s.crashes++ })
}

func (w *walker) mayFire(tag any) bool {
	return w.affords(func(s *spending) { s.timeouts = append(s.timeouts, untimed.TimerKind(tag)) })
}

// affords reports whether the run stays within its limits if it spends more.
func (w *walker) affords(spend func(*spending)) bool {
	after := w.spent
	spend(&after)
	return after.isWithin(&w.limits)
}
