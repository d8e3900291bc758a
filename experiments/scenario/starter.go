package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario/internal/datafile"
	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// Starter returns the scenario that a protocol's name stands for, as YAML. See declare.Starter.
func (c *Catalog) Starter(protocol string) (string, error) {
	p, ok := c.protocol(protocol)
	if !ok {
		return "", fmt.Errorf("experiments: protocol is %q, want %s", document.Shorten(protocol, 80), c.oneProtocol(protocol))
	}
	text := "duration: " + usualDuration(p) + "\n"
	if !isSystem(p) {
		_, nodes := short.Smallest(p)
		text = fmt.Sprintf("protocol: %s\nnodes: %d\n%snetwork: lan\n", p.Name, nodes, text)
		if len(p.Starter.Timers) > 0 {
			text += "timers: auto\n"
		}
		if p.Serves {
			text += "clients: 3\n"
		}
	}
	text, err := c.Rewritten(nil, p.Name+".yaml", text, p.Starter.Set, false)
	if err != nil {
		return "", fmt.Errorf("experiments: Starter.Set of %s is invalid:\n%w", p.Name, err)
	}
	return text, nil
}

// usualDuration is long enough for a store to show a failover and a recovery, also on a slow network.
func usualDuration(p declare.Protocol) string {
	if p.Serves || p.Name == "" {
		return "1m"
	}
	return "10s"
}

// starterDuration returns the duration of a protocol's starter. It does not build the starter, which may need it.
func (c *Catalog) starterDuration(p declare.Protocol) string {
	for _, set := range p.Starter.Set {
		if value, ok := strings.CutPrefix(set, "duration="); ok {
			return value
		}
	}
	return usualDuration(p)
}

// StartersFirst returns a copy of the catalog whose Open takes the name of a protocol for its starter, even if a built-in
// scenario or a file has that name too.
func (c *Catalog) StartersFirst() *Catalog {
	own := *c.or()
	own.startersFirst = true
	return &own
}

// IsStarter reports whether the scenario was opened as the starter of its protocol, perhaps with overrides.
func (s *Scenario) IsStarter() bool { return s.starter != nil }

// starterInput returns the starter of a protocol.
func (c *Catalog) starterInput(p declare.Protocol) (*Input, error) {
	text, err := c.Starter(p.Name)
	if err != nil {
		return nil, err
	}
	if p.Starter.Needs != "" {
		return nil, fmt.Errorf("experiments: %s needs %s. Put its path into a file such as this, and run that file:\n\n%s", p.Name, p.Starter.Needs, text)
	}
	in := newInput(p.Name+".yaml", []byte(text), &datafile.Set{Dir: folderOf(".")})
	in.kind = starterInput
	return in, nil
}

// readStarter resolves a starter. Nobody has chosen its duration or its faults, so they follow the overrides.
func (c *Catalog) readStarter(starter *Input, sets []string) (*Scenario, error) {
	edits := c.fittingEdits(starter, sets)
	s, err := c.readEdited(starter, edits, sets)
	if refusesOwnDelays(err, starter.file) && setsAny(sets, "params") {
		// A given execution fixes every delay, and ends by itself.
		s, err = c.readEdited(starter, append(edits, "network=null", "duration=null"), sets)
	}
	if err != nil {
		return nil, err
	}
	s.starter = starter
	return s, nil
}

// readEdited writes edits into the text of an input, and resolves the result with the overrides in sets.
func (c *Catalog) readEdited(in *Input, edits, sets []string) (*Scenario, error) {
	if edits == nil {
		return c.resolve(in, sets)
	}
	text, err := c.Rewritten(nil, in.file, in.text, edits, false)
	if err != nil {
		return nil, err
	}
	return c.read(in.files, in.file, []byte(text), sets)
}

// refusesOwnDelays reports whether an error is about the latency in a file, and not about one in an override.
func refusesOwnDelays(err error, file string) bool {
	problems, _ := errors.AsType[document.Problems](err)
	return slices.ContainsFunc(problems, func(p document.Problem) bool { return p.File == file && p.Path == "$.network.latency" })
}

// longerDuration returns the duration that a starter needs for a failover, or 0 if its own is enough or is overridden.
func (c *Catalog) longerDuration(starter *Input, sets []string) time.Duration {
	// Resolving the starter reports any problems.
	overrides, _ := parseOverrides(append([]string{"duration=null"}, sets...))
	s := &Scenario{files: starter.files.Clone(), catalog: c.or(), inSweep: true} // only flags give a starter factors
	s.expand(starter.Root, overrides, short.Expansion{})
	return s.expansion.LongerDuration
}

// unknownTimer returns a name in a protocol's Starter.Timers that is not a parameter with a duration, or "".
func unknownTimer(p declare.Protocol) string {
	defaults := document.ParamsFormulaic(p.Params())
	for _, name := range p.Starter.Timers {
		if _, ok := defaults[document.Identifier(name)].(float64); !ok {
			return name
		}
	}
	return ""
}
