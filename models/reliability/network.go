package reliability

import (
	"errors"
	"fmt"
)

// Link is an edge of a network, or a vertex that can fail.
type Link struct {
	From, To string   // if To is empty, the link is the vertex From
	OneWay   bool     // the edge only leads from From to To
	Up       *Diagram // the link works if this diagram does
}

// Network returns a block that works if a path of working links connects two vertices (two-terminal reliability). A
// vertex never fails unless a Link describes it.
func Network(from, to string, links ...Link) *Diagram {
	return composeGraph(opNetwork, "Network", from, to, links)
}

// Bridge returns the smallest network that is not series-parallel. a, b and c, d are two paths of two links each, and e
// joins their midpoints.
func Bridge(a, b, c, d, e *Diagram) *Diagram {
	return Network("from", "to",
		Link{From: "from", To: "x", Up: a}, Link{From: "x", To: "to", Up: b},
		Link{From: "from", To: "y", Up: c}, Link{From: "y", To: "to", Up: d},
		Link{From: "x", To: "y", Up: e})
}

func composeGraph(o op, kind, from, to string, links []Link) *Diagram {
	g := newGraph(from, to)
	var errs []error
	blocks := make([]*Diagram, len(links))
	for i, l := range links {
		g.add(l.From, l.To, l.OneWay)
		blocks[i] = l.Up
		if l.From == "" {
			errs = append(errs, fmt.Errorf("reliability: %s: link %d has no From, want a vertex", kind, i+1))
		}
	}
	if from == to {
		errs = append(errs, fmt.Errorf("reliability: %s: both ends are %q, want two", kind, from))
	}
	if g.strange() != "" {
		errs = append(errs, fmt.Errorf("reliability: %s: no link has the end %q, want one", kind, g.strange()))
	}
	return compose(&node{op: o, graph: g, err: errors.Join(errs...)}, kind, blocks)
}

// graph is the topology of a network. Link i corresponds to child i of the network's node.
type graph struct {
	from, to int
	vertices []string
	index    map[string]int
	links    []link
	at       [][]int // the links at each vertex
	guard    [][]int // the links that represent each vertex itself
}

// link joins two vertices. If a equals b, it is a vertex that can fail.
type link struct {
	a, b   int
	oneWay bool
}

func newGraph(from, to string) *graph {
	g := &graph{index: map[string]int{}}
	g.from, g.to = g.vertex(from), g.vertex(to)
	return g
}

func (g *graph) vertex(name string) int {
	i, ok := g.index[name]
	if !ok {
		i = len(g.vertices)
		g.index[name] = i
		g.vertices = append(g.vertices, name)
		g.at = append(g.at, nil)
		g.guard = append(g.guard, nil)
	}
	return i
}

// add adds a link, or a vertex that can fail if to is empty or equals from.
func (g *graph) add(from, to string, oneWay bool) {
	a := g.vertex(from)
	b := a
	if to != "" {
		b = g.vertex(to)
	}
	i := len(g.links)
	g.links = append(g.links, link{a, b, oneWay && a != b})
	if a == b {
		g.guard[a] = append(g.guard[a], i)
		return
	}
	g.at[a] = append(g.at[a], i)
	g.at[b] = append(g.at[b], i)
}

// strange returns the name of the source or target vertex if it has no links, and "" otherwise.
func (g *graph) strange() string {
	for _, v := range []int{g.from, g.to} {
		if len(g.at[v]) == 0 {
			return g.vertices[v]
		}
	}
	return ""
}

// across returns the vertex that link i leads to from v, or false if it cannot be followed from v.
func (g *graph) across(i, v int) (int, bool) {
	l := g.links[i]
	if l.a == v {
		return l.b, true
	}
	return l.a, !l.oneWay
}

// connects reports whether a path of working links connects the terminals.
func (g *graph) connects(up func(link int) bool) bool {
	open := func(v int) bool {
		for _, i := range g.guard[v] {
			if !up(i) {
				return false
			}
		}
		return true
	}
	if !open(g.from) {
		return false
	}
	seen := make([]bool, len(g.vertices))
	seen[g.from] = true
	for stack := []int{g.from}; len(stack) > 0; {
		v := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		for _, i := range g.at[v] {
			if to, ok := g.across(i, v); ok && !seen[to] && up(i) && open(to) {
				seen[to] = true
				stack = append(stack, to)
			}
		}
	}
	return seen[g.to]
}

// bridgeGraph returns the graph of Bridge.
func bridgeGraph() *graph {
	g := newGraph("from", "to")
	for _, l := range [][2]string{{"from", "x"}, {"x", "to"}, {"from", "y"}, {"y", "to"}, {"x", "y"}} {
		g.add(l[0], l[1], false)
	}
	return g
}
