package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/text/slip"
	"lightcone/sim"
)

// MaxNodes is the maximum number of nodes in a scenario.
const MaxNodes = 1_000_000

// CheckTiming and CheckRecord name checks that do not come from the protocol.
const (
	CheckTiming = "timing" // the network obeyed its timing model
	CheckRecord = "record" // the trace is consistent; see RecordAbout
)

// recordTitle is the label of the check CheckRecord.
const recordTitle = "trace integrity"

// RecordAbout describes the check CheckRecord.
const RecordAbout = "every message is accounted for, and nothing runs while it is down"

// checker validates what a schema cannot express: how the parts of a scenario fit together.
type checker struct {
	*Scenario
	nodes    int               // the number of nodes that run the protocol; 0 if unknown
	given    document.Problems // problems found earlier, which may have left parts of the scenario unset
	problems document.Problems
}

// bad reports a problem with the value at a path or, if there is none, with its nearest enclosing value.
func (c *checker) bad(path, got, want string) {
	v := c.document.Follow(path)
	if got == "" {
		got = v.String()
	}
	c.problems = append(c.problems, v.Problem(path, got, want))
}

// misspelled is like bad for a word that should be one of some names. want introduces their list.
func (c *checker) misspelled(path, word, want string, names []string) {
	v := c.document.Follow(path)
	problem := v.Problem(path, v.String(), want+document.OneOf(word, names))
	problem.Edit = slip.Nearest(word, names)
	c.problems = append(c.problems, problem)
}

func (c *checker) has(path ...string) bool {
	v := c.document
	for _, name := range path {
		v = v.Get(name)
		if v == nil {
			return false
		}
	}
	return true
}

// hasAt reports whether there is a value at a path.
func (c *checker) hasAt(path string) bool {
	i := strings.LastIndexByte(path, '.')
	return c.document.Follow(path[:i]).Get(path[i+1:]) != nil
}

func (c *checker) network() {
	n := &c.Network
	if n.Matrix != "" && n.Latency != nil {
		c.bad("$.network.latency", "both latency and matrix", "only one of them (use jitter to add to a matrix)")
	}
	for _, key := range []string{"latency", "matrix"} {
		if c.has("network", key) && c.givesDelays() && c.Clocks.Sync == nil { // time queries still need a delay
			c.bad("$.network."+key, key+" with params.execution", "no such key: the events fix each delay, and can have times, as in a@5ms")
		}
	}
	c.delay(n.Latency, "$.network.latency")
	c.delay(n.Jitter, "$.network.jitter") // a negative sample adds nothing, so it would raise the mean
	c.delay(c.Disk.Latency, "$.disk.latency")
	if n.Jitter != nil && n.Matrix == "" {
		c.bad("$.network.jitter", "jitter without a matrix", "a matrix, or a latency distribution instead")
	}
	if n.Queue != nil && n.Bandwidth == nil {
		c.bad("$.network.queue", "a queue without a bandwidth", "a bandwidth too")
	}
	for i, text := range n.dropped() {
		m, err := sim.ParseMessageName(text)
		if path := document.Element("$.network.drop", i); err != nil || m.From == m.To {
			c.bad(path, "", "a message between two nodes, such as n0->n1#3")
		} else {
			c.node(int(max(m.From, m.To)), path)
		}
	}
	if n.Timing != nil {
		c.timing(n.Timing)
	}
}

// timing checks that the timing model has the keys that it needs and no others.
func (c *checker) timing(t *Timing) {
	const synchronous, partially, asynchronous = "synchronous", "partially-synchronous", "asynchronous"
	only := func(key string, models ...string) {
		if t.Model != "" && c.has("network", "timing", key) && !slices.Contains(models, t.Model) {
			c.bad("$.network.timing."+key, key+" with the model "+t.Model, "this key only with "+strings.Join(models, " or "))
		}
	}
	only("delta", synchronous, partially)
	only("gst", partially)
	only("early-loss", partially)
	for _, key := range []string{"held", "starved", "reversed"} {
		only(key, asynchronous, partially)
		if t.Model == partially && c.has("network", "timing", key) && t.GST == nil {
			c.bad("$.network.timing."+key, key+" with the model "+partially, "this key only with gst, before which it applies")
		}
	}
	if !c.has("network", "timing", "delta") && (t.Model == synchronous || t.Model == partially) {
		c.bad("$.network.timing.delta", "nothing", "the bound on a message's delay, such as 100ms")
	}
	if t.Delta != nil && t.Model == synchronous && !t.Delta.Constant() {
		c.bad("$.network.timing.delta", "", "a duration: the bound of a synchronous network is known")
	}
	if t.Delta != nil && t.Delta.Constant() && Drawn(t.Delta, 0, 0) <= 1 {
		c.bad("$.network.timing.delta", "", "a bound of more than 1ns")
	}
}

func (c *checker) length() {
	if c.has("duration") && c.Duration == 0 {
		c.bad("$.duration", "", "more than 0s")
	}
	if c.Duration > 0 && c.WarmUp >= c.Duration {
		c.bad("$.warm-up", "", fmt.Sprintf("less than the scenario's duration, %v", time.Duration(c.Duration)))
	}
	if c.Clocks.Sync != nil && !c.has("duration") {
		c.bad("$.duration", "nothing", "the length of the run, since clock synchronization never ends")
	}
}

func (c *checker) clocks() {
	if c.has("clocks", "skew-limit") && c.Clocks.SkewLimit == 0 {
		c.bad("$.clocks.skew-limit", "", "more than 0s")
	}
	c.coversNodes("$.clocks.offset", c.Clocks.Offset.ByNode())
	c.coversNodes("$.clocks.drift", c.Clocks.Drift.ByNode())
	if w := c.Clocks.Walk; w != nil && w.Step.ByNode() != nil {
		c.bad("$.clocks.walk.step", "", "a distribution, such as -5ppm..5ppm")
	}
	for i, s := range c.Clocks.Steps {
		c.inRange(s.Nodes, document.Member(document.Element("$.clocks.steps", i), "nodes"))
	}
	if w := c.Clocks.Walk; w != nil && w.Every == 0 && c.has("clocks", "walk", "every") {
		c.bad("$.clocks.walk.every", "", "more than 0s")
	}
	c.walk()
	if s := c.Clocks.Sync; s != nil {
		c.node(int(s.Server), "$.clocks.sync.server")
		c.slew(s.Slew)
		if s.Every == 0 && c.has("clocks", "sync", "every") {
			c.bad("$.clocks.sync.every", "", "more than 0s")
		}
		if s.Tolerance == 0 && c.has("clocks", "sync", "tolerance") {
			c.bad("$.clocks.sync.tolerance", "", "more than 0s")
		}
		if c.has("clocks", "sync", "timeout") && s.Every > 0 && (s.Timeout == 0 || s.Timeout > s.Every) {
			c.bad("$.clocks.sync.timeout", "", "more than 0s and at most clocks.sync.every, "+spelled(s.Every))
		}
	}
}

// coversNodes checks that a list, which may be nil, has a value for each node.
func (c *checker) coversNodes(path string, byNode []float64) {
	if byNode != nil && len(byNode) < c.nodes {
		c.bad(path, document.Counting(len(byNode), "value"), fmt.Sprintf("one for each of the %d nodes", c.nodes))
	}
}

func (c *checker) disk() {
	c.coversNodes("$.disk.latency", c.Disk.Latency.ByNode())
	for _, key := range []string{"disk.file-system", "start", "scheduler", "assertions", "kernel"} {
		if c.Document().Given(key) != nil && c.Hosts() == nil {
			c.bad("$."+key, strings.TrimPrefix(key, "disk.")+" without programs", "this key only with a programs section")
		}
	}
	switch given := c.has("disk", "sync"); {
	case given && c.Hosts() != nil:
		c.bad("$.disk.sync", "sync with programs", "no such key: a program decides when it syncs")
	case given && !c.has("disk", "latency"):
		c.bad("$.disk.sync", "sync without a latency", "disk.latency too, the time that one sync takes")
	}
	if d := c.Disk; d.Kept+d.Torn > 1 {
		c.bad("$.disk.torn", fmt.Sprintf("%g torn and %g kept", d.Torn, d.Kept), "at most 1 together")
	}
}

// concerns reports whether any problem is at or below a path.
func concerns(ps document.Problems, path string) bool {
	return slices.ContainsFunc(ps, func(p document.Problem) bool { return strings.HasPrefix(p.Path, path) })
}

// isInvalid reports whether a problem has been found so far at or below a path.
func (c *checker) isInvalid(path string) bool {
	return concerns(c.given, path) || concerns(c.problems, path)
}

// nameable returns the number of nodes that a scenario may name. The hosts of Maelstrom's clients cannot fail.
func (c *checker) nameable() int {
	if c.IsExternal() && c.Hosts() == nil {
		return c.nodes
	}
	return c.Population()
}

func (c *checker) node(id int, path string) {
	if id < 0 {
		c.bad(path, "", "the number of a node, from 0")
		return
	}
	if n := c.nameable(); c.nodes > 0 && id >= n {
		c.bad(path, fmt.Sprintf("node %d", id), fmt.Sprintf("a node from 0 to %d", n-1))
	}
}

func (c *checker) inRange(ids []document.NodeRef, path string) {
	for i, id := range ids {
		c.node(int(id), document.Element(path, i))
	}
}

// beyond reports a problem if a time is after the end of the run.
func (c *checker) beyond(d *document.Duration, path string) {
	if d != nil && c.Duration > 0 && *d > c.Duration {
		c.bad(path, "", fmt.Sprintf("at most the scenario's duration, %v", time.Duration(c.Duration)))
	}
}

const (
	builtInMatrix = "aws"
	wantMatrix    = "aws, the name of a CSV file next to the scenario such as rtt.csv, or inline CSV with the columns from,to,ms"
)

// delay refuses a distribution whose samples are often negative. Those count as 0, which would raise its mean.
func (c *checker) delay(l *document.Law, path string) {
	const often = 0.05
	if l != nil && l.Dist != nil && !c.isOld() && l.Dist.Quantile(often) < 0 {
		c.bad(path, fmt.Sprintf("a delay that is negative in %.0f %% of its samples", 100*l.Dist.CDF(0)),
			"a smaller sd, or a distribution without negative values, such as lognormal")
	}
}

// isOld reports whether the scenario is that of a saved run, a link or a course, which a new rule must not refuse.
func (c *checker) isOld() bool { return c.Saved() || c.Defaults != "" }
