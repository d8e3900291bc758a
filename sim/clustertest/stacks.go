package clustertest

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/program"
	"lightcone/internal/host/stack"
	"lightcone/sim"
)

// allStacks returns every goroutine of the process.
func allStacks() []stack.Goroutine { return stack.Parse(kernel.AllStacks(), kernel.StandardFolder) }

// goroutines returns the goroutines of the nodes that are up.
func (s *simulation) goroutines() []stack.Goroutine {
	var live []stack.Goroutine
	for _, g := range allStacks() {
		if g.Bubble > 0 {
			var alive bool
			if g.Node, alive = s.machine.Owner(g.Bubble); alive {
				live = append(live, g)
			}
		}
	}
	for id := range s.names {
		live = append(live, program.Goroutines(s.machine, sim.NodeID(id))...)
	}
	return live
}

// The limits of the stacks in a failure report. The file of stacks has everything.
const (
	otherFrames = 3
	otherStacks = 6
)

func handlesRequest(g stack.Goroutine) bool { return g.Calls("net/http.serverHandler.ServeHTTP") }

// isIdle reports whether a goroutine only waits for new work, such as a connection, a datagram or an HTTP request.
func isIdle(g stack.Goroutine) bool {
	switch {
	case g.WaitsForLock() || handlesRequest(g):
		return false
	case g.State == "IO wait" && g.Calls("net.(*netFD).accept", "net.(*UDPConn).readFrom", "net/http.(*conn).serve"):
		return true
	}
	return g.State == "select (no cases)" || g.Calls("net/http.(*persistConn).readLoop", "net/http.(*connReader).backgroundRead") ||
		!slices.ContainsFunc(g.Frames, stack.Frame.InProgram)
}

// How likely it is that a blocked call waits for a goroutine, starting with the most likely.
const (
	rankLock     = iota // it waits for a lock
	rankStuck           // it is in the middle of something: an HTTP request, or a send on a channel
	rankNeighbor        // it is on the same node
	rankReading         // it is on the same node, and waits for the network or a timer
	rankUnrelated
)

func (s *simulation) rank(g stack.Goroutine) int {
	switch {
	case g.WaitsForLock():
		return rankLock
	case handlesRequest(g) || strings.HasPrefix(g.State, "chan send"):
		return rankStuck
	case s.names[g.Node] != s.failure.NodeName && s.failure.Kind != host.Deadlock:
		return rankUnrelated
	case g.State == "IO wait" || g.State == "sleep":
		return rankReading
	}
	return rankNeighbor
}

// stacksThatMatter formats the goroutines at fault. If they are blocked, it adds the goroutines that they are most
// likely to be waiting for, and counts the rest.
func (s *simulation) stacksThatMatter(all []stack.Goroutine) string {
	var parts []string
	var others []stack.Goroutine
	idle := 0
	for _, g := range all {
		switch {
		case s.failure.Goroutine == g.ID && (s.failure.NodeName == "" || s.failure.NodeName == s.names[g.Node]):
			state := ""
			if s.failure.Blocked {
				state = " [" + g.State + "]"
			}
			parts = append(parts, fmt.Sprintf("goroutine on %s%s:%s", s.names[g.Node], state, stack.Format(g.Brief(stack.CulpritFrames))))
		case !s.failure.Blocked:
		case isIdle(g):
			idle++
		default:
			others = append(others, g)
		}
	}
	slices.SortStableFunc(others, func(a, b stack.Goroutine) int { return s.rank(a) - s.rank(b) })
	var shown []string
	counts, hidden := map[string]int{}, 0
	for _, g := range others {
		switch text := fmt.Sprintf(" on %s [%s]:%s", s.names[g.Node], g.State, stack.Format(g.Brief(otherFrames))); {
		case counts[text] > 0:
			counts[text]++
		case len(shown) < otherStacks && s.rank(g) != rankUnrelated:
			shown, counts[text] = append(shown, text), 1
		default:
			hidden++
		}
	}
	for _, text := range shown {
		parts = append(parts, strings.TrimPrefix(goroutineCount(counts[text], ""), "1 ")+text)
	}
	var rest []string
	if idle > 0 {
		rest = append(rest, goroutineCount(idle, "idle ")+" (such as accept loops and open connections)")
	}
	if hidden > 0 {
		rest = append(rest, goroutineCount(hidden, "other "))
	}
	if len(rest) > 0 {
		parts = append(parts, "not shown: "+strings.Join(rest, " and "))
	}
	return strings.Join(parts, "\n")
}

func goroutineCount(n int, adjective string) string {
	if n == 1 {
		return "1 " + adjective + "goroutine"
	}
	return fmt.Sprintf("%d %sgoroutines", n, adjective)
}
