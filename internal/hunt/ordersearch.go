package hunt

import (
	"cmp"
	"slices"
	"sort"

	"lightcone/internal/search"
	"lightcone/sim"
)

// These constants limit the search for the message reorderings that a failure depends on.
const (
	maxOvertakings = 3  // reorderings listed in a failure summary
	maxSuspects    = 30 // late messages that are tested, from the failure backwards
	maxBranchings  = 8  // late messages that are also tested in reseeded reruns
	orderBranches  = 8  // reseeded reruns with and without the reordering
	lookBack       = 64 // deliveries to a node that a message is compared with
)

// lateMessage is a message delivery, with the deliveries of later-sent messages that arrived before it.
type lateMessage struct {
	delivery   int
	overtakers []int
}

// orderSearch finds the message reorderings that a minimized failure depends on.
type orderSearch struct {
	*Shrunk
	runner
	past *causalPast
	err  error
}

// overtakings returns the few message reorderings that the failure depends on. It tests each candidate by rerunning
// with the late message delivered in order. Any such change may hide a failure by luck, since it shifts all later
// events. The reordering must therefore also make the failure more likely in reseeded reruns, unless shrinking has
// already shown that the message's delay is needed.
func (s *orderSearch) overtakings() (found []overtaking) {
	t, branchings := s.Outcome.Trace, 0
	for _, m := range s.suspects() {
		if len(found) == maxOvertakings || s.err != nil {
			break
		}
		late, first := &t.Events[m.delivery], m.overtakers[0]
		if s.fails(m.delivery, first, 0) {
			continue
		}
		if !slices.ContainsFunc(s.rest.messageFaults, func(x messageFault) bool { return x.name == late.Name() }) {
			branchings++
			if branchings > maxBranchings || !s.raisesOdds(m) {
				continue
			}
		}
		// Find the last overtaking message that must arrive after the late message for the run to pass.
		others := m.overtakers[1:]
		k := sort.Search(len(others), func(k int) bool { return s.fails(m.delivery, others[k], 0) })
		found = append(found, overtaking{&t.Events[m.overtakers[k]], late})
	}
	return found
}

// suspects returns the last messages that were overtaken before the failure, those in its causal past first. An invariant can
// also depend on the state of nodes that the failing node has not heard from.
func (s *orderSearch) suspects() []lateMessage {
	t, order := s.Outcome.Trace, s.past.order
	delivered := make([][]int, t.Header.Nodes)
	var all []lateMessage
	for i := range s.past.last + 1 {
		e := &t.Events[i]
		if e.Kind != sim.Deliver || e.From == e.To || order.Sent(i) < 0 {
			continue
		}
		m, earlier := lateMessage{delivery: i}, delivered[e.To]
		for _, k := range earlier[max(0, len(earlier)-lookBack):] {
			if order.Sent(k) > order.Sent(i) && (t.Events[k].From == e.From || order.HappenedBefore(order.Sent(i), order.Sent(k))) {
				m.overtakers = append(m.overtakers, k)
			}
		}
		delivered[e.To] = append(earlier, i)
		if len(m.overtakers) > 0 {
			all = append(all, m)
		}
	}
	slices.Reverse(all)
	inPast := slices.DeleteFunc(slices.Clone(all), func(m lateMessage) bool { return !s.past.has(m.delivery) })
	all = append(inPast, slices.DeleteFunc(all, func(m lateMessage) bool { return s.past.has(m.delivery) })...)
	return all[:min(len(all), maxSuspects)]
}

// raisesOdds reports whether reseeded runs fail significantly more often with the reordering than without it.
func (s *orderSearch) raisesOdds(m lateMessage) bool {
	rise := 0
	for seed := uint64(1); seed <= orderBranches; seed++ {
		if s.fails(m.delivery, -1, seed) && !s.fails(m.delivery, m.overtakers[0], seed) {
			rise++
		}
	}
	return 4*rise >= orderBranches
}

// fails reruns the minimized run and reports whether the same check fails. If before is not -1, the late message is
// delivered just ahead of the delivery with that index. If seed is not 0, the run is reseeded just after the message's
// original arrival.
func (s *orderSearch) fails(late, before int, seed uint64) bool {
	t := s.Outcome.Trace
	p, err := s.Outcome.Plan.Again()
	if err != nil {
		s.err = err
		return true
	}
	e := &t.Events[late]
	if before >= 0 {
		p.Config.Network = hurried{p.Config.Network, e.Name(), int(e.Copy), t.Events[before].Time - 1}
	}
	if seed != 0 {
		p.Config.Faults = append(p.Config.Faults, sim.Schedule{{Time: e.Time + 1, Action: sim.Reseed{Seed: seed}}})
	}
	p.Config.Limits.Events = min(p.Config.Limits.Events, search.Room(s.Outcome.Result.Events))
	o, err := s.execute(p)
	s.err = cmp.Or(s.err, err)
	return err != nil || outcomeOf(&detail{Outcome: o}, o.Verdicts, sim.Undecided).Shows(symptomOf(s.rest.verdict).String())
}

// hurried is a network in which one copy of one message arrives at a given time.
type hurried struct {
	sim.Network
	name    sim.MessageName
	copy    int
	arrival sim.Time
}

func (n hurried) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	copies := n.Network.Route(dst, p, r)
	if i := len(dst) + n.copy; p.Name() == n.name && i < len(copies) {
		copies[i].Delay = max(n.arrival.Sub(p.Now), 0)
	}
	return copies
}

func (n hurried) CloneNetwork() sim.Network {
	if c, ok := n.Network.(sim.NetworkCloner); ok {
		n.Network = c.CloneNetwork()
	}
	return n
}
