package restage

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/sim"
)

// reference is the best run, with all that candidates need to know of it. Workers only read it.
type reference struct {
	search.Run
	model             *adversary.Model
	shortest, longest sim.Time // see search.Traits

	items   []item        // by their start
	latency time.Duration // of a usual message
	timeout time.Duration // a long but common timer of the servers

	roleCues, messageCues []cue // the distinct ones, the rarest first
	habits                []habit
	moves                 []sim.Action

	winner  *script // see restager
	simpler []setup // the best run with one simpler setting each; set only with a winner
}

// A setup is a trial with the faults that its settings allow.
type setup struct {
	trial search.Trial
	model *adversary.Model
}

func (ref *reference) own() setup { return setup{ref.Trial, ref.model} }

// An item is one thing that a summary counts: an outage, or a message fault.
type item struct {
	outage  sim.Schedule         // for a message fault, an outage with the same effect, or nil if there is none
	message *search.MessageFault // nil for an outage
	// isPlain says that the model allows the outage any length, and on other servers too. Any other may only be dropped, or come
	// sooner, since drifts, steps of clocks and lost disks add up.
	isPlain bool
}

func (i item) start() sim.Time {
	if i.outage == nil {
		return i.message.At
	}
	return i.outage[0].Time
}

// A habit is a fault that has come soon after its target has taken a role.
type habit struct {
	cue
	wait time.Duration
	move sim.Action
}

// watch repeats a run, and returns it as a reference. It returns nil after an error.
func (r *restager) watch(run search.Run) *reference {
	traits := r.System.Traits(run.Trial)
	ref := &reference{Run: run, model: r.Model(run.Trial), shortest: traits.Shortest, longest: traits.Longest}
	r.resize(ref.model.Servers)
	ref.winner = r.winner
	w := &watcher{servers: ref.model.Servers}
	t := run.Trial
	t.Director = w
	var o *search.Outcome
	if o, r.err = r.Screen.Run(r.ctx, t); r.err != nil {
		return nil
	}
	r.count(o.Events)

	ref.latency = percentile(w.delays, 40, time.Millisecond)
	ref.timeout = percentile(w.timers, 85, 20*ref.latency)
	ref.setItems(w)
	ref.setCues(w.moments)
	r.moves = ref.withMoves(r.moves)
	ref.moves = r.moves
	if settings := run.Trial.Settings; r.winner != nil && settings != nil && FaultsOf(run) <= someFaults {
		for i := range settings.Count() {
			for _, t := range settings.Simpler(run.Trial, i) {
				ref.simpler = append(ref.simpler, setup{t, r.Model(t)})
			}
		}
		r.events += uint64(len(ref.simpler)) * r.Setup
	}
	return ref
}

// percentile returns a percentile of some durations, or the fallback if there are none.
func percentile(all []time.Duration, percent int, fallback time.Duration) time.Duration {
	if len(all) == 0 {
		return fallback
	}
	slices.Sort(all)
	return max(all[len(all)*percent/100], 1)
}

// room returns the most events of a candidate. One with fewer faults may be longer.
func (ref *reference) room() uint64 {
	return min(3*ref.Outcome.Events+2000, ref.Outcome.Events+5000)
}

func (ref *reference) setItems(w *watcher) {
	for _, outage := range search.Outages(ref.Outcome.Faults) {
		isRefused := func(e sim.At) bool { return !ref.model.MayInject(e.Action) }
		_, isInHandler := outage[0].Action.(sim.CrashDuring)
		_, isReboot := outage[0].Action.(sim.ResetClock)
		isPlain := !isInHandler && !isReboot && !slices.ContainsFunc(outage, isRefused)
		ref.items = append(ref.items, item{outage: outage, isPlain: isPlain})
	}
	for _, f := range ref.Outcome.MessageFaults {
		outage := ref.outageLike(f.Name, w.messages[f.Name])
		ref.items = append(ref.items, item{outage: outage, message: &f, isPlain: outage != nil})
	}
	slices.SortStableFunc(ref.items, func(a, b item) int { return cmp.Compare(a.start(), b.start()) })
}

// outageLike returns a Block or a Hold that does to a message what the network has done, or nil. Unlike a message fault, it
// survives a change of the seed, and can grow to cover its neighbors.
func (ref *reference) outageLike(name sim.MessageName, m *message) sim.Schedule {
	if m == nil || m.previous == m.sent && m.sent > 0 { // no action fits between two messages of one handler
		return nil
	}
	link := sim.Block{Name: "m", Type: m.kind, From: []sim.NodeID{name.From}, To: []sim.NodeID{name.To}, OneWay: true}
	begin := sim.At{Time: m.previous + 1, Action: link}
	end := sim.At{Time: m.sent + 2, Action: sim.Heal{Name: link.Name}}
	switch len(m.arrivals) {
	case 0:
	case 1:
		begin.Time = max(begin.Time, m.sent.Add(-4*ref.latency))
		begin.Action = withLinks(sim.Hold{For: m.sent.Sub(begin.Time) + ref.latency}, link)
		end.Time = max(end.Time, m.arrivals[0].Add(-ref.latency))
	default: // no action duplicates a message
		return nil
	}
	if !ref.model.MayInject(begin.Action) {
		return nil
	}
	return sim.Schedule{begin, end}
}

// setCues sets the cues that servers have given, and the habits.
func (ref *reference) setCues(moments []moment) {
	counts := map[cue]int{}
	for _, m := range moments {
		c := m.loose(ref.model.Servers)
		counts[c]++
		switch {
		case counts[c] > 1 || c.node != anyServer || c.peer == itself:
		case c.kind == sim.BadgeSet:
			ref.roleCues = append(ref.roleCues, m.cue)
		default:
			ref.messageCues = append(ref.messageCues, m.cue)
		}
	}
	byRarity := func(a, b cue) int { return counts[a.loose(ref.model.Servers)] - counts[b.loose(ref.model.Servers)] }
	slices.SortStableFunc(ref.roleCues, byRarity)
	slices.SortStableFunc(ref.messageCues, byRarity)
	for _, i := range ref.items {
		if h, ok := ref.habitOf(i, moments); ok {
			ref.habits = append(ref.habits, h)
		}
	}
}

func (ref *reference) habitOf(i item, moments []moment) (h habit, ok bool) {
	if !i.isPlain || !ref.isServer(target(i.outage[0].Action)) {
		return h, false
	}
	at := i.start()
	move := i.outage[0].Action
	end, _ := slices.BinarySearchFunc(moments, at, func(m moment, t sim.Time) int { return cmp.Compare(m.at, t) })
	for _, m := range slices.Backward(moments[:end]) {
		if at.Sub(m.at) > ref.timeout/2 {
			break
		}
		if m.kind == sim.BadgeSet && m.node == target(move) {
			return habit{cue: m.cue, wait: at.Sub(m.at), move: move}, true
		}
	}
	return h, false
}

// withMoves returns a list with the plainest ways to cut a server off, and with the faults of the run, one of each shape.
func (ref *reference) withMoves(moves []sim.Action) []sim.Action {
	add := func(a sim.Action) {
		isKnown := slices.ContainsFunc(moves, func(other sim.Action) bool { return hasShape(other, a) })
		if !isKnown && ref.isServer(target(a)) {
			moves = append(slices.Clip(moves), a)
		}
	}
	for _, isOneWay := range []bool{false, true} {
		alone := sim.Block{Name: "m", From: []sim.NodeID{0}, To: ref.besides(0), OneWay: isOneWay}
		cut, hasOthers := asCut(alone)
		ways := []sim.Action{cut, alone, withLinks(sim.Hold{}, alone)}
		if i := slices.IndexFunc(ways, ref.model.MayInject); hasOthers && i >= 0 {
			add(ways[i])
		}
	}
	for _, i := range ref.items {
		if i.isPlain {
			add(i.outage[0].Action)
		}
	}
	return moves
}

// hasShape reports whether two faults differ only in their nodes and their sizes.
func hasShape(a, other sim.Action) bool {
	own, _ := links(a)
	others, _ := links(other)
	hasSameLinks := own.Type == others.Type && own.OneWay == others.OneWay && len(own.From)*len(own.To) == len(others.From)*len(others.To)
	return reflect.TypeOf(a) == reflect.TypeOf(other) && hasSameLinks
}

func (ref *reference) isServer(id sim.NodeID) bool { return id >= 0 && int(id) < ref.model.Servers }

// besides returns the servers other than some.
func (ref *reference) besides(ids ...sim.NodeID) (others []sim.NodeID) {
	for id := range sim.NodeID(ref.model.Servers) {
		if !slices.Contains(ids, id) {
			others = append(others, id)
		}
	}
	return others
}

// candidate returns a random candidate. Edits seldom get far from a run with many faults.
func (ref *reference) candidate(r *sim.Rand) candidate {
	shareOfNew := 0.4
	switch {
	case len(ref.items) > manyFaults:
		shareOfNew = 0.8
	case len(ref.items) > someFaults:
		shareOfNew = 0.5
	}
	switch {
	case len(ref.items) == 0:
		return candidate{trial: ref.afresh(ref.Trial, r)}
	case ref.winner != nil && len(ref.winner.lines) > 0 && r.Bool(0.5):
		return ref.vary(r)
	case len(ref.moves) > 0 && r.Bool(shareOfNew):
		return ref.playing(ref.own(), ref.invent(r), r)
	}
	return candidate{trial: ref.edit(r)}
}
