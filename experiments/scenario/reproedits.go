package scenario

import (
	"errors"
	"fmt"
	"strings"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/search"
	"lightcone/models/fault"
	"lightcone/sim"
)

// SavedEdits is the form in which a repro stores Edits.
type SavedEdits struct {
	Faults     []string   `yaml:"faults" json:"faults" jsonschema:"required" jsonschema_description:"faults that replace the seed's own, such as 1.5s crash n2"`
	Until      string     `yaml:"until" json:"until,omitzero" jsonschema_description:"end of the run, replacing the scenario's duration"`
	Branches   []string   `yaml:"branches" json:"branches,omitzero" jsonschema_description:"times from which a different seed is used, such as 1.5s reseed 7"`
	Mishaps    []string   `yaml:"mishaps" json:"mishaps,omitzero" jsonschema_description:"the only messages that the network may lose, duplicate or delay, such as n0->n1#3"`
	Rough      string     `yaml:"rough" json:"rough,omitzero" jsonschema_description:"time from which the network may again lose, duplicate or delay any message"`
	Operations [][]uint64 `yaml:"operations" json:"operations,omitzero" jsonschema_description:"for each client, the only operations that it starts, numbered from 0"`
	Choices    [][]uint64 `yaml:"choices" json:"choices,omitzero" jsonschema_description:"the only scheduling choices of programs that stand, as ranges of a first and a last number"`
	Early      bool       `yaml:"early" json:"early,omitzero" jsonschema_description:"a crash inside a handler may hit an Init: the first if it is due at 0s, or that of the restart if its node is down"`
	Recovers   bool       `yaml:"recovers" json:"recovers,omitzero" jsonschema_description:"the liveness properties must hold after the last fault, and the run ends once they do"`

	Burst *savedBurst `yaml:"burst" json:"burst,omitzero" jsonschema_description:"all clients write one key at the same moment, fall silent, and then read that key"`
}

// savedBurst is the form in which a repro stores Edits.Burst.
type savedBurst struct {
	Writes int    `yaml:"writes" json:"writes" jsonschema:"required" jsonschema_description:"how often each client writes"`
	At     string `yaml:"at" json:"at" jsonschema_description:"when the writes begin"`
	Until  string `yaml:"until" json:"until" jsonschema:"required" jsonschema_description:"when the silence ends"`
}

// PlanSaved returns the plan for a seed with the changes that a repro stores: its edits, which may be nil, and the faults that
// it skips.
func (s *Scenario) PlanSaved(seed uint64, saved *SavedEdits, without []string) (*Plan, error) {
	var err error
	edits := saved.read(func(path, want string) { err = errors.Join(err, fmt.Errorf("experiments: %s: want %s", path, want)) })
	if err != nil {
		return nil, err
	}
	return s.planned(seed, edits, without)
}

// maxSkipped is the highest client operation number that a repro may refer to. It is limited because replaying an
// operation requires generating all earlier ones.
const maxSkipped = 10_000_000

// saved converts edits to their stored form. Nil stays nil.
func (e *Edits) saved() *SavedEdits {
	if e == nil {
		return nil
	}
	s := &SavedEdits{Faults: []string{}, Choices: search.ChoicePairs(e.Choices), Early: e.Early, Recovers: e.Recovers}
	for _, at := range e.Faults {
		s.Faults = append(s.Faults, fault.Line(at))
	}
	for _, at := range e.Branches {
		s.Branches = append(s.Branches, fault.Line(at))
	}
	if e.Until > 0 {
		s.Until = e.Until.String()
	}
	if b := e.Burst; b.Writes > 0 {
		s.Burst = &savedBurst{Writes: b.Writes, At: b.At.String(), Until: b.Until.String()}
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

// read parses the edits and calls bad for every invalid value. Nil stays nil.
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
	e.Early = s.Early
	e.Recovers = s.Recovers
	if b := s.Burst; b != nil {
		e.Burst.Writes = b.Writes
		e.Burst.At = moment("$.edits.burst.at", b.At)
		e.Burst.Until = moment("$.edits.burst.until", b.Until)
		if b.Writes < 1 || e.Burst.Until < e.Burst.At {
			bad("$.edits.burst", "at least 1 write, and an end that is not before the start")
		}
	}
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
	var valid bool
	if e.Choices, valid = search.ParseChoicePairs(s.Choices); !valid {
		bad("$.edits.choices", "ascending ranges, such as [[3, 3], [8, 20]]")
	}
	e.Mishaps = messageNames("$.edits.mishaps", s.Mishaps, bad)
	for c, numbers := range s.Operations {
		for i, n := range numbers {
			if n > maxSkipped || i > 0 && n <= numbers[i-1] {
				bad(document.Element(document.Element("$.edits.operations", c), i), fmt.Sprintf("more than the number before it, at most %d", maxSkipped))
			}
		}
	}
	return e
}

// messageNames parses a list of message names. Nil stays nil.
func messageNames(path string, texts []string, bad func(path, want string)) []sim.MessageName {
	if texts == nil {
		return nil
	}
	names := make([]sim.MessageName, len(texts))
	for i, text := range texts {
		var err error
		names[i], err = sim.ParseMessageName(text)
		if err != nil {
			bad(document.Element(path, i), "a message, such as n0->n1#3")
		}
	}
	return names
}
