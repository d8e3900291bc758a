package programs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	hosted "lightcone/internal/host/program"
	"lightcone/internal/input/document"
	"lightcone/models/fault"
)

var (
	programName = regexp.MustCompile(`^[a-z]([a-z0-9-]{0,48}[a-z0-9])?$`)
	hostName    = regexp.MustCompile(`^[a-z]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$`)
)

const maxHostName = 63

// layOut names and numbers the nodes: first the servers in the order written, and then the others. It returns the number
// of servers.
func (c *composer) layOut() (servers int) {
	for _, p := range c.programs {
		if !programName.MatchString(p.name) {
			c.badKey("$."+Name, p.name, "the name "+strconv.Quote(document.Shorten(p.name, 60)),
				"a name of up to 50 lowercase letters, digits and hyphens that starts with a letter, such as db")
		}
		if p.isServer() {
			c.addNodes(p)
		}
	}
	servers = len(c.nodes)
	for _, p := range c.programs {
		if !p.isServer() {
			c.addNodes(p)
		}
	}
	return servers
}

// addNodes adds the nodes of a program.
func (c *composer) addNodes(p *entry) {
	names := slices.Clone(p.Nodes.names)
	for i := range p.Nodes.count {
		names = append(names, fmt.Sprint(p.name, "-", i))
	}
	if names == nil {
		names = []string{p.name}
	}
	for i, name := range names {
		path := p.path + ".nodes"
		if len(c.nodes) == maxNodes {
			c.bad(path, fmt.Sprintf("more than %d nodes in all", maxNodes), "fewer, since each node is a process")
			return
		}
		if p.Nodes.names != nil {
			path = document.Element(path, i)
			if !hostName.MatchString(name) || len(name) > maxHostName {
				c.bad(path, "", fmt.Sprintf("a host name of up to %d lowercase letters, digits, hyphens and dots that starts with a letter", maxHostName))
			}
		}
		if owner := c.ownerOf(name, p, len(names)); owner != "" {
			c.bad(path, "the host name "+strconv.Quote(name)+", which is taken by "+owner, "a different name")
		}
		n := &node{name: name, id: len(c.nodes), index: i, program: p}
		p.nodes = append(p.nodes, n)
		c.nodes = append(c.nodes, n)
	}
}

// ownerOf says what else a new node's name would stand for, or returns "". The node belongs to p, which has the given number
// of nodes.
func (c *composer) ownerOf(name string, p *entry, nodes int) string {
	if name == p.name && nodes == 1 { // any other use of the name is the mistake
		return ""
	}
	if other := c.node(name); other != nil {
		return "a node of " + other.program.name
	}
	if c.program(name) != nil {
		return "a program"
	}
	if name == "localhost" {
		return "the loopback interface"
	}
	return ""
}

// checkRestarts checks the keys that say when a program starts again.
func (c *composer) checkRestarts(p *entry) {
	if p.Client && p.Restart != "" {
		c.bad(p.path+".restart", "a restart policy for a client", "none: a client runs once, and the run ends when all have exited")
	}
	if p.Once && p.Restart != "" {
		c.bad(p.path+".restart", "a restart policy for a program that runs once", "none; use depends-on to start it at the right time")
	}
	if p.Once && p.Client {
		c.bad(p.path+".once", "once together with client", "only one: faults begin after a job has completed, and while a client runs")
	}
	if !c.has(p.path, "restart-delay") {
		return
	}
	if p.Restart == "" {
		c.bad(p.path+".restart-delay", "restart-delay without a restart policy", "restart: on-failure or always too")
	}
	if p.RestartDelay == 0 {
		c.bad(p.path+".restart-delay", "", "more than 0s")
	}
}

// compileRoles gives a program's nodes the patterns of its roles.
func (c *composer) compileRoles(p *entry) {
	var compiled []hosted.RolePattern
	for _, r := range p.Roles {
		got := "the role " + strconv.Quote(document.Shorten(r.name, 60))
		if !fault.IsRoleName(r.name) {
			c.bad(r.path, got, "a name of 2 to 40 lowercase letters and hyphens, such as leader")
		}
		if c.node(r.name) != nil || c.program(r.name) != nil {
			c.bad(r.path, got+", which is also a node or a program", "a different name, so that faults can tell them apart")
		}
		if pattern := c.compile(r.pattern, r.path); pattern != nil {
			compiled = append(compiled, hosted.RolePattern{Name: r.name, Pattern: pattern})
		}
	}
	for _, n := range p.nodes {
		n.roles = compiled
	}
}
