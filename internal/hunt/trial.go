package hunt

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/search"
	examined "lightcone/internal/search/hunted"
	"lightcone/models/fault"
	"lightcone/sim"
)

// settings are the settings of a trial of a scenario.
type settings struct {
	swarm.Settings
	// diverges is when a trial of a guided swarm leaves the earlier run that it continues. It is 0 for an independent one.
	diverges sim.Time
	// liveness says that the trial may only leave out faults of its seed, since other edits turn off liveness properties.
	liveness bool

	plain bool // it is one of a swarm's runs of the scenario as written

	attack   *attack // nil unless the adversary has yet to choose faults
	style    uint64  // of the adversary, if the settings call for it
	recovers bool    // see scenario.Edits.Recovers

	burst examined.Burst
}

// replaced returns the settings of a simpler trial with other values for the scenario. The clients keep their burst.
func (s settings) replaced(other swarm.Settings) settings {
	return settings{Settings: other, burst: s.burst}
}

func settingsOf(t search.Trial) settings { return t.Settings.(settings) }

// guides reports whether a swarm learns from the states of the run. The adversary reaches new states with ease, and its runs
// would crowd out the rare states from which the hardest bugs are found.
func (s settings) guides() bool { return !s.plain && !s.Attacked() }

// Count implements search.Settings. The last setting is the burst.
func (s settings) Count() int { return s.Choices() + 1 }

// Simpler implements search.Settings. It reduces the number of nodes, or restores one of the scenario's own settings, or
// removes the burst.
func (s settings) Simpler(t search.Trial, i int) (all []search.Trial) {
	if i == s.Choices() {
		if s.burst.Writes == 0 {
			return nil
		}
		s.burst = examined.Burst{}
		t.Settings = s
		return []search.Trial{t}
	}
	for _, simpler := range s.Settings.Simpler(i) {
		all = append(all, withSettings(t, simpler)...)
	}
	return all
}

// savedStyle returns the adversary's style as a repro stores it.
func (s settings) savedStyle() *uint64 {
	if !s.Attacked() {
		return nil
	}
	return &s.style
}

// changesFaults reports whether the settings change the scenario's faults, which may leave one without effect.
func (s settings) changesFaults() bool {
	return slices.ContainsFunc(s.Set(), func(set string) bool { return strings.HasPrefix(set, "faults") })
}

// withSettings returns trials like t with other settings. If those have fewer nodes, it returns several, each of which
// drops different nodes.
func withSettings(t search.Trial, other swarm.Settings) (all []search.Trial) {
	const limit = 5
	was := sim.NodeID(settingsOf(t).Scenario.NodeCount())
	is := sim.NodeID(other.Scenario.NodeCount())
	t.Settings = settingsOf(t).replaced(other)
	if is == was {
		return []search.Trial{t}
	}
	for turn := sim.NodeID(0); turn == 0 || turn < min(was, limit) && other.Alike(); turn++ {
		c := t
		c.Faults = renumbered(t.Faults, other.Scenario.Population(), func(id sim.NodeID) sim.NodeID {
			switch {
			case id >= was:
				return id - was + is
			case (id+turn)%was >= is:
				return sim.Nobody
			}
			return (id + turn) % was
		})
		all = append(all, c)
	}
	return all
}

// drawn returns the trial of the given settings and seed, with its faults sampled from that seed.
func drawn(s swarm.Settings, seed uint64) (search.Trial, error) {
	faults, err := s.Scenario.DrawFaults(seed)
	return search.Trial{
		Seed:     seed,
		Settings: settings{Settings: s},
		Edited:   s.Strain() > swarm.Mild,
		Faults:   faults.Schedule(),
		Until:    sim.Time(s.Scenario.Duration),
	}, err
}

// aimed is like drawn, but may add crashes that wait for a vulnerable moment, such as an unsynced write (see
// fault.AimedCrash).
func aimed(s swarm.Settings, seed uint64) (search.Trial, error) {
	t, err := drawn(s, seed)
	t.Faults = search.Merge(t.Faults, s.AimedCrashes(seed).Schedule())
	return t, err
}

// planOf returns the run of a trial that has settings.
func planOf(t search.Trial) (p *scenario.Plan, err error) {
	s := settingsOf(t).Scenario
	if t.Edited {
		p, err = s.Edited(t.Seed, editsOf(t))
	} else {
		p, err = s.Plan(t.Seed)
	}
	if err == nil && t.MaxEvents > 0 {
		p.Config.Limits.Events = min(p.Config.Limits.Events, t.MaxEvents)
	}
	return p, err
}

func editsOf(t search.Trial) scenario.Edits {
	e := scenario.Edits{
		Faults:   fault.Plan(t.Faults),
		Until:    t.Until,
		Branches: t.Branches,
		Choices:  t.Choices,
		Mishaps:  t.MessageFaults,
		Rough:    t.AllMessageFaultsFrom,
		Early:    settingsOf(t).Attacked(),
		Recovers: settingsOf(t).recovers,
		Burst:    settingsOf(t).burst,
	}
	if !settingsOf(t).Scenario.Network.Forgetful() { // its message faults cannot be removed
		e.Mishaps = nil
	}
	if t.Operations == nil {
		return e
	}
	e.Operations = make([][]uint64, clientsOf(t))
	for _, op := range t.Operations {
		if op.Client < len(e.Operations) { // simpler settings may have fewer clients
			e.Operations[op.Client] = append(e.Operations[op.Client], op.Number)
		}
	}
	return e
}

// trialOfPlan is the inverse of planOf.
func trialOfPlan(p *scenario.Plan, s settings) search.Trial {
	t := search.Trial{Seed: p.Seed, Settings: s, Faults: p.Faults.Schedule()}
	e := p.Edits()
	if e == nil {
		return t
	}
	s.recovers = e.Recovers
	s.burst = e.Burst
	t.Settings = s
	t.Edited = true
	t.Faults = e.Faults.Schedule()
	t.Until = e.Until
	t.Branches = e.Branches
	t.Choices = e.Choices
	t.MessageFaults = e.Mishaps
	t.AllMessageFaultsFrom = e.Rough
	if e.Operations != nil {
		t.Operations = []search.Operation{}
	}
	for client, numbers := range e.Operations {
		for _, number := range numbers {
			t.Operations = append(t.Operations, search.Operation{Client: client, Number: number})
		}
	}
	return t
}

func clientsOf(t search.Trial) int {
	s := settingsOf(t).Scenario
	return s.Population() - s.NodeCount()
}

// resampled returns t with newly sampled faults from a time on. Outages in progress end as they would have.
func resampled(t search.Trial, from sim.Time, seed uint64) (search.Trial, error) {
	other, err := settingsOf(t).Scenario.DrawFaults(seed)
	return withFaultsFrom(t, from, seed, other.Schedule()), err
}

// withFaultsFrom is like resampled, given the faults that the seed has sampled.
func withFaultsFrom(t search.Trial, from sim.Time, seed uint64, sampled sim.Schedule) search.Trial {
	all := search.Outages(t.Faults)
	all = all[:search.Begun(all, from)]
	later := search.Outages(sampled)
	for i, o := range later[search.Begun(later, from):] {
		if o[0].Time < t.Until {
			all = append(all, adopted(t, o, seed+uint64(i)))
		}
	}
	t.Faults = search.Merge(all...)
	return t
}

// adopted renames a fault copied from another run, so that its name does not clash with a fault in t.
func adopted(t search.Trial, o sim.Schedule, number uint64) sim.Schedule {
	return renamed(o, settingsOf(t).Scenario.Population(), "f"+strconv.FormatUint(number%1e9, 36))
}

// permuted returns t with its faults on other servers, if the servers are interchangeable.
func permuted(t search.Trial, r *sim.Rand) search.Trial {
	s := settingsOf(t)
	if !s.Alike() {
		return t
	}
	places := r.Perm(s.Scenario.NodeCount())
	t.Faults = renumbered(t.Faults, s.Scenario.Population(), func(id sim.NodeID) sim.NodeID {
		if int(id) >= len(places) {
			return id
		}
		return sim.NodeID(places[id])
	})
	return t
}

// withoutIdleClients removes trailing clients that have no operations. The others keep their numbers, and therefore their
// random choices.
func withoutIdleClients(t search.Trial) (search.Trial, bool) {
	needed := 1
	for _, op := range t.Operations {
		needed = max(needed, op.Client+1)
	}
	if t.Operations == nil || needed >= clientsOf(t) {
		return t, false
	}
	fewer, err := settingsOf(t).With(fmt.Sprint("clients.count=", needed))
	t.Settings = settingsOf(t).replaced(fewer)
	return t, err == nil
}

// withShortNames names the faults f1, f2 and so on.
func withShortNames(t search.Trial) (search.Trial, bool) {
	all := search.Outages(t.Faults)
	for i := range all {
		all[i] = renamed(all[i], settingsOf(t).Scenario.Population(), fmt.Sprint("f", i+1))
	}
	t.Faults = search.Merge(all...)
	return t, true
}

// forLeads identifies the random stream of a swarm's guidance. Package search uses the next two.
const forLeads uint64 = 0x60
