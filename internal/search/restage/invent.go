package restage

import (
	"slices"
	"time"

	"lightcone/internal/search"
	"lightcone/sim"
)

// The probabilities in this package are rough.

// afresh returns a trial without its faults, and with new random choices.
func (ref *reference) afresh(t search.Trial, r *sim.Rand) search.Trial {
	t = t.Branched(0, r.Uint64()>>32)
	t.Faults = sim.Schedule{}
	t.MessageFaults = []sim.MessageName{}
	if r.Bool(0.7) { // the operations that remain suit only the times of the best run
		t.Operations = nil
	}
	return t
}

// playing returns the candidate that plays a script with some settings.
func (ref *reference) playing(with setup, s *script, r *sim.Rand) candidate {
	s = resizing{from: ref.model.Servers, to: with.model.Servers}.script(s)
	t := ref.afresh(with.trial, r)
	t.Until = ref.shortest.Add(time.Duration(len(s.lines)+1) * 4 * ref.timeout)
	if scope := with.model.Scope; scope != nil {
		t.Until += scope.From
	}
	return candidate{trial: t, script: s, model: with.model}
}

// invent returns a short script. As in swarm testing, most of its lines share one cue, one move and one way to end.
func (ref *reference) invent(r *sim.Rand) *script {
	const (
		mostLines    = 7
		shareOfTimed = 0.2 // of the faults; the others last until the next
	)
	s := &script{tail: r.Duration(ref.timeout, 3*ref.timeout)}
	usual := ref.anyHabit(r)
	isUsuallyTimed := r.Bool(shareOfTimed)
	count := 1 + r.IntN(min(len(ref.items)+1, mostLines))
	for i := range count {
		h := usual
		if r.Bool(0.15) {
			h = ref.anyHabit(r)
		}
		l := ref.lineOf(h, i == 0, r)
		isTimed := isUsuallyTimed
		if r.Bool(0.1) {
			isTimed = r.Bool(shareOfTimed)
		}
		if isTimed {
			l.lasts = between(r, ref.latency, 4*ref.timeout)
		}
		s.lines = append(s.lines, l)
	}
	return s
}

// anyHabit returns a habit of the best run, or a random one. It prefers rare cues, and the first moves, which are the plainest.
func (ref *reference) anyHabit(r *sim.Rand) habit {
	h := habit{move: pickEarly(r, ref.moves)}
	switch {
	case len(ref.habits) > 0 && r.Bool(0.5):
		own := pick(r, ref.habits)
		h.cue = own.cue
		h.wait = own.wait
		if r.Bool(0.5) {
			h.move = own.move
		}
	case len(ref.roleCues) > 0 && r.Bool(0.6):
		h.cue = pickEarly(r, ref.roleCues)
	case len(ref.messageCues) > 0 && r.Bool(0.8):
		h.cue = pickEarly(r, ref.messageCues)
	}
	return h
}

// lineOf returns a line that aims the move of a habit at the server which gives its cue.
func (ref *reference) lineOf(h habit, isFirst bool, r *sim.Rand) line {
	l := line{cue: h.cue, patience: r.Duration(3*ref.timeout, 6*ref.timeout)}
	server := h.node
	switch {
	case h.cue == cue{}:
		server = sim.NodeID(r.IntN(ref.model.Servers))
		l.wait = r.Duration(0, 2*ref.timeout)
	case r.Bool(0.2): // at once
	case isFirst && r.Bool(0.3) || r.Bool(0.05): // the protocol may need to do some work first
		l.wait = r.Duration(0, ref.timeout)
	case h.wait > 0 && r.Bool(0.3):
		l.wait = r.Duration(h.wait/2, h.wait*3/2)
	default:
		l.wait = between(r, ref.latency, 16*ref.latency)
	}
	l.fault = aimed(h.move, server)
	return l
}

// vary returns a candidate with a variation of the winning script. That script fails far more often than a new one, so it can
// afford to try simpler settings.
func (ref *reference) vary(r *sim.Rand) candidate {
	s := &script{lines: slices.Clone(ref.winner.lines), tail: ref.winner.tail}
	i := r.IntN(len(s.lines))
	switch l := &s.lines[i]; {
	case len(ref.simpler) > 0 && r.Bool(0.4):
		c := ref.playing(pick(r, ref.simpler), s, r)
		c.isSimpler = true
		return c
	case len(s.lines) > 1 && r.Bool(0.4):
		s.lines = slices.Delete(s.lines, i, i+1)
	case r.Bool(0.5):
		l.wait = r.Duration(0, l.wait)
		l.lasts = r.Duration(l.lasts/2, l.lasts)
	}
	return ref.playing(ref.own(), s, r)
}

// between returns a duration whose logarithm is roughly uniform. It uses integers, so that all platforms agree.
func between(r *sim.Rand, least, most time.Duration) time.Duration {
	least = max(least, 1)
	doublings := 0
	for d := least; d < most; d *= 2 {
		doublings++
	}
	low := least << r.IntN(max(doublings, 1))
	return r.Duration(low, max(min(2*low, most), low))
}

func pick[T any](r *sim.Rand, list []T) T { return list[r.IntN(len(list))] }

func pickEarly[T any](r *sim.Rand, list []T) T {
	return list[min(r.IntN(len(list)), r.IntN(len(list)))]
}
