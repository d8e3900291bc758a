package untimed

import (
	"slices"

	"lightcone/sim"
)

// Reach lists what some runs have reached, each in the order of its first appearance.
type Reach struct {
	Roles        []string
	MessageTypes []string // that were sent to another node
	TimerKinds   []string // that were set; see TimerKind
}

func (r *Reach) add(o *outcome) {
	addName(&r.Roles, roleOf(o.to))
	for _, m := range o.sends {
		addName(&r.MessageTypes, messageType(m.value))
	}
	for _, timer := range o.to.timers {
		addName(&r.TimerKinds, TimerKind(timer.value))
	}
}

// maxNames limits each list of a Reach, since a role or a tag may contain a number.
const maxNames = 64

func addName(names *[]string, name string) {
	if name != "" && len(*names) < maxNames && !slices.Contains(*names, name) {
		*names = append(*names, name)
	}
}

// Wants implements sim.Chooser.
func (r *Reach) Wants(k sim.Kind) bool {
	return k == sim.Send || k == sim.BadgeSet || k == sim.TimerSet
}

// Observe adds what an event shows.
func (r *Reach) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.BadgeSet:
		addName(&r.Roles, e.Role)
	case e.Kind == sim.TimerSet:
		addName(&r.TimerKinds, TimerKind(e.Value))
	case e.From != e.To:
		addName(&r.MessageTypes, messageType(e.Value))
	}
}

// Survey returns what some long random runs reach, with losses, early timeouts and crashes. A protocol does not declare its
// message types, so this is how a search learns which ones it has missed. cfg must have no faults, properties or models of its own.
func Survey(cfg sim.Config) Reach {
	const (
		runs  = 24
		steps = 400
	)
	var reach Reach
	for seed := range uint64(runs) {
		cfg.Seed = seed
		cfg.Observers = []sim.Observer{&reach}
		w, err := sim.New(cfg)
		if err != nil {
			break
		}
		w.Steps(uint64(cfg.Nodes))
		r := sim.NewRand(seed, sim.ForStudy)
		// Calm runs reach the late phases of a protocol, and rough ones its recovery.
		faultShare := float64(seed%4) / 16
		for range steps {
			if !wander(w, &r, faultShare) {
				break
			}
		}
		w.Close()
	}
	return reach
}

// wander takes one step of a random run, and reports whether there can be another.
func wander(w *sim.World, r *sim.Rand, faultShare float64) bool {
	pending := w.Steer().Pending()
	if len(pending) > 4*MaxInFlight || len(pending) == 0 && !r.Bool(float64(4*faultShare)) {
		return false
	}
	if len(pending) == 0 || r.Bool(faultShare/8) {
		node := sim.NodeID(r.IntN(w.View().Nodes()))
		return w.Act(sim.Crash{Node: node}) == nil && w.Act(sim.Recover{Node: node}) == nil
	}
	next := pending[r.IntN(len(pending))]
	if !r.Bool(faultShare) {
		for _, p := range pending {
			if p.Due < next.Due {
				next = p
			}
		}
	}
	w.Steer().Advance(next.Due)
	if next.Kind == sim.Deliver && next.From != next.Node && r.Bool(faultShare) {
		cut := sim.Cut{From: []sim.NodeID{next.From}, To: []sim.NodeID{next.Node}}
		return w.Act(cut) == nil && w.Steer().Take(next.Link, next.Copy, false) == nil && w.Act(sim.Heal{}) == nil
	}
	return w.Steer().Take(next.Link, next.Copy, false) == nil
}
