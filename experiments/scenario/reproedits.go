package scenario

import (
	"errors"
	"fmt"
	"strings"

	"lightcone/experiments/document"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/amount"
)

// SavedEdits are Edits as a repro has them.
type SavedEdits struct {
	Faults     []string   `yaml:"faults" json:"faults" jsonschema:"required" jsonschema_description:"the faults, in the place of those that the seed draws, such as 1.5s crash n2"`
	Until      string     `yaml:"until" json:"until,omitzero" jsonschema_description:"when the run ends, in the place of the scenario's duration"`
	Branches   []string   `yaml:"branches" json:"branches,omitzero" jsonschema_description:"from when on another seed draws, such as 1.5s reseed 7"`
	Mishaps    []string   `yaml:"mishaps" json:"mishaps,omitzero" jsonschema_description:"the only messages that the network may lose, repeat or hold back, such as n0->n1#3"`
	Rough      string     `yaml:"rough" json:"rough,omitzero" jsonschema_description:"from when on the network may do so to all messages again"`
	Operations [][]uint64 `yaml:"operations" json:"operations,omitzero" jsonschema_description:"for each client the only operations that it asks for, by their numbers from 0"`
}

// mostSkipped bounds the number of an operation in a repro: all before it are drawn.
const mostSkipped = 10_000_000

// saved returns the edits as a repro has them; nil for none.
func (e *Edits) saved() *SavedEdits {
	if e == nil {
		return nil
	}
	s := &SavedEdits{Faults: []string{}}
	for _, at := range e.Faults {
		s.Faults = append(s.Faults, fault.Line(at))
	}
	for _, at := range e.Branches {
		s.Branches = append(s.Branches, fault.Line(at))
	}
	if e.Until > 0 {
		s.Until = e.Until.String()
	}
	if e.Rough > 0 {
		s.Rough = e.Rough.String()
	}
	if e.Mishaps != nil {
		s.Mishaps = []string{}
	}
	for _, m := range e.Mishaps {
		s.Mishaps = append(s.Mishaps, m.String())
	}
	for _, numbers := range e.Operations {
		s.Operations = append(s.Operations, append([]uint64{}, numbers...))
	}
	return s
}

// read returns the edits, nil for none, and tells bad of every value that is wrong.
func (s *SavedEdits) read(bad func(path, want string)) *Edits {
	if s == nil {
		return nil
	}
	moment := func(path, text string) sim.Time {
		d, err := amount.Duration(text)
		if text != "" && (err != nil || d < 0) {
			bad(path, "a time since the start, such as 1.5s")
		}
		return sim.Time(d)
	}
	e := &Edits{Until: moment("$.edits.until", s.Until), Rough: moment("$.edits.rough", s.Rough), Operations: s.Operations}
	for i, line := range s.Faults {
		at, err := fault.ParseLine(line)
		if syntax, ok := errors.AsType[*fault.SyntaxError](err); ok {
			bad(document.Element("$.edits.faults", i), fmt.Sprintf("at its column %d %s", syntax.Column, syntax.Want))
		}
		e.Faults = append(e.Faults, at)
	}
	for i, line := range s.Branches {
		path := document.Element("$.edits.branches", i)
		when, number, _ := strings.Cut(line, " reseed ")
		seed, err := amount.Natural(number)
		if err != nil {
			bad(path, "a time and a seed, such as 1.5s reseed 7")
			continue
		}
		at := moment(path, when)
		if n := len(e.Branches); n > 0 && at < e.Branches[n-1].Time {
			bad(path, "no earlier than the branch before it")
		}
		e.Branches = append(e.Branches, sim.At{Time: at, Action: sim.Reseed{Seed: seed}})
	}
	e.Mishaps = messageNames("$.edits.mishaps", s.Mishaps, bad)
	for c, numbers := range s.Operations {
		for i, n := range numbers {
			if n > mostSkipped || i > 0 && n <= numbers[i-1] {
				bad(document.Element(document.Element("$.edits.operations", c), i), fmt.Sprintf("more than the number before it, at most %d", mostSkipped))
			}
		}
	}
	return e
}

// messageNames reads a list of messages; nil stays nil.
func messageNames(path string, texts []string, bad func(path, want string)) []sim.MessageName {
	if texts == nil {
		return nil
	}
	names := make([]sim.MessageName, len(texts))
	for i, text := range texts {
		var err error
		if names[i], err = sim.ParseMessageName(text); err != nil {
			bad(document.Element(path, i), "a message, such as n0->n1#3")
		}
	}
	return names
}
