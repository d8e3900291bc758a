package program

import (
	"fmt"
	"slices"

	"lightcone/internal/host/kernel"
	"lightcone/internal/search"
	"lightcone/sim"
)

// Limits on the scheduling choices that a run reports.
const (
	maxRanges = 128
	// MostDescribed is the number of choices up to which a failure summary lists each.
	MostDescribed = 8
)

// Choices records the scheduler's decisions that differ from its default, so that a search can remove them.
type Choices struct {
	// Describe, if not nil, says what a decision did. It is called for the first few.
	Describe func(kernel.Choice) string

	made  []madeChoice
	lines []search.Line
}

type madeChoice struct {
	number uint64
	at     sim.Time
}

// Add records a decision.
func (c *Choices) Add(choice kernel.Choice, now sim.Time) {
	c.made = append(c.made, madeChoice{choice.Number, now})
	if c.Describe != nil && len(c.made) <= MostDescribed {
		c.lines = append(c.lines, search.Line{At: now, Text: fmt.Sprintf("%v %s", search.Briefly(now), c.Describe(choice))})
	}
}

// Ranges returns the decisions, in a limited number of ranges.
func (c *Choices) Ranges() (ranges []search.Choices) {
	for part := range slices.Chunk(c.made, len(c.made)/maxRanges+1) {
		ranges = append(ranges, search.Choices{First: part[0].number, Last: part[len(part)-1].number, Count: len(part), At: part[0].at})
	}
	return ranges
}

// Lines describes the decisions, if there are only a few.
func (c *Choices) Lines() []search.Line {
	if len(c.made) > MostDescribed {
		return nil
	}
	return c.lines
}

// DescribeChoice says what a decision did on a node, and at which line of the program.
func DescribeChoice(choice kernel.Choice, node string) string {
	if choice.Goroutine == 0 {
		return fmt.Sprintf("a ready goroutine on %s runs ahead of its turn", node)
	}
	text := fmt.Sprintf("a goroutine on %s is preempted", node)
	if choice.Delay > 0 {
		text = fmt.Sprintf("a goroutine on %s is delayed by %v", node, search.Briefly(sim.Time(choice.Delay)))
	}
	if choice.Site != "" {
		text += " at " + choice.Site
	}
	return text
}

// Only converts the choices of a trial for kernel.Config.Only. It keeps nil and empty apart.
func Only(choices []search.Choices) []kernel.ChoiceRange {
	if choices == nil {
		return nil
	}
	ranges := make([]kernel.ChoiceRange, len(choices))
	for i, c := range choices {
		ranges[i] = kernel.ChoiceRange{First: c.First, Last: c.Last}
	}
	return ranges
}
