package starterhunt

import (
	"fmt"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/faults"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/sim"
)

// Acting returns those of the added kinds that can act in a hunt from [Of], and a warning for each requested kind that cannot.
// It runs a few seeds to learn what the protocol does. The hunt keeps all of its faults, since a rare run may do more.
func Acting(hunt *scenario.Scenario, added kinds.List) (acting kinds.List, warnings []string) {
	p := pilotOf(hunt)
	for _, k := range added {
		switch why := p.obstacle(k, hunt, added); {
		case why == "":
			acting = append(acting, k)
		case onRequest.Has(k):
			warnings = append(warnings, fmt.Sprintf("the hunt does not test %v, since %s", k, why))
		}
	}
	return acting, warnings
}

// pilot records what happened in the first runs of a hunt.
type pilot struct {
	sends, overtakes, falsifiable, writes, readsWall bool
}

// pilotOf runs fixed seeds, so that the list of faults does not depend on the seeds of the hunt.
func pilotOf(hunt *scenario.Scenario) (p pilot) {
	const setup = 300 // the cost of a run without events, in events
	budget := uint64(5_000 + 100*hunt.Population())
	for seed, spent := uint64(1), uint64(0); spent < budget; seed++ {
		plan, err := hunt.Plan(seed)
		if err != nil {
			break // the hunt reports it
		}
		plan.Config.Limits.Events = min(plan.Config.Limits.Events, budget-spent)
		plan.Config.Observers = append(plan.Config.Observers, p.observer(hunt.NodeCount()))
		w, err := sim.New(plan.Config)
		if err != nil {
			break
		}
		result := w.Run()
		spent += setup + result.Events
		p.writes = p.writes || result.Stats.Writes > 0
		p.readsWall = p.readsWall || w.WallRead()
	}
	return p
}

// observer returns the observer of the messages of one run.
func (p *pilot) observer(servers int) sim.ObserverFunc {
	latest := map[[2]sim.NodeID]uint64{} // the highest message number delivered on each link
	return func(e *sim.Event) {
		switch {
		case e.From == e.To: // no message, or one that stays off the network
		case e.Kind == sim.Send:
			p.sends = true
			switch e.Value.(type) {
			case fault.Falsifiable, network.Corruptible, sim.Words:
				p.falsifiable = p.falsifiable || int(e.From) < servers
			}
		case e.Kind == sim.Deliver:
			link := [2]sim.NodeID{e.From, e.To}
			p.overtakes = p.overtakes || e.K < latest[link]
			latest[link] = max(latest[link], e.K)
		}
	}
}

// obstacle returns why a kind of fault cannot act, or "".
func (p pilot) obstacle(k kinds.Kind, hunt *scenario.Scenario, added kinds.List) string {
	for _, key := range faults.Needs(k) {
		if hunt.Document().Given(key) == nil {
			return key + " is 0"
		}
	}
	needsMessages := kinds.List{kinds.Late, kinds.Lost, kinds.Duplicated, kinds.Partitions, kinds.Lies}
	needsWrites := kinds.List{kinds.SlowWrites, kinds.TornWrites, kinds.LostDisks, kinds.CorruptDisks}
	switch {
	case needsMessages.Has(k) && !p.sends:
		return "no node sends a message"
	case needsWrites.Has(k) && !p.writes:
		return "no node writes to its disk"
	case k == kinds.Reordered && !p.overtakes:
		return "no message overtakes another"
	case k == kinds.WallSteps && !p.readsWall:
		return "no node reads its wall clock"
	case k == kinds.TornWrites && !added.Has(kinds.CrashRecovery):
		return "no node restarts after a crash"
	case k == kinds.Lies && !p.falsifiable:
		return "no message implements fault.Falsifiable; a liar only drops, repeats and delays messages"
	}
	return ""
}
