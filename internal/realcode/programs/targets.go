package programs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

// This file replaces the names of nodes with their numbers, wherever a scenario names a node.

// called returns the node with a name, or all nodes of the program with that name.
func (x *section) called(name string) []*node {
	if n := x.node(name); n != nil {
		return []*node{n}
	}
	if p := x.program(name); p != nil {
		return p.nodes
	}
	return nil
}

func refsOf(nodes []*node) []document.NodeRef {
	var refs []document.NodeRef
	for _, n := range nodes {
		refs = append(refs, document.NodeRef(n.id))
	}
	return refs
}

// target returns what the value at a path stands for. read is its decoded form. Roles are allowed if f is not nil. An
// invalid value stands for node 0, so that the other keys can be checked.
func (c *composer) target(read document.NodeRef, path string, f *scenario.Fault) []document.NodeRef {
	v := c.root.Follow(path)
	if v.Shape != document.Text {
		if int(read) >= len(c.nodes) {
			c.bad(path, "", fmt.Sprint("the name of a node, or a number from 0 to ", len(c.nodes)-1))
			read = 0
		}
		return []document.NodeRef{read}
	}
	c.forgive(path)
	if nodes := c.called(v.Raw); nodes != nil {
		return refsOf(nodes)
	}
	known := slices.Concat(c.Lanes(), c.programNames())
	what := "a node or a program"
	if f != nil {
		if slices.Contains(c.Roles(), v.Raw) {
			return []document.NodeRef{f.Role(v.Raw)}
		}
		known = append(known, c.Roles()...)
		what = "a node, a program or one of a program's roles"
	}
	slices.Sort(known)
	c.bad(path, v.String()+", which is not "+what, document.OneOf(v.Raw, slices.Compact(known)))
	return []document.NodeRef{0}
}

// targets resolves the list at a path to distinct nodes, in the order written.
func (c *composer) targets(read []document.NodeRef, path string, f *scenario.Fault) []document.NodeRef {
	var all []document.NodeRef
	for i := range read {
		for _, ref := range c.target(read[i], document.Element(path, i), f) {
			if !slices.Contains(all, ref) {
				all = append(all, ref)
			}
		}
	}
	return all
}

// resolveFault resolves the nodes of the fault at a path.
func (c *composer) resolveFault(f *scenario.Fault, path string) {
	before := slices.Clone(c.problems)
	f.Nodes = c.targets(f.Nodes, path+".nodes", f)
	if f.Node != nil {
		f.Nodes = c.target(*f.Node, path+".node", f)
		f.Node = nil
	}
	f.From = c.targets(f.From, path+".from", f)
	f.To = c.targets(f.To, path+".to", f)
	f.Peers = c.targets(f.Peers, path+".peers", f)
	misnamed := slices.ContainsFunc(c.problems, func(p document.Problem) bool { return !slices.Contains(before, p) })
	if misnamed && f.From != nil && f.To != nil { // the stand-ins must not cause a second error
		f.From = []document.NodeRef{0}
		f.To = []document.NodeRef{1}
	}
}

// resolveClockSteps resolves the nodes of clocks.steps.
func (c *composer) resolveClockSteps() {
	for i := range c.s.Clocks.Steps {
		step := &c.s.Clocks.Steps[i]
		step.Nodes = c.targets(step.Nodes, document.Element("$.clocks.steps", i)+".nodes", nil)
	}
}

// word matches a host name in a message's name or in a block diagram, together with a parenthesis that makes it a function.
var word = regexp.MustCompile(`[a-z]([a-z0-9.-]*[a-z0-9])?\b(\s*\()?`)

// numbered replaces the host names in a text with n0, n1 and so on.
func (x *section) numbered(text string) string {
	return word.ReplaceAllStringFunc(text, func(name string) string {
		var ids []string
		for _, n := range x.called(name) {
			ids = append(ids, "n"+strconv.Itoa(n.id))
		}
		if ids == nil {
			return name
		}
		return strings.Join(ids, ", ")
	})
}

// resolveTexts resolves the names in network.drop and availability.works.
func (c *composer) resolveTexts() {
	if drop := c.s.Network.Drop; drop != nil {
		for i, message := range *drop {
			(*drop)[i] = c.numbered(message)
		}
	}
	if a := c.s.Availability; a != nil {
		a.Works = c.numbered(a.Works)
	}
}
