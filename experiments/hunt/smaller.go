package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/swarm"
	"lightcone/models/fault"
	"lightcone/sim"
)

// This file has the shrinking passes.

// shortSummary is the length, in lines, at which a failure summary is short enough that shrinking stops retrying with
// more seeds.
const shortSummary = 2

// sooner tries to end the run earlier: at half the time of the failure, shortly after the failure, or at three quarters of
// the run's length.
func (s *search) sooner() {
	ending := func(end sim.Time) change {
		t := s.best.trial
		t.Until, t.Faults, t.Branches = end, before(t.Faults, end), before(t.Branches, end)
		return change{trial: t}
	}
	for {
		o := s.best.outcome
		var changes []change
		for _, end := range []sim.Time{o.FellAt() / 2, o.FellAt() + o.FellAt()/8, o.Result.Now * 3 / 4} {
			if end > 0 && end < o.Result.Now {
				changes = append(changes, ending(end))
			}
		}
		if !s.tryEach(changes...) {
			return
		}
	}
}

// skipping returns the smallest failing run so far with the time span [from, to) cut out, along with the outages inside
// that span.
func (s *search) skipping(from, to sim.Time) change {
	t := s.best.trial
	at := func(u sim.Time) sim.Time { return u - min(max(u-from, 0), to-from) }
	all := slices.DeleteFunc(outages(t.Faults), func(o fault.Plan) bool {
		_, waits := o[0].Action.(fault.AimedCrash)
		lasts := waits || len(o) == 1 && sim.Undo(o[0].Action) != nil
		return o[0].Time > from && o[len(o)-1].Time < to && !lasts
	})
	t.Faults, t.Branches, t.Until = retimed(fault.Merge(all...), at), retimed(t.Branches, at), at(cmp.Or(t.Until, s.best.outcome.Result.Now+1))
	return change{t, from}
}

// shorter tries to shorten the run by cutting out its start, and much of each long gap between faults.
func (s *search) shorter() {
	const least = sim.Time(10 * time.Millisecond) // shorter waits are not worth a run
	for end := s.best.outcome.Result.Now; end > least && !s.best.Rigid(); end = s.best.outcome.Result.Now {
		changes := []change{s.skipping(0, end*7/8), s.skipping(0, end*3/4), s.skipping(0, end/2), s.skipping(end/8, end/2), s.skipping(end/2, end*3/4)}
		from := sim.Time(0)
		for _, e := range s.best.Faults {
			if wait := e.Time - from; wait > max(end/4, least) {
				changes = append(changes, s.skipping(from+wait/2, e.Time))
			}
			from = e.Time
		}
		if !s.tryEach(changes...) {
			return
		}
	}
}

// earlier moves each fault and repair as early as possible while the run still fails, to a precision of about 1/16.
func (s *search) earlier() {
	if s.best.Pinned() {
		return
	}
	for i := 0; i < len(s.best.Faults) && (i == 0 || !s.best.Rigid()); i++ { // moving the first entry moves them all, and keeps the gaps between them
		for i < len(s.best.Faults) && s.tryEach(s.advancing(i)...) {
		}
	}
	s.sooner()
}

// advancing returns candidates in which the i-th entry of the plan comes earlier, the earliest first. For each
// distance, there are two candidates: one moves the entry together with all later entries, and the other moves it
// alone. The order of the entries does not change.
func (s *search) advancing(i int) (changes []change) {
	const least = sim.Time(100 * time.Microsecond)
	at, previous := s.best.Faults[i].Time, sim.Time(0)
	if i > 0 {
		previous = s.best.Faults[i-1].Time
	}
	gap := at - previous
	for _, by := range []sim.Time{gap - gap/64, gap - gap/4, gap / 2, gap / 4, gap / 8, gap / 16} {
		if by < max(at/16, least) {
			break
		}
		changes = append(changes, s.skipping(at-by, at))
		if t := s.best.trial; !t.Rigid() {
			t.Faults = slices.Clone(t.Faults)
			t.Faults[i].Time -= by
			changes = append(changes, change{t, at - by})
		}
	}
	return changes
}

// fewerFaults removes faults together with their repairs.
func (s *search) fewerFaults(parts int) {
	thin(s, parts, func() []fault.Plan { return outages(s.best.Faults) }, func(all []fault.Plan, from, to int) change {
		t := s.best.trial
		t.Faults = fault.Merge(slices.Concat(all[:from], all[to:])...)
		return change{t, all[from][0].Time}
	})
}

// plainer tries to reduce the number of nodes and to restore the scenario's own settings.
func (s *search) plainer() {
	for i := range s.best.Choices() {
		var changes []change
		for _, simpler := range s.best.Simpler(i) {
			changes = append(changes, s.best.with(simpler)...)
		}
		s.tryEach(changes...)
	}
}

// with returns candidates that run t with other settings. If the new settings have fewer nodes, it returns several
// candidates, each dropping different nodes.
func (t trial) with(other swarm.Settings) (changes []change) {
	const most = 5
	was, is := sim.NodeID(t.Scenario.NodeCount()), sim.NodeID(other.Scenario.NodeCount())
	t.Settings = other
	if is == was {
		return []change{{trial: t}}
	}
	for turn := sim.NodeID(0); turn == 0 || turn < min(was, most) && t.Alike(); turn++ {
		c := change{trial: t}
		c.Faults = renumbered(t.Faults, other.Scenario.Population(), func(id sim.NodeID) sim.NodeID {
			switch {
			case id >= was:
				return id - was + is
			case (id+turn)%was >= is:
				return sim.Nobody
			}
			return (id + turn) % was
		})
		changes = append(changes, c)
	}
	return changes
}

// calm tries to remove all message faults from the failing run at once.
func (s *search) calm() {
	if t := s.best.trial; len(s.best.messageFaults) > 0 {
		t.Mishaps = []sim.MessageName{}
		s.tryEach(change{trial: t})
	}
}

// afresh tries new runs with the same settings, no message faults, and at most the given number of newly sampled
// faults. A failure that depends on many message faults can usually be triggered in a simpler way too.
func (s *search) afresh(runs, faults int) {
	t := s.best.trial
	if len(s.best.messageFaults) <= shortSummary || len(t.Faults) == 0 || t.Rigid() {
		return
	}
	t.Mishaps, t.Until = []sim.MessageName{}, max(t.Until, min(2*t.Until, sim.Time(t.Scenario.Duration)))
	s.try(runs, func(i int) change {
		r := sim.NewRand(t.seed, sim.ForStudy, forLuck, uint64(i), 1)
		other, _ := t.anew(0, r.Uint64()>>32) // if sampling fails, there are no faults
		all := outages(other.Faults)
		other.Faults = fault.Merge(all[:min(len(all), faults)]...)
		return change{trial: other}
	})
}

// fewerMessageFaults removes individual message faults.
func (s *search) fewerMessageFaults(parts int) {
	thin(s, parts, func() []messageFault { return s.best.messageFaults }, func(all []messageFault, from, to int) change {
		t := s.best.trial
		t.Mishaps = []sim.MessageName{}
		for _, m := range slices.Concat(all[:from], all[to:]) {
			t.Mishaps = append(t.Mishaps, m.name)
		}
		return change{t, all[from].at}
	})
}

// operation identifies an operation that a client started.
type operation struct {
	client int
	number uint64 // its position in the client's workload
	at     sim.Time
}

// operations returns the client operations of the smallest failing run so far, ordered by client.
func (s *search) operations() (all []operation) {
	b := &s.best
	if b.outcome.Account.Operations != nil {
		return s.listed()
	}
	if b.Scenario.System() != nil {
		return s.unrecorded()
	}
	asked := make([]int, b.Scenario.Clients.Count)
	for _, op := range b.outcome.History {
		c := op.Client%b.Scenario.Population() - b.Scenario.NodeCount()
		if b.Operations == nil {
			all = append(all, operation{c, uint64(asked[c]), op.Invoke})
		} else if asked[c] < len(b.Operations[c]) { // a restarted client repeats some operations
			all = append(all, operation{c, b.Operations[c][asked[c]], op.Invoke})
		}
		asked[c]++
	}
	slices.SortStableFunc(all, func(a, b operation) int { return cmp.Compare(a.client, b.client) })
	return all
}

// unrecorded estimates the client operations of a run that keeps no history. It assumes that each client started up to
// twice the average number, at an even pace. Overestimating is harmless, since shrinking first removes the operations
// that never happened.
func (s *search) unrecorded() (all []operation) {
	const most = 100_000
	b := &s.best
	asked, clients := b.outcome.Asked(), b.Scenario.Clients.Count
	if asked > most {
		return nil
	}
	numbers := make([]uint64, min(asked, 2*asked/clients+10))
	for i := range numbers {
		numbers[i] = uint64(i)
	}
	for c := range clients {
		if b.Operations != nil {
			numbers = b.Operations[c]
		}
		for _, n := range numbers {
			all = append(all, operation{c, n, b.outcome.Result.Now / sim.Time(numbers[len(numbers)-1]+1) * sim.Time(n)})
		}
	}
	return all
}

// fewerOperations removes client operations.
func (s *search) fewerOperations(parts int) {
	if s.best.Scenario.Clients == nil {
		return
	}
	thin(s, parts, s.operations, func(all []operation, from, to int) change {
		t := s.best.trial
		t.Operations = make([][]uint64, t.Scenario.Clients.Count)
		for _, op := range slices.Concat(all[:from], all[to:]) {
			t.Operations[op.client] = append(t.Operations[op.client], op.number)
		}
		return change{t, all[from].at}
	})
}

// fewerClients removes trailing clients that have no operations. The others keep their numbers, and therefore their
// random choices.
func (s *search) fewerClients() {
	t := s.best.trial
	n := len(t.Operations)
	for n > 1 && len(t.Operations[n-1]) == 0 {
		n--
	}
	if n == len(t.Operations) {
		return
	}
	if fewer, err := t.With(fmt.Sprint("clients.count=", n)); err == nil {
		t.Settings, t.Operations = fewer, t.Operations[:n]
		s.tryEach(change{trial: t})
	}
}

// named replaces the roles in faults, such as leader, with the nodes that were hit. A fault that waited for its role
// came just after a handler, so named also tries each fault one nanosecond later.
func (s *search) named() {
	exact, after := s.best.trial, s.best.trial
	exact.Faults = happened(s.best.outcome)
	after.Faults = retimed(exact.Faults, func(u sim.Time) sim.Time { return u + 1 })
	s.tryEach(change{trial: exact}, change{trial: after})
}

// tidy gives faults short names and round times.
func (s *search) tidy() {
	t, all := s.best.trial, outages(s.best.Faults)
	for i := range all {
		all[i] = renamed(all[i], t.Scenario.Population(), fmt.Sprint("f", i+1))
	}
	t.Faults = fault.Merge(all...)
	s.tryEach(change{trial: t})
	for i := 0; i < len(s.best.Faults) && !t.Rigid(); i++ {
		t, was := s.best.trial, s.best.Faults[i].Time
		units := slices.DeleteFunc([]sim.Time{1e7, 1e6, 1e5, 1e3}, func(unit sim.Time) bool { return unit > was/10 })
		s.try(len(units), func(k int) change {
			round, c := (was+units[k]-1)/units[k]*units[k], change{trial: t}
			c.Faults = retimed(t.Faults, func(u sim.Time) sim.Time {
				if u < was {
					return u
				}
				return max(u, round+min(u-was, 1)) // keep later entries later
			})
			return c
		})
	}
}

// listed returns the client operations of a run whose system lists them.
func (s *search) listed() (all []operation) {
	for client, numbers := range s.best.outcome.Account.Operations {
		for _, n := range slices.Sorted(slices.Values(numbers)) {
			all = append(all, operation{client: client, number: n})
		}
	}
	return all
}
