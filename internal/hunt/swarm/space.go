package swarm

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/sim"
)

// Space is the set of scenario variations that a swarm hunt samples from. It is safe for concurrent use.
type Space struct {
	scenario written
	choices  []choice
	promises []string // the protocol's guarantees in the unmodified scenario
	notes    []string

	recoveringShare float64
}

// Settings is one variation of a scenario, sampled from a Space.
type Settings struct {
	Scenario *scenario.Scenario // the scenario with the settings applied

	space  *Space
	picks  []int    // the option picked for each choice
	more   []string // see With
	strain Strain   // of more; see Restore

	attacked bool
}

// length is the index of the run length in Space.choices.
const length = 1

// New returns the space of a scenario. The error reports problems in the swarm section or in the protocol's features.
func New(s *scenario.Scenario) (*Space, error) {
	x, err := unchecked(s)
	if err != nil {
		return nil, err
	}
	x.pin()
	return x, x.sift()
}

// AsWritten is like New followed by [Space.AsWritten], for a run that varies no setting. Minimizing such a run only
// tries fewer nodes, so this saves validating all other options.
func AsWritten(s *scenario.Scenario) (Settings, error) {
	x, err := unchecked(s)
	if err != nil {
		return Settings{}, err
	}
	for i := range x.choices {
		c := &x.choices[i]
		c.options = slices.DeleteFunc(c.options, func(o option) bool { return !o.setsNodes() })
	}
	x.pin()
	return x.AsWritten(), nil
}

// unchecked returns a space that may have options which the scenario pins or rejects.
func unchecked(s *scenario.Scenario) (*Space, error) {
	in, err := s.Declaration().Build(s.Params, s.NodeCount())
	if err != nil {
		return nil, err
	}
	w := writtenOf(s, in.Assumes)
	x := &Space{scenario: w, promises: in.Promises, recoveringShare: w.recoveringShare(in)}
	x.choices = slices.Concat([]choice{w.nodes(), w.length(in.Progress)}, w.environment(), w.clients(), w.randomFaults(), w.programFaults(), w.features(), w.section(), w.machines())
	for _, c := range x.choices {
		for i := range c.options {
			if wrong := c.options[i].read(); len(wrong) > 0 && c.source == featured {
				return nil, fmt.Errorf("swarm: a feature of %s:\n%w", s.Protocol, wrong.Sorted())
			} else if len(wrong) > 0 {
				c.options[i] = mild(1)
			}
		}
	}
	return x, nil
}

// pin removes the options that would change a key fixed by a --set override. It also removes built-in and protocol
// options that would change a key listed in the swarm section.
func (x *Space) pin() {
	for i := range x.choices {
		c, pinned := &x.choices[i], x.scenario.held
		if c.source == stated {
			pinned = x.scenario.set
		}
		c.options = slices.DeleteFunc(c.options, func(o option) bool { return o.touches(x.scenario.Document(), pinned) })
	}
}

// sift removes the options that the scenario rejects. A rejected option causes an error if it comes from the swarm
// section, and a note if it comes from a feature.
func (x *Space) sift() error {
	var errs []error
	for i := range x.choices {
		if x.choices[i].isAlike && x.acceptsLast(i) { // reading a scenario for each option would delay the first run
			continue
		}
		var kept []option
		for k, o := range x.choices[i].options {
			err := x.refuses(i, k)
			problems, _ := errors.AsType[document.Problems](err)
			switch source := x.choices[i].source; {
			case err == nil:
				kept = append(kept, o)
			case source == stated:
				errs = append(errs, err)
			case source == featured && len(problems) > 0:
				x.notes = append(x.notes, fmt.Sprintf("no run has %s: %s: got %s, want %s", o.sets[0], problems[0].Path, problems[0].Got, problems[0].Want))
			}
		}
		x.choices[i].options = kept
	}
	return document.Distinct(errs...)
}

// acceptsLast reports whether the scenario accepts the last option of the i-th choice that changes it.
func (x *Space) acceptsLast(i int) bool {
	for k, o := range slices.Backward(x.choices[i].options) {
		if len(o.sets) > 0 {
			return x.refuses(i, k) == nil
		}
	}
	return true
}

// tries is the number of attempts to sample a valid combination of settings.
const tries = 30

// refuses returns the reason why the k-th option of the i-th choice is invalid, or nil. A declared option is valid if
// it works either alone or in some sampled combination.
func (x *Space) refuses(i, k int) error {
	if len(x.choices[i].options[k].sets) == 0 {
		return nil
	}
	picks := x.AsWritten().picks
	picks[i] = k
	_, err := x.at(picks, false)
	for n := uint64(0); err != nil && x.choices[i].source != derived && n < tries; n++ {
		picks = x.picks(0, n, Mild)
		picks[i] = k
		if _, beside := x.at(picks, false); beside == nil {
			return nil
		}
	}
	return err
}

// Notes lists the protocol's features that no run uses, with the reasons.
func (x *Space) Notes() []string { return x.notes }

// AsWritten returns the settings of the unmodified scenario.
func (x *Space) AsWritten() Settings {
	return Settings{Scenario: x.scenario.Scenario, space: x, picks: slices.Repeat([]int{asWritten}, len(x.choices))}
}

// forSettings identifies the random stream for settings.
const forSettings = 0x5a

// strainOf returns how harsh a seed's settings may be. Out of every 32 seeds, one is limited to Mild and two to Harsh.
// With handlers, only half as many are: those runs are the longest, and a hunt's plain runs check liveness too.
func (x *Space) strainOf(seed uint64) Strain {
	if seed%64 >= 32 && !x.scenario.IsExternal() {
		return Stalling
	}
	switch seed % 32 {
	case 2:
		return Mild
	case 8, 24:
		return Harsh
	}
	return Stalling
}

// IsGentle reports whether a seed is one of the few whose settings from [Space.Draw] let the service make progress.
func (x *Space) IsGentle(seed uint64) bool { return x.strainOf(seed) < Stalling }

// Draw samples the settings for a seed.
func (x *Space) Draw(seed uint64) Settings {
	strain := x.strainOf(seed)
	for n := range uint64(tries) {
		picks := x.picks(seed, n, strain)
		if strain == Stalling {
			x.scenario.narrowToFocus(x.choices, picks, seed)
		}
		if s, err := x.at(picks, false); err == nil {
			return s
		}
	}
	return x.AsWritten()
}

// Plain returns the settings of the unmodified scenario. Only its swarm section is sampled, since that section may hold a
// setting on which the protocol relies.
func (x *Space) Plain(seed uint64) Settings {
	if len(x.scenario.Swarm) == 0 {
		return x.AsWritten()
	}
	for n := range uint64(tries) {
		picks := x.picks(seed, n, Mild)
		for i := range picks {
			if x.choices[i].source != stated {
				picks[i] = asWritten
			}
		}
		if s, err := x.at(picks, false); err == nil {
			return s
		}
	}
	return x.Draw(seed)
}

// picks samples an option for each choice. n is the number of the attempt.
func (x *Space) picks(seed, n uint64, most Strain) []int {
	picks, all := make([]int, len(x.choices)), sim.NewRand(seed, sim.ForStudy, forSettings)
	// A run of programs costs too much to spend on few faults, and each added kind is often absent anyway.
	quiet := all.Bool(0.5) && x.scenario.Hosts() == nil
	// A restart discards connections, caches and subscriptions, and so hides the bugs that need those to become stale.
	// With five kinds of restart, a run without any would be rare by chance.
	keepsRunning := all.Bool(0.3)
	for i := range picks {
		if keepsRunning && x.choices[i].restarts {
			picks[i] = asWritten
			continue
		}
		attempt := n
		if x.choices[i].source == stated && x.scenario.Hosts() != nil && n < tries/2 {
			attempt = 0 // an added fault gives way to the user's settings, which would otherwise become rare
		}
		r := sim.NewRand(seed, sim.ForStudy, forSettings, attempt, uint64(i))
		picks[i] = x.choices[i].draw(&r, most, quiet)
	}
	return picks
}

// at builds the settings that result from applying option picks[i] of each choice i, except for those that an attack replaces. It
// returns an error if the protocol would then no longer promise a guarantee that the scenario checks.
func (x *Space) at(picks []int, attacked bool) (Settings, error) {
	picks = slices.Clone(picks)
	var overrides document.Overrides
	sets := x.firstSets()
	for _, set := range sets {
		o, _ := document.ParseOverride(set) // the scenario has these values
		overrides = append(overrides, o)
	}
	for i, k := range picks {
		if attacked && x.choices[i].replaced {
			picks[i] = asWritten
		} else if k != asWritten {
			o := &x.choices[i].options[k]
			overrides, sets = append(overrides, o.overrides...), append(sets, o.sets...)
		}
	}
	s, err := x.scenario.Overridden(overrides, sets)
	if err == nil && s.Hosts() != nil {
		_, err = s.DrawFaults(0) // the swarm section may leave too few nodes for an added partition
	}
	if err != nil || s.Checks == nil {
		return Settings{Scenario: s, space: x, picks: picks, attacked: attacked}, err
	}
	in, err := s.Declaration().Build(s.Params, s.NodeCount())
	for _, promise := range x.promises {
		if err == nil && slices.Contains(s.Checks, promise) && !slices.Contains(in.Promises, promise) {
			err = fmt.Errorf("swarm: with %q %s does not guarantee %s, which the scenario checks", sets, s.Protocol, promise)
		}
	}
	return Settings{Scenario: s, space: x, picks: picks, attacked: attacked}, err
}

// firstSets returns the overrides that must precede the sampled ones.
func (x *Space) firstSets() []string {
	if x.scenario.gap { // otherwise later overrides would index the list as it was before the removal
		return []string{"faults=" + x.scenario.Document().Get("faults").Flow()}
	}
	return nil
}

// Restore returns settings that were sampled earlier, given their Set and their Strain. The space may have changed since.
func (x *Space) Restore(sets []string, strain Strain) (s Settings, err error) {
	s = x.AsWritten()
	s.more = sets
	s.strain = strain
	if len(sets) > 0 {
		s.Scenario, err = s.Scenario.With(append(x.firstSets(), sets...)...)
	}
	return s, err
}
