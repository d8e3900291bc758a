package swarm

import (
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/faults"
	"lightcone/sim"
)

// Set returns the settings as overrides, key=value.
func (s Settings) Set() []string { return s.sets(true) }

// BesidePlan is like Set, but omits the overrides that affect only the sampled faults or the run's length. Those do not
// matter once a run's faults and end time are fixed.
func (s Settings) BesidePlan() []string { return s.sets(false) }

func (s Settings) sets(planned bool) []string {
	sets := []string{}
	for i, k := range s.picks {
		if c := &s.space.choices[i]; k != asWritten && (planned || !c.planned) {
			sets = append(sets, c.options[k].sets...)
		}
	}
	sets = append(sets, s.more...)
	// If two overrides set the same key, the later one wins.
	for i := len(sets) - 1; i >= 0; i-- {
		key, _, _ := strings.Cut(sets[i], "=")
		if !strings.HasSuffix(key, "[]") && slices.ContainsFunc(sets[i+1:], func(set string) bool { return strings.HasPrefix(set, key+"=") }) {
			sets = slices.Delete(sets, i, i+1)
		}
	}
	return sets
}

// With returns s with one more key=value override. The override is not one of the sampled options, so Near and Simpler
// do not preserve it.
func (s Settings) With(set string) (Settings, error) {
	with, err := s.Scenario.With(set)
	s.Scenario, s.more = with, append(slices.Clip(s.more), set)
	return s, err
}

// Strain returns how harsh the settings are: the highest level among the selected options.
func (s Settings) Strain() Strain {
	most := s.strain
	for i, k := range s.picks {
		if k != asWritten {
			most = max(most, s.space.choices[i].options[k].strain)
		}
	}
	return most
}

// Alike reports whether the nodes are interchangeable as targets of faults.
func (s Settings) Alike() bool {
	own := s.space.scenario
	namesServers := func(f scenario.Fault) bool {
		return faults.NamesNodes(&f) && !(f.Kind == "crash" && faults.HitsClients(own.Scenario, &f))
	}
	return s.Scenario.Domains == nil && s.Scenario.Hosts() == nil && !slices.ContainsFunc(own.Faults, namesServers)
}

// Rigid reports whether the scenario fixes the duration or start time of some fault. Shrinking must then keep the
// length of each outage and the distances between them.
func (s Settings) Rigid() bool { return s.space.scenario.anyRigid() }

// Pinned reports whether the scenario fixes the start time of some fault. Shrinking must then not move any fault.
func (s Settings) Pinned() bool { return s.space.scenario.pinned() }

// Near returns similar settings, in which the length of the run and about one in six other choices are sampled again.
func (s Settings) Near(r *sim.Rand) Settings {
	picks := slices.Clone(s.picks)
	for i := range picks {
		if r.IntN(6) == 0 || i == length {
			picks[i] = s.space.choices[i].draw(r, Stalling, false)
		}
	}
	if near, err := s.space.at(picks, s.attacked); err == nil {
		return near
	}
	return s
}

// Choices returns the number of independently sampled settings.
func (s Settings) Choices() int { return len(s.picks) }

// Simpler returns variants of s in which only the i-th sampled setting is simpler, with the simplest first. Simpler
// means fewer nodes, the scenario's own value, or a value listed earlier in a protocol feature or in the swarm section.
func (s Settings) Simpler(i int) (all []Settings) {
	c, now := &s.space.choices[i], s.picks[i]
	if c.planned {
		return nil
	}
	drawn := now != asWritten && len(c.options[now].sets) > 0
	for k := asWritten; k < len(c.options); k++ {
		plainer := drawn && (k == asWritten && c.source != stated || k > asWritten && k < now && c.source != derived)
		if !plainer && (k == asWritten || !c.options[k].setsNodes()) {
			continue
		}
		if k != asWritten && c.options[k].voided != nil && (now == asWritten || !slices.Equal(c.options[k].voided, c.options[now].voided)) {
			continue // the run may have the faults that this option rules out
		}
		picks := slices.Clone(s.picks)
		picks[i] = k
		other, err := s.space.at(picks, s.attacked)
		if err != nil || other.Strain() > max(s.Strain(), Harsh) {
			continue
		}
		if less := s.Scenario.NodeCount() - other.Scenario.NodeCount(); less > 0 || less == 0 && plainer {
			all = append(all, other)
		}
	}
	return all
}

func (o *option) setsNodes() bool { return len(o.overrides) == 1 && o.overrides[0].Path == "nodes" }
