package scenario

import (
	"slices"

	"lightcone/experiments/document"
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
		c.bad(path, "", wantRole(name, entry.Name, entry.Roles))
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

// wantRole describes the roles that a fault may name, for an error.
func wantRole(name, protocol string, roles []string) string {
	if len(roles) == 0 {
		return "the number of a node, from 0: " + protocol + " has no roles"
	}
	return "the number of a node, from 0, or a role of " + protocol + ": " + document.OneOf(name, roles)
}
