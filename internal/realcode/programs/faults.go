package programs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/faultkind"
	"lightcone/models/fault"
)

// refusedFaults lists the kinds of fault that cannot take effect on a program, with the reason and what to write instead.
var refusedFaults = map[string]struct{ why, want string }{
	"lie":         {"which cannot forge a program's packets", "another kind, or a version that misbehaves and an upgrade to it"},
	"ask":         {"which only a modeled protocol understands", "a client that makes the request"},
	"errors":      {"which only a modeled service understands", "another kind, such as omit-receive or pause"},
	"tear-writes": {"which acts on a modeled protocol's writes", "crash: a power failure tears unsynced writes, as disk.file-system allows"},
}

// checkFault checks the fault at a path, and resolves its nodes.
func (c *composer) checkFault(f *scenario.Fault, path string) {
	c.resolveFault(f, path)
	if r, ok := refusedFaults[f.Kind]; ok {
		c.bad(path+".kind", f.Kind+", "+r.why, r.want)
		f.Kind = "" // its other keys do not matter
		return
	}
	for _, key := range []string{"service", "instance", "zone"} {
		if c.has(path, key) {
			c.bad(path+"."+key, key+" with programs", "node or nodes, with the name of a node or a program")
		}
	}
	restarts := faultkind.TakesDown(f.Kind) || f.Kind == fault.Failpoint.String() // a failpoint may crash the node
	if restarts && f.Nodes != nil && slices.ContainsFunc(c.candidates(f), func(n *node) bool { return n.program.builtIn != nil }) {
		c.bad(path+".kind", f.Kind+" of the built-in client, which would lose its place", "a server as the target, or a fault such as pause")
	}
	switch f.Kind {
	case "rot":
		if f.Key != "" {
			c.bad(path+".key", "a key with programs", "no key: rot flips a bit in a random file")
		}
		if !f.Undetected {
			c.bad(path+".undetected", "rot that the disk detects", "undetected: true, since only the program can notice a flipped bit")
		}
	case fault.Upgrade.String():
		c.checkUpgrade(f, path)
	}
	if end := c.s.Duration; f.At != nil && *f.At <= end && f.Stagger > 0 && lastStart(f) >= time.Duration(end) {
		c.bad(path+".stagger", fmt.Sprintf("a last node that is hit at %v", lastStart(f)),
			fmt.Sprintf("a time before the scenario's duration, %v", time.Duration(end)))
	}
}

// lastStart returns when a scheduled fault hits its last node.
func lastStart(f *scenario.Fault) time.Duration {
	return time.Duration(*f.At) + time.Duration(max(len(f.Nodes)-1, 0))*time.Duration(f.Stagger)
}

// scheduledStarts returns times at which a scenario says that a fault begins, including the first and the last. A random
// fault has none. The rows of a trace count unless the scenario's own duration or budget leaves them out.
func scheduledStarts(f *scenario.Fault, s *scenario.Scenario) (starts []time.Duration) {
	if f.At != nil {
		return []time.Duration{time.Duration(*f.At), lastStart(f)}
	}
	budget := cmp.Or(s.Budget, &scenario.FaultBudget{})
	end := *cmp.Or(budget.Healed, &s.Duration)
	for _, row := range f.Intervals() {
		if start := document.Duration(row.From); budget.From <= start && start < end {
			starts = append(starts, time.Duration(start))
		}
	}
	return starts
}

// checkUpgrade checks that every node that an upgrade may hit has its version. A random upgrade without nodes hits the
// servers that have it.
func (c *composer) checkUpgrade(f *scenario.Fault, path string) {
	v := c.root.Follow(path).Get("version")
	if v == nil {
		return // the scenario reports that
	}
	if v.Shape == document.Number {
		c.forgive(path + ".version")
		f.Version = v.Verbatim()
	}
	lacks := func(n *node) bool {
		_, ok := n.program.Versions[f.Version]
		return !ok && f.Version != initial
	}
	targets := c.candidates(f)
	if having := slices.DeleteFunc(slices.Clone(targets), lacks); f.Nodes == nil && f.Trace == "" && len(having) > 0 {
		if f.At == nil && len(having) < len(targets) {
			f.Nodes = refsOf(having)
		}
		return
	}
	if i := slices.IndexFunc(targets, lacks); i >= 0 {
		p := targets[i].program
		want := "a version that is defined under " + p.path[len("$."):] + ".versions"
		if len(p.Versions) > 0 {
			want = document.OneOf(f.Version, append(slices.Sorted(maps.Keys(p.Versions)), initial))
		}
		c.bad(path+".version", v.String()+", which is not a version of "+p.name, want)
	}
}

// candidates returns the nodes that a fault may hit.
func (c *composer) candidates(f *scenario.Fault) []*node {
	if f.Nodes == nil {
		return c.nodes[:min(c.s.Nodes, len(c.nodes))]
	}
	probe := *f // Role adds to the fault
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool {
		byRole := slices.ContainsFunc(n.program.Roles, func(r role) bool { return slices.Contains(f.Nodes, probe.Role(r.name)) })
		return !byRole && !slices.Contains(f.Nodes, document.NodeRef(n.id))
	})
}
