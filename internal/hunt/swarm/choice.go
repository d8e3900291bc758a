package swarm

import (
	"slices"

	"lightcone/internal/input/document"
	"lightcone/sim"
)

// choice is one randomized aspect of a run, such as the cluster size. Each run picks one of its options.
type choice struct {
	source  source
	options []option
	planned bool // the options affect only the sampled faults and the length of the run

	restarts bool // the options add a fault that restarts programs
	replaced bool // in a run with the adversary, the adversary makes this choice
	isAlike  bool // the options differ only in their rates and targets, so the scenario accepts all or none
	onRole   bool // the options add a fault that hits the protocol's first role
}

// source says where a randomized setting is defined.
type source uint8

const (
	derived  source = iota // derived from the rest of the scenario
	featured               // the protocol's features
	stated                 // the swarm section
)

// option is a group of settings that are applied together. An empty option leaves the scenario unchanged.
type option struct {
	sets      []string
	overrides document.Overrides // sets, parsed
	weight    int
	strain    Strain
	absent    bool  // it turns off a kind of fault
	long      bool  // it makes the run long enough for the liveness checks
	voided    []int // the indexes of the scenario's faults that a feature turns off

	// focusWeights replaces weight in a run with that focus, if any option of the choice has a weight for it.
	focusWeights [focuses]int
}

// Strain says how far settings exceed the conditions that a protocol is designed for. Invariants are checked under any
// strain.
type Strain uint8

// The strains, in ascending order.
const (
	Mild     Strain = iota // everything is checked
	Harsh                  // the run is shorter or has more faults, so liveness properties need not hold
	Stalling               // so harsh that the service may also fail the progress check
)

func mild(weight int, sets ...string) option { return option{sets: sets, weight: weight} }
func harsh(weight int, sets ...string) option {
	return option{sets: sets, weight: weight, strain: Harsh}
}
func stalling(weight int, sets ...string) option {
	return option{sets: sets, weight: weight, strain: Stalling}
}

func absent(weight int, sets ...string) option {
	return option{sets: sets, weight: weight, absent: true}
}

func oneOf(options ...option) choice { return choice{options: options} }

// asWritten is the option index that means "keep the scenario's own setting".
const asWritten = -1

// draw picks one of c's options at random by weight, skipping those that are harsher than most. If quiet is set, it
// favors options that turn faults off.
func (c *choice) draw(r *sim.Rand, most Strain, quiet bool) int {
	pick, total := asWritten, 0
	for i, o := range c.options {
		if o.strain > most || o.long && most == Stalling {
			continue
		}
		if quiet && o.absent {
			o.weight *= 4
		}
		total += o.weight
		if r.IntN(total) < o.weight {
			pick = i
		}
	}
	return pick
}

// read parses the option's settings.
func (o *option) read() (problems document.Problems) {
	if o.overrides != nil {
		return nil
	}
	for _, set := range o.sets {
		override, wrong := document.ParseOverride(set)
		o.overrides, problems = append(o.overrides, override), append(problems, wrong...)
	}
	return problems
}

// touches reports whether the option sets one of the paths, or a parent or child of one.
func (o *option) touches(root *document.Value, paths [][]document.Step) bool {
	return slices.ContainsFunc(o.overrides, func(x document.Override) bool {
		steps := document.CurrentNames(root, x.Steps)
		return slices.ContainsFunc(paths, func(p []document.Step) bool { return document.Overlaps(p, steps) })
	})
}

// inFailovers returns the option with a weight for failover runs.
func (o option) inFailovers(weight int) option {
	o.focusWeights[failover] = weight
	return o
}

// inContests returns the option with a weight for contested runs.
func (o option) inContests(weight int) option {
	o.focusWeights[contest] = weight
	return o
}

func (c *choice) focusWeight(f focus) (total int) {
	for _, o := range c.options {
		total += o.focusWeights[f]
	}
	return total
}

// focusOption returns the index of the option that a number below c.focusWeight(f) stands for.
func (c *choice) focusOption(f focus, n int) int {
	i := 0
	for n >= c.options[i].focusWeights[f] {
		n -= c.options[i].focusWeights[f]
		i++
	}
	return i
}
