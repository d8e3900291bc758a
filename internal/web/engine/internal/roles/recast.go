package roles

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/runlog"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Unmatched lists the parts of a cast for which another protocol has no counterpart.
type Unmatched struct {
	Nodes   []int      // such as a view service
	Actions []sim.Time // the times of the actions that the second run lacks, wholly or in part
}

// Recast returns the overrides that aim the actions of a cast at another protocol. plan returns the run of that protocol with
// some overrides.
//
// Its leader at the time of an action depends on the earlier actions, so each action takes one run up to its time.
func (c *Cast) Recast(plan func(overrides []string) (*scenario.Plan, error)) ([]string, Unmatched, error) {
	overrides := make([][]string, len(c.Actions))
	for i, a := range c.Actions {
		overrides[i] = a.removal()
	}
	p, err := plan(slices.Concat(overrides...))
	if err != nil {
		return nil, Unmatched{}, err
	}
	pairs := pairInOrder(c.Nodes, nodesOf(p))
	unmatched := Unmatched{Nodes: pairs.unpaired(slices.Concat(c.Nodes.Replicas, c.Nodes.Helpers, c.Nodes.Clients))}
	for i, a := range c.Actions {
		if i > 0 {
			if p, err = plan(slices.Concat(overrides...)); err != nil {
				return nil, Unmatched{}, err
			}
		}
		leader, err := leaderBefore(p, a.At)
		if err != nil {
			return nil, Unmatched{}, err
		}
		pairs.pair(a.Leader, leader, a.At)
		overrides[i] = pairs.translate(a)
		if slices.Equal(overrides[i], a.removal()) || slices.ContainsFunc(a.Targets, pairs.sparesANode) {
			unmatched.Actions = append(unmatched.Actions, a.At)
		}
	}
	return slices.Concat(overrides...), unmatched, nil
}

func (a Action) removal() []string { return []string{a.Path + "=null"} }

func leaderBefore(p *scenario.Plan, at sim.Time) (int, error) {
	log := runlog.New(p.Scenario.Declaration().LeadingRole())
	cfg := p.Config
	cfg.Observers = append(slices.Clip(cfg.Observers), log)
	w, err := sim.New(cfg)
	if err != nil {
		return 0, err
	}
	defer w.Close()
	w.RunUntil(at)
	return int(log.LastElected(at - 1)), nil
}

// pairing gives the nodes of the first run their partners in the second.
type pairing struct {
	first, second Nodes
	partner       map[int]int
	faultyUntil   map[int]sim.Time // until then, a node keeps its partner, so that a repair finds it
}

func pairInOrder(first, second Nodes) *pairing {
	p := &pairing{first: first, second: second, partner: map[int]int{}, faultyUntil: map[int]sim.Time{}}
	zip := func(own, others []int) {
		for i := range min(len(own), len(others)) {
			p.partner[own[i]] = others[i]
		}
	}
	zip(first.Replicas, second.Replicas)
	zip(first.Helpers, second.Helpers)
	zip(first.Clients, second.Clients)
	return p
}

// pair makes the two leaders partners, unless either of them is faulty.
func (p *pairing) pair(leader, otherLeader int, now sim.Time) {
	former, isPaired := p.partner[leader]
	if !isPaired || now < p.faultyUntil[leader] {
		return
	}
	for _, id := range p.first.Replicas {
		if partner, ok := p.partner[id]; ok && partner == otherLeader && now >= p.faultyUntil[id] {
			p.partner[id] = former
			p.partner[leader] = otherLeader
			return
		}
	}
}

// unpaired returns those of some nodes that have no partner.
func (p *pairing) unpaired(nodes []int) (alone []int) {
	for _, id := range nodes {
		if _, ok := p.partner[id]; !ok {
			alone = append(alone, id)
		}
	}
	return alone
}

// sparesANode reports whether a target hits fewer nodes in the second run. The sides of a partition or a link only say who cannot
// reach whom, so they may be smaller.
func (p *pairing) sparesANode(target Target) bool {
	isSide := slices.Contains([]string{"from", "to", "peers"}, target.Key)
	return !isSide && p.unpaired(target.Nodes) != nil
}

// translate returns the overrides for one action. It removes an action on a node without a partner, such as a view service.
func (p *pairing) translate(a Action) (overrides []string) {
	for _, target := range a.Targets {
		isOtherEnd := target.Key == "to" || target.Key == "peers"
		var nodes []int
		for _, id := range target.Nodes {
			if !isOtherEnd {
				p.faultyUntil[id] = a.Until
			}
			if partner, ok := p.partner[id]; ok {
				nodes = append(nodes, partner)
			}
		}
		if p.first.Helpers == nil && target.Key == p.largerSide(a) {
			nodes = append(nodes, p.second.Helpers...) // a leader that is cut off must not reach them either
		}
		if nodes == nil {
			return a.removal()
		}
		value := strings.Join(prose.Strings(nodes, strconv.Itoa), ", ")
		if target.IsList {
			value = "[" + value + "]"
		}
		overrides = append(overrides, fmt.Sprintf("%s.%s=%s", a.Path, target.Key, value))
	}
	return overrides
}

// largerSide returns the key of the larger side if an action divides all replicas into two, and otherwise "".
func (p *pairing) largerSide(a Action) string {
	sides := map[string][]int{}
	for _, target := range a.Targets {
		sides[target.Key] = target.Nodes
	}
	from, to := sides["from"], sides["to"]
	isLeftOut := func(id int) bool { return !slices.Contains(from, id) && !slices.Contains(to, id) }
	switch {
	case from == nil || slices.ContainsFunc(p.first.Replicas, isLeftOut):
		return ""
	case len(from) > len(to):
		return "from"
	}
	return "to"
}
