// Package failures describes what fails at random in a scenario, as independent components that are repaired.
//
// One [Model] gives both the block diagram of a deployment and the faults of its runs, so the two cannot differ.
package failures

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// ServerLevel is the level of a component that is one server. Other levels have the names of the scenario's domains.
const ServerLevel = "server"

// A Component crashes its servers while it is down.
type Component struct {
	Level      string // such as server, zone or site
	Name       string // such as n0, east.1 or east
	Servers    []int
	MTTF, MTTR time.Duration
}

// Model holds the components of a scenario.
type Model struct {
	Components []Component
	// LeftOut names the random faults that are no independent crashes, such as "faults[1]".
	LeftOut []string
}

// HasZones reports whether zones fail at a rate of their own.
func (m Model) HasZones() bool {
	return slices.ContainsFunc(m.Components, func(c Component) bool { return c.Level == "zone" })
}

// Diagram returns the block diagram, as text, of a service that needs some of the given servers.
func (m Model) Diagram(servers []int, needed int) string {
	var text strings.Builder
	names := map[int]string{} // by component
	var blocks []string
	for _, server := range servers {
		var parts []string
		for i, c := range m.Components {
			if !slices.Contains(c.Servers, server) {
				continue
			}
			if names[i] == "" {
				names[i] = uniqueName(c, names)
				fmt.Fprintf(&text, "%s(mttf=%vh, mttr=%vh)\n", names[i], c.MTTF.Hours(), c.MTTR.Hours())
			}
			parts = append(parts, names[i])
		}
		if parts == nil {
			parts = []string{"1"} // the server never fails
		}
		blocks = append(blocks, "series("+strings.Join(parts, ", ")+")")
	}
	fmt.Fprintf(&text, "kofn(%d,\n  %s)\n", needed, strings.Join(blocks, ",\n  "))
	return text.String()
}

var notInName = regexp.MustCompile(`[^A-Za-z0-9]+`)

// uniqueName returns a name that a diagram accepts, and that no other component has.
func uniqueName(c Component, taken map[int]string) string {
	name := notInName.ReplaceAllString(c.Level+"_"+c.Name, "_")
	if name[0] <= '9' {
		name = "level_" + name
	}
	for isTaken := true; isTaken; {
		isTaken = false
		for _, other := range taken {
			if other == name {
				isTaken = true
				name += "_"
			}
		}
	}
	return name
}
