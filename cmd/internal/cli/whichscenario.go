package cli

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
)

// A name such as paxos is both a protocol and a staged example. The setup lines of a run or a sweep say which it has meant. The
// other commands say so on standard error, since their output may be a file.

// SayWhichScenario says what the name of a scenario has stood for, if it could stand for two.
func (c *Env) SayWhichScenario(s *scenario.Scenario) {
	if meaning := s.MeaningOfName(); meaning != "" {
		fmt.Fprintln(c.Err, c.Wrapped(s.Name+": "+meaning))
	}
}

// SayStarters is like [Env.SayWhichScenario], for a command that always takes the name of a protocol for its starter.
func (c *Env) SayStarters(names ...string) {
	var ambiguous []string
	for _, name := range names {
		isExample := slices.ContainsFunc(c.Catalog.Unlisted(), func(s scenario.Study) bool { return s.Name() == name })
		isProtocol := slices.ContainsFunc(c.Catalog.Protocols(), func(p declare.Protocol) bool { return p.Name == name })
		if isExample && isProtocol && name != c.Protocol {
			ambiguous = append(ambiguous, name)
		}
	}
	if len(ambiguous) > 0 {
		fmt.Fprintln(c.Err, c.Wrapped(prose.And(ambiguous)+": "+scenario.StarterInPlaceOfExample))
	}
}
