package swarm

import (
	"slices"

	"lightcone/experiments/document"
	"lightcone/sim"
)

// choice is something of which a run has one option.
type choice struct {
	source  source
	options []option
	planned bool // the options only shape the faults that are drawn, and how long the run is
}

// source is who says that a choice is possible.
type source uint8

const (
	derived  source = iota // the rest of the scenario
	featured               // the protocol
	stated                 // the section swarm
)

// option is some settings that go together. An option without any leaves the scenario as it is written.
type option struct {
	sets      []string
	overrides document.Overrides // the same, read
	weight    int
	strain    Strain
	absent    bool // it leaves out a kind of trouble
	long      bool // it gives a run the time for what is not judged under all strains
}

// Strain is how far settings go beyond what a protocol is promised. What must always hold is judged under any strain.
type Strain uint8

// The strains, the least first.
const (
	Mild     Strain = iota // all is judged
	Harsh                  // the run is shorter or has more faults: what should come true eventually may not
	Stalling               // the service may also be too slow for its progress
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

// asWritten stands for no option of a choice.
const asWritten = -1

// draw returns one of the options up to a strain, by their weights. A quiet run has few kinds of trouble.
func (c *choice) draw(r *sim.Rand, most Strain, quiet bool) int {
	pick, total := asWritten, 0
	for i, o := range c.options {
		if o.strain > most || o.long && most == Stalling {
			continue
		}
		if quiet && o.absent {
			o.weight *= 4
		}
		if total += o.weight; r.IntN(total) < o.weight {
			pick = i
		}
	}
	return pick
}

// read reads the settings.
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

// touches reports whether the option sets anything at, above or below one of the paths.
func (o *option) touches(paths [][]document.Step) bool {
	return slices.ContainsFunc(o.overrides, func(x document.Override) bool {
		return slices.ContainsFunc(paths, func(p []document.Step) bool { return document.Overlaps(p, x.Steps) })
	})
}
