package clustertest

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"lightcone/internal/host/kernel"
	"lightcone/internal/host/stack"
	"lightcone/internal/search"
	"lightcone/sim"
)

// Limits on the scheduling choices that a worker reports.
const (
	mostRanges    = 128
	mostDescribed = 8
)

// choices records the scheduler's decisions that differ from its default.
type choices struct {
	s     *simulation
	made  []choiceRange // each has one decision
	lines []search.Line // for the first few, if the job writes files
}

// choiceRange is a search.Choices with all fields encoded.
type choiceRange struct {
	First, Last uint64
	Count       int
	At          sim.Time
}

// rangesOf converts job.Choices for the kernel. It keeps nil and empty apart.
func rangesOf(only []search.Choices) []kernel.ChoiceRange {
	if only == nil {
		return nil
	}
	ranges := make([]kernel.ChoiceRange, len(only))
	for i, c := range only {
		ranges[i] = kernel.ChoiceRange{First: c.First, Last: c.Last}
	}
	return ranges
}

// add implements kernel.Config.Chose.
func (c *choices) add(choice kernel.Choice) {
	now := sim.Time(c.s.machine.Now.Load())
	c.made = append(c.made, choiceRange{choice.Number, choice.Number, 1, now})
	if c.s.job.Files != "" && len(c.made) <= mostDescribed {
		c.lines = append(c.lines, search.Line{At: now, Text: fmt.Sprintf("%v %s", search.Briefly(now), c.describe(choice))})
	}
}

// describe says what a decision did, and at which line of the program.
func (c *choices) describe(choice kernel.Choice) string {
	node := c.s.names[choice.Node]
	if choice.Goroutine == 0 {
		return fmt.Sprintf("a ready goroutine on %s runs ahead of its turn", node)
	}
	text := fmt.Sprintf("a goroutine on %s is preempted", node)
	if choice.Delay > 0 {
		text = fmt.Sprintf("a goroutine on %s is delayed by %v", node, search.Briefly(sim.Time(choice.Delay)))
	}
	if c.s.cluster.nodes[choice.Node].isChild() {
		return strings.TrimSuffix(text+" at "+choice.Site, " at ")
	}
	for _, g := range allStacks() {
		if i := slices.IndexFunc(g.Frames, stack.Frame.InProgram); g.ID == choice.Goroutine && i >= 0 {
			text += " at " + path.Base(g.Frames[i].Position)
		}
	}
	return text
}

// report adds the decisions to an outcome.
func (c *choices) report(o *outcome) {
	if len(c.made) <= mostDescribed {
		o.ChoiceLines = c.lines
	}
	for part := range slices.Chunk(c.made, len(c.made)/mostRanges+1) {
		o.Choices = append(o.Choices, choiceRange{part[0].First, part[len(part)-1].Last, len(part), part[0].At})
	}
}
