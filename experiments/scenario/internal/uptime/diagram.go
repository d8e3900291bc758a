package uptime

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"lightcone/internal/text/prose"
	"lightcone/models/reliability"
	"lightcone/sim"
)

// DiagramText returns the source of a reliability block diagram over the nodes, extended with a component definition for each
// node that it names. value returns a node's parameters, such as a=0.99.
func DiagramText(works string, nodes int, value func(node int) string) (diagram string, named map[string]bool) {
	var text strings.Builder
	text.WriteString(works)
	named = map[string]bool{}
	for _, name := range prose.NodeID.FindAllString(works, -1) {
		if id, err := strconv.Atoi(name[1:]); err == nil && id < nodes && !named[name] {
			named[name] = true
			fmt.Fprintf(&text, "\n%s = part(%s)", name, value(id))
		}
	}
	return text.String(), named
}

// DiagramServes returns a predicate that reports whether the service is up according to a reliability block diagram. A
// node counts as working if it is up and not paused.
func DiagramServes(d *reliability.Diagram) func(sim.View) bool {
	var ids []sim.NodeID
	for _, part := range d.Parts() {
		id, _ := strconv.Atoi(part.Name[1:])
		ids = append(ids, sim.NodeID(id))
	}
	up := make([]bool, len(ids))
	known, works := false, false
	return func(v sim.View) bool {
		changed := !known
		for i, id := range ids {
			if now := v.Works(id); now != up[i] {
				up[i], changed = now, true
			}
		}
		if changed {
			known, works = true, d.Works(up)
		}
		return works
	}
}

// Diagram parses the result of DiagramText. Every component must be a node.
func Diagram(works string, nodes int, value func(node int) string) (*reliability.Diagram, error) {
	if at := definedNode.FindStringSubmatchIndex(works); at != nil {
		return nil, errorAt(works, at[2], "a value for "+works[at[2]:at[3]], "only its name, since the scenario's faults decide when a node works")
	}
	text, named := DiagramText(works, nodes, value)
	d, err := reliability.Parse(text)
	if problem, ok := errors.AsType[*reliability.ParseError](err); ok && isUndefinedName(text, problem) {
		// The parser would advise a value for the name, which no component of this diagram may have.
		problem.Want = fmt.Sprintf("one of the nodes n0 to n%d, or a block that the diagram defines", nodes-1)
		return nil, problem
	}
	if err != nil {
		return nil, err
	}
	for _, p := range d.Parts() {
		if !named[p.Name] {
			return nil, fmt.Errorf("component %q, which is not a node", p.Name)
		}
	}
	return d, nil
}

// definedNode matches a node that is given a value, as in n0=0.5.
var definedNode = regexp.MustCompile(`\b(n\d+)\s*=`)

// errorAt returns an error at a byte offset of a diagram.
func errorAt(text string, offset int, got, want string) error {
	lines := strings.Split(text[:offset], "\n")
	column := 1 + utf8.RuneCountInString(lines[len(lines)-1])
	return &reliability.ParseError{Line: len(lines), Column: column, Got: got, Want: want}
}

// isUndefinedName reports whether a problem goes away once the word that it quotes is defined.
func isUndefinedName(text string, problem *reliability.ParseError) bool {
	name, err := strconv.Unquote(problem.Got)
	if err != nil {
		return false
	}
	_, err = reliability.Parse(text + "\n" + name + " = part(a=1)")
	next, ok := errors.AsType[*reliability.ParseError](err)
	if !ok {
		return err == nil
	}
	// A word that is no name fails where it did before, or in the added line.
	return *next != *problem && next.Line <= 1+strings.Count(text, "\n")
}
