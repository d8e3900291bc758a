package clustertest

import (
	"path"
	"slices"

	"lightcone/internal/host/kernel"
	"lightcone/internal/host/program"
	"lightcone/internal/host/stack"
	"lightcone/sim"
)

// choiceRange is a search.Choices with all fields encoded.
type choiceRange struct {
	First, Last uint64
	Count       int
	At          sim.Time
}

// recordChoices makes the kernel report its scheduling choices, and keep only those of the job.
func (s *simulation) recordChoices(cfg *kernel.Config) {
	if s.job.Files != "" {
		s.choices.Describe = s.describeChoice
	}
	cfg.Chose = func(c kernel.Choice) { s.choices.Add(c, sim.Time(s.machine.Now.Load())) }
	cfg.Only = program.Only(s.job.Choices)
}

// describeChoice says what a decision did. Only a child process reports the site by itself.
func (s *simulation) describeChoice(choice kernel.Choice) string {
	if choice.Goroutine != 0 && !s.cluster.nodes[choice.Node].isChild() {
		for _, g := range allStacks() {
			if i := slices.IndexFunc(g.Frames, stack.Frame.InProgram); g.ID == choice.Goroutine && i >= 0 {
				choice.Site = path.Base(g.Frames[i].Position)
			}
		}
	}
	return program.DescribeChoice(choice, s.names[choice.Node])
}
