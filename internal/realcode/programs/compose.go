package programs

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/models/dist"
)

// refusedKeys lists the scenario keys that cannot take effect on programs, with what to write instead.
var refusedKeys = []struct{ path, want string }{
	{"nodes", "no such key: each program lists its own nodes"},
	{"clients", "a program with client: true"},
	{"until", "a client that exits when the run should end"},
	{"clocks.sync", "no such key: set clocks.offset and clocks.drift, or run a time daemon as a program"},
	{"disk.kept", "disk.file-system, which says what a power failure does to unsynced writes"},
	{"disk.torn", "disk.file-system, which says what a power failure does to unsynced writes"},
	{"network.corrupt.undetected", "no such key: the checksums of TCP and UDP discard corrupted packets"},
	{"availability.window", "no such key: a program cannot skip time"},
}

// Compose implements scenario.System.
func (x *section) Compose(s *scenario.Scenario, given document.Problems) document.Problems {
	c := &composer{section: x, s: s, problems: given}
	c.refuseKeys()
	c.prepareWorkloads()
	c.prepareOrder()
	servers := c.layOut()
	if servers == 0 { // faults and metrics need servers, so a client on its own counts as one
		servers = len(c.nodes)
	}
	s.Nodes = servers
	s.Clients = &scenario.Clients{Count: len(c.nodes) - servers}
	if len(c.nodes) == 0 {
		s.Faults = nil
		return c.problems
	}
	for _, p := range c.programs {
		c.checkProgram(p)
		s.Clients.Timeout = max(s.Clients.Timeout, p.Timeout)
	}
	s.Clients.Timeout = cmp.Or(s.Clients.Timeout, defaultTimeout)
	for i := range s.Faults {
		c.checkFault(&s.Faults[i], document.Element("$.faults", i))
	}
	c.setOrder()
	c.setAssertions()
	c.resolveClockSteps()
	c.resolveTexts()
	c.setDefaults()
	return c.problems
}

// refuseKeys reports the keys that a scenario of programs lacks or must not have.
func (c *composer) refuseKeys() {
	s := c.s
	for _, r := range refusedKeys {
		if c.root.Given(r.path) != nil {
			c.problems = slices.DeleteFunc(c.problems, func(p document.Problem) bool { return isWithin(p.Path, "$."+r.path) })
			c.bad("$."+r.path, r.path+" together with programs", r.want)
		}
	}
	s.Clocks.Sync = nil
	switch {
	case !c.has("$", Name):
		c.bad("$.protocol", "", "a programs section instead of this key")
	case len(c.programs) == 0:
		c.bad("$."+Name, "no programs", "at least one, such as db: {package: ./cmd/db}")
	}
	if !c.has("$", "duration") {
		c.bad("$.duration", "no duration", "the longest that the run may take, such as 1m")
	}
	if c.has("$", "regions") && s.Network.Matrix == "" {
		c.bad("$.regions", "regions without a matrix", "network.matrix too, such as aws")
	}
	if !c.has("$", "regions") && s.Network.Matrix != "" {
		c.bad("$.regions", "nothing", "the regions of the matrix that the nodes are in")
	}
	if s.Trace.Level == "full" {
		c.bad("$.trace.level", "", "messages or faults: a program's timers and writes are not recorded")
	}
	for i, name := range s.Checks {
		if name == scenario.CheckRecord || name == runs.CheckLabel(scenario.CheckRecord) {
			c.bad(document.Element("$.checks", i), "", "another check: the trace of a program leaves out its timers and writes")
		}
	}
}

// isWithin reports whether a path in a document is equal to another, or below it.
func isWithin(path, outer string) bool {
	return path == outer || len(path) > len(outer) && path[:len(outer)+1] == outer+"."
}

// checkProgram checks a program, and completes its nodes.
func (c *composer) checkProgram(p *entry) {
	c.checkRestarts(p)
	c.compileRoles(p)
	for _, name := range slices.Sorted(maps.Keys(p.PerNode)) {
		if !slices.Contains(namesOf(p.nodes), name) {
			c.badKey(p.path+".per-node", name, strconv.Quote(document.Shorten(name, 60)), document.OneOf(name, namesOf(p.nodes)))
		}
	}
	if c.has(p.path, "request-timeout") && p.Timeout == 0 {
		c.bad(p.path+".request-timeout", "", "more than 0s")
	}
	if p.Workload != nil {
		c.setWorkload(p)
	}
	if p.builtIn != nil || !c.locate(p) {
		return
	}
	c.setCommands(p)
	for _, n := range p.nodes {
		c.setFiles(n)
	}
}

func (c *composer) setAssertions() {
	c.assertions.Ignored = c.options.Assertions.Ignore
	for i, text := range c.options.Assertions.Logs {
		path := document.Element("$.assertions.logs", i)
		if text == "" {
			c.bad(path, "", "a regular expression for the log lines that are failures")
		}
		c.assertions.Logs = append(c.assertions.Logs, c.compile(text, path))
	}
}

// setDefaults gives the network and the disks the latencies of package clustertest. A real program can loop forever on a
// disk that takes no time.
func (c *composer) setDefaults() {
	s := c.s
	if s.Network.Latency == nil && s.Network.Matrix == "" {
		s.Network.Latency = uniform(500*time.Microsecond, 1500*time.Microsecond)
	}
	if s.Disk.Latency == nil {
		s.Disk.Latency = uniform(time.Millisecond, 3*time.Millisecond)
	}
	s.Trace.Level = cmp.Or(s.Trace.Level, "messages")
}

func uniform(lo, hi time.Duration) *document.Law {
	return &document.Law{
		Text: "uniform(" + lo.String() + ", " + hi.String() + ")",
		Dist: dist.Uniform{Lo: float64(lo), Hi: float64(hi)},
	}
}
