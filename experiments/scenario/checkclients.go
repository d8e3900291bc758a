package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/document"
	"lightcone/models/workload"
)

// clients checks that the protocol serves clients, and that the keys of the clients section fit together.
func (c *checker) clients() {
	if c.Clients == nil || c.IsExternal() {
		return
	}
	if entry, ok := c.entry(); ok && !entry.Serves {
		c.bad("$.clients", "clients for "+c.Protocol+", which serves none", "a protocol that serves clients, one of "+document.List(c.serving()))
	}
	if c.Population() > MaxNodes {
		c.bad("$.clients.count", "", fmt.Sprintf("at most %d nodes together with the servers", MaxNodes))
	}
	c.clientRegions()
	if c.has("clients", "timeout") && c.Clients.Timeout == 0 {
		c.bad("$.clients.timeout", "", "more than 0s")
	}
	if d := c.Clients.Deadline; c.has("clients", "deadline") && d == 0 {
		c.bad("$.clients.deadline", "", "more than 0s (by default there is no deadline)")
	}
	if c.has("clients", "hedge") && (c.Clients.Hedge == 0 || c.Clients.Timeout > 0 && c.Clients.Hedge >= c.Clients.Timeout) {
		c.bad("$.clients.hedge", "", fmt.Sprintf("more than 0s and less than the timeout, %v", time.Duration(c.Clients.Timeout)))
	}
	c.problems = append(c.problems, c.Clients.Retry.Check(c.document.Follow("$.clients.retry"), "$.clients.retry")...)
	if c.has("clients", "trace") {
		c.requests()
	} else {
		c.refuseKeys("$.clients", "without a trace", "this key only with trace", "zero", "column", "load-factor", "speedup")
		c.workload()
	}
	c.clientStart()
	c.script()
	c.unserved()
}

// clientStart checks clients.start, and extends the warm-up to that time so that the idle period dilutes no metric.
func (c *checker) clientStart() {
	const path = "$.clients.start"
	switch start := c.Clients.Start; {
	case start == 0:
	case c.Duration > 0 && start >= c.Duration:
		c.bad(path, "", fmt.Sprintf("less than the scenario's duration, %v", time.Duration(c.Duration)))
	case c.Clients.requests != nil:
		c.bad(path, "start with a request log", "no start, since the log has the time of each request")
	case c.Clients.Workload.Loop == noLoop:
		c.bad(path, "start without a workload", "no start, since clients.requests has the time of each request")
	default:
		c.WarmUp = max(c.WarmUp, start)
	}
}

// unserved reports a problem if the protocol would reject every request.
func (c *checker) unserved() {
	entry, ok := c.entry()
	if !ok {
		return
	}
	refuses := func(what string) bool { return slices.Contains(entry.Refuses, what) }
	if c.Clients.Tokens && refuses("tokens") {
		c.bad("$.clients.tokens", "tokens with "+c.Protocol+", whose servers have no sessions and would refuse every operation", "no tokens")
	}
	if c.Clients.Workload.Mix == nil {
		return
	}
	asked, served := 0, 0
	for kind, weight := range c.Clients.Workload.Mix.weights() {
		if weight > 0 {
			asked++
			if !refuses(kind) {
				served++
			}
		}
	}
	if asked > 0 && served == 0 {
		c.bad("$.clients.workload.mix", "only operations that "+c.Protocol+" refuses", "some that it serves, such as {get: 1, put: 1}")
	}
}

// refused returns a note for each kind of operation that clients request and the protocol always rejects. With retries,
// such an operation never ends.
func (s *Scenario) refused() (notes []string) {
	entry, ok := s.entry()
	if !ok || s.Clients == nil {
		return nil
	}
	for _, kind := range entry.Refuses {
		asked := s.Clients.Workload.Mix != nil && s.Clients.Workload.Mix.weights()[kind] > 0
		for _, hand := range s.Clients.requests {
			asked = asked || slices.ContainsFunc(hand, func(r workload.Request) bool { return r.Named() && r.Kind.String() == kind })
		}
		if asked {
			notes = append(notes, fmt.Sprintf("%s refuses every %s, but clients send some: these operations count as not served", s.Protocol, kind))
		}
	}
	return notes
}

// serving returns the names of the protocols that accept client requests.
func (c *checker) serving() []string {
	var names []string
	for _, e := range c.catalog.Protocols() {
		if e.Serves {
			names = append(names, e.Name)
		}
	}
	return names
}

func (c *checker) clientRegions() {
	c.printable("$.clients.regions", c.Clients.Regions)
	if c.has("clients", "regions") && !c.has("regions") && c.system == nil {
		c.bad("$.clients.regions", "regions only for the clients", "regions for the nodes too")
	}
	if c.Clients.Near && !c.has("regions") {
		c.bad("$.clients.near", "near without regions", "the regions that nodes and clients are in")
	}
	if c.Clients.Closest && c.Network.Matrix == "" {
		c.bad("$.clients.closest", "closest without round trips", "sites, or regions and network.matrix")
	}
	if c.Network.Matrix == "" || !c.has("clients", "regions") {
		return
	}
	if c.Network.Matrix != builtInMatrix && c.own == nil { // the table has its own error, and its regions are unknown
		return
	}
	known := c.Matrix().Regions()
	for i, r := range c.Clients.Regions {
		if !slices.Contains(known, r) {
			c.bad(document.Element("$.clients.regions", i), strconv.Quote(document.Shorten(r, 60))+", which is not in the matrix",
				document.OneOf(r, known)+c.clientSiteHint(r))
		}
	}
}

// Check returns the keys and values that do not fit the retry policy. v is the value that r was read from, and path is
// its path.
func (r *Retry) Check(v *document.Value, path string) (problems document.Problems) {
	if r == nil || r.Policy != "none" && r.Retrier() == nil { // the schema reports an unknown policy
		return nil
	}
	bad := func(key, got, want string) {
		at := v.Follow(key)
		problems = append(problems, at.Problem(path+"."+key, cmp.Or(got, at.String()), want))
	}
	only := func(key string, policies ...string) {
		if v.Get(key) != nil && !slices.Contains(policies, r.Policy) {
			bad(key, key+" with policy "+r.Policy, "this key only with "+strings.Join(policies, ", "))
		}
	}
	growing := []string{"exponential", "full-jitter", "equal-jitter", "decorrelated"}
	for _, key := range []string{"base", "attempts", "budget", "rate-limit", "avoid", "reselect"} {
		only(key, append([]string{"fixed"}, growing...)...)
	}
	only("cap", growing...)
	if r.Policy != "none" && v.Get("base") == nil {
		bad("base", "nothing", "the base delay, such as 10ms")
	}
	if v.Get("cap") != nil && r.Cap < r.Base {
		bad("cap", "", fmt.Sprintf("at least the base, %v", time.Duration(r.Base)))
	}
	return problems
}

func (c *checker) workload() {
	w := &c.Clients.Workload
	if w.Loop == noLoop {
		c.idle()
		return
	}
	open := w.Loop == "open"
	loop := "a closed loop"
	if open {
		loop = "an open loop"
	}
	only := func(key string, fits bool, where string) {
		if c.has("clients", "workload", key) && !fits {
			c.bad("$.clients.workload."+key, key+" in "+loop, "this key only in "+where)
		}
	}
	only("think", !open, "a closed loop (an open loop uses rate)")
	only("arrivals", open, "an open loop (a closed loop uses think)")
	only("rate", open, "an open loop (a closed loop uses think)")
	only("bursts", open, "an open loop")
	if open && !c.has("clients", "workload", "rate") {
		c.bad("$.clients.workload.rate", "nothing", "the number of operations per second, such as 20/s")
	}
	if bursts := w.Arrivals == "bursts"; open && bursts != c.has("clients", "workload", "bursts") {
		if bursts {
			c.bad("$.clients.workload.bursts", "nothing", "how long bursts last, such as {on: 100ms, off: 900ms}")
		} else {
			c.bad("$.clients.workload.bursts", "bursts with another kind of arrivals", "arrivals: bursts")
		}
	}
	if w.Operations == 0 && !c.has("duration") {
		c.bad("$.duration", "nothing", "the length of the run, since clients never stop (or set clients.workload.operations)")
	}
	c.drawn(w)
}

// clientSiteHint continues the error about an unknown site of the clients, in a scenario with the short clients of sites.
func (c *checker) clientSiteHint(site string) string {
	if !c.Clients.Closest || c.expansion.WithSites == nil {
		return ""
	}
	if whole, _, isZone := strings.Cut(site, "."); isZone && slices.Contains(c.Regions, whole) {
		return fmt.Sprintf("; zones share the round trips of their site, so use --clients %s", whole)
	}
	return fmt.Sprintf("; for a site with only clients, add %s=0 to the sites", document.Shorten(site, 40))
}
