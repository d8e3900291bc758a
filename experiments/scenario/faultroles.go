package scenario

import (
	"slices"

	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// Role adds a role to those that the fault targets, and returns the NodeRef that stands for it. A [Hosted] system calls it.
func (f *Fault) Role(name string) document.NodeRef {
	if !slices.Contains(f.roles, name) {
		f.roles = append(f.roles, name)
	}
	return -1 - document.NodeRef(slices.Index(f.roles, name))
}

// cast validates the fault target at path, which must be an existing node or one of the protocol's roles, such as
// leader. For a role, it sets *n to refer to the role's entry in f.roles.
func (c *checker) cast(f *Fault, n *document.NodeRef, path string) {
	if *n >= 0 {
		c.node(int(*n), path)
		return
	}
	name := c.document.Follow(path).Raw
	if entry, ok := c.entry(); ok && !slices.Contains(entry.Roles, name) {
		c.unknownRole(path, name, entry)
		return
	}
	*n = f.Role(name)
}

// casts checks that every target of a fault is an existing node or one of the protocol's roles.
func (c *checker) casts(f *Fault, path string) {
	if c.Hosts() != nil { // the system has resolved them
		return
	}
	f.roles = nil
	if c.castClients(f, path) {
		return
	}
	if f.Node != nil {
		c.cast(f, f.Node, document.Member(path, "node"))
	}
	for _, list := range []struct {
		key   string
		nodes []document.NodeRef
	}{{"nodes", f.Nodes}, {"from", f.From}, {"to", f.To}, {"peers", f.Peers}} {
		for i := range list.nodes {
			c.cast(f, &list.nodes[i], document.Element(document.Member(path, list.key), i))
		}
	}
}

// castClients aims a crash at a random client if its only target is "clients", and reports whether it is. A role of that name
// wins.
func (c *checker) castClients(f *Fault, path string) bool {
	var targetPath string
	switch {
	case f.Node != nil && f.Nodes == nil:
		targetPath = document.Member(path, "node")
	case f.Node == nil && len(f.Nodes) == 1:
		targetPath = document.Element(document.Member(path, "nodes"), 0)
	default:
		return false
	}
	entry, _ := c.entry()
	if c.document.Follow(targetPath).Raw != short.AnyClient || slices.Contains(entry.Roles, short.AnyClient) {
		return false
	}

	f.Node = nil
	f.Nodes = []document.NodeRef{0} // after an error, one is enough
	switch {
	case f.Kind != "crash":
		c.bad(targetPath, "clients with kind "+f.Kind, "the numbers of the clients; only a crash can hit a random client")
	case c.Population() > MaxNodes || c.isInvalid("$.clients.count"): // that has been reported
	case c.Population() == c.nodes:
		c.bad(targetPath, "clients in a scenario that has none", "a server, or a clients section")
	default:
		f.anyClient = true
		f.Nodes = nil
		for id := c.nodes; id < c.Population(); id++ {
			f.Nodes = append(f.Nodes, document.NodeRef(id))
		}
	}
	return true
}

func (c *checker) unknownRole(path, name string, protocol declare.Protocol) {
	if name == short.AnyClient {
		c.bad(path, "clients among other nodes", "the numbers of the clients, or a crash whose only target is clients")
		return
	}
	if len(protocol.Roles) == 0 {
		c.bad(path, "", "the number of a node, from 0: "+protocol.Name+" has no roles")
		return
	}
	want, edit := short.WantTarget(name, protocol.Roles, c.expansion.OtherTargets)
	v := c.document.Follow(path)
	problem := v.Problem(path, v.String(), "the number of a node, from 0, or a role of "+protocol.Name+": "+want)
	problem.Edit = edit
	c.problems = append(c.problems, problem)
}
