package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"lightcone/experiments/scenario/internal/skew"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/input/sweepspec/level"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/mismatch"
	"lightcone/protocols/declare"
	"lightcone/sim/check"
)

// items checks that every list item that the sweep varies, such as faults[2], exists. It skips the check if the sweep
// also appends items.
func (c *checker) items() {
	var problems document.Problems
	for _, f := range c.Vary {
		for _, o := range f.Paths() {
			if slices.ContainsFunc(o.Steps, func(s document.Step) bool { return s.More != document.Nothing }) {
				return
			}
			_, bad := document.Settled(c.document, o.Steps)
			if bad != nil && slices.ContainsFunc(o.Steps, func(s document.Step) bool { return s.Item != "" }) {
				problems = append(problems, f.Key.Problem(document.Member("$.vary", f.Name), bad.Got, bad.Want))
			}
		}
	}
	c.problems = append(c.problems, problems...)
}

// sweep checks the references between the sections that define a sweep, and normalizes alternative spellings of metric
// names.
func (c *checker) sweep() {
	c.items()
	c.searches()
	for i := range c.Measure {
		c.Measure[i] = meter.AlsoCalled(c.Measure[i])
	}
	for i := range c.Expect {
		c.Expect[i].Measure = meter.AlsoCalled(c.Expect[i].Measure)
	}
	for i := range c.Plot {
		c.Plot[i].Y = meter.AlsoCalled(c.Plot[i].Y)
		c.Plot[i].XMetric = meter.AlsoCalled(c.Plot[i].XMetric)
		c.Plot[i].X = c.document.FactorName(c.Plot[i].X)
	}
	for i, text := range c.Goals {
		if _, err := metrics.ParseGoal(text); err != nil {
			c.bad(document.Element("$.goals", i), "", mismatch.Of(err).Want)
		}
	}
	c.held(c.Baseline, c.document.Get("baseline"), "$.baseline")
	for i := range c.Expect {
		c.expect(&c.Expect[i], c.document.Get("expect").Items[i], document.Element("$.expect", i))
	}
	for i := range c.Plot {
		c.held(c.Plot[i].Where, c.document.Get("plot").Items[i].Get("where"), document.Element("$.plot", i)+".where")
	}
}

// searches checks the ranges that have no levels. A sweep can search one such range, and a hunt none.
func (c *checker) searches() {
	const wantLevels = "a list of levels, or a range with count or step"
	for i, f := range c.Vary {
		if first := c.Vary.Searched(); f.Search != nil && i != first {
			got := "a second range to search, after " + c.Vary[first].Name
			c.problems = append(c.problems, f.Key.Value.Problem(document.Member("$.vary", f.Name), got, wantLevels))
		}
	}
	for _, f := range c.Swarm {
		if f.Search != nil {
			c.problems = append(c.problems, f.Key.Value.Problem(document.Member("$.swarm", f.Name), "neither count nor step", wantLevels))
		}
	}
}

// held checks that a "where" or "baseline" mapping names only parameters (factors) and values (levels) that the sweep
// varies. A level that an override has removed is not an error; it just matches no point.
func (c *checker) held(set sweepspec.LevelSet, v *document.Value, path string) {
	var names []string
	for _, f := range c.Vary {
		names = append(names, f.Name)
	}
	for n, l := range set {
		k := v.Key(l.Factor)
		set[n].Factor = c.document.FactorName(l.Factor)
		i := slices.Index(names, set[n].Factor)
		if i < 0 {
			c.problems = append(c.problems, k.Problem(document.Member(path, l.Factor), l.Factor+", which is not varied", document.OneOf(l.Factor, names)))
			continue
		}
		var labels []string
		for _, s := range c.Vary[i].Levels {
			labels = append(labels, s.Label)
		}
		if at := level.Index(labels, l.Level); at >= 0 {
			set[n].Level = labels[at] // from here on, labels can be compared as text
		} else if !c.Vary[i].Replaced() {
			c.problems = append(c.problems, k.Value.Problem(document.Member(path, l.Factor), k.Value.String()+", which is not a level of "+l.Factor, document.OneOf(l.Level, labels)))
		}
	}
}

// expect checks that the keys of an expectation fit together.
func (c *checker) expect(e *sweepspec.Expect, v *document.Value, path string) {
	if _, err := runs.ParseStatistic(e.Statistic); err != nil && e.Statistic != "" {
		c.bad(path+".statistic", "", mismatch.Of(err).Want)
	}
	c.held(e.Where, v.Get("where"), document.Member(path, "where"))
	bounds := e.AtMost.Is() || e.AtLeast.Is()
	switch {
	case !e.Value.Is() && !bounds && v.Get("value") == nil && v.Get("at-most") == nil && v.Get("at-least") == nil:
		c.problems = append(c.problems, v.Problem(path, "neither value nor a bound", "value, at-most or at-least"))
	case e.Value.Is() && bounds:
		c.problems = append(c.problems, v.Problem(path, "both value and a bound", "only one of them (a metric can have several expectations)"))
	case e.Within != nil && bounds:
		c.problems = append(c.problems, v.Get("within").Problem(document.Member(path, "within"), "within together with a bound", "this key only with value"))
	case e.Because != "" && bounds:
		c.problems = append(c.problems, v.Get("because").Problem(document.Member(path, "because"), "because together with a bound", "this key only with value"))
	}
}

// selection checks that the protocol accepts its parameters, and that the named checks exist.
func (c *checker) selection() {
	entry, ok := c.entry()
	if !ok || c.nodes < 1 || c.nodes > MaxNodes || c.system == nil && concerns(c.given, "$.params") {
		return
	}
	instance, err := entry.Build(c.Params, c.nodes)
	if bug := entry.UnknownBug(c.Params); bug != "" {
		c.unknownBug(entry, bug, err)
		if err != nil && c.system == nil { // a system of services can list its checks without being built
			return
		}
	} else if err != nil {
		c.refused(entry, err)
		return
	}
	c.maxNodes(entry)
	c.roles(entry, instance)
	c.refusedOperations(entry, instance)
	names := []string{CheckTiming, CheckRecord, CheckProgress}
	for _, p := range slices.Concat(instance.Properties, instance.Moments) {
		names = append(names, p.Name)
	}
	if c.averagesClocks() {
		names = append(names, skew.AgreementCheck)
	}
	c.until(instance)
	for _, h := range check.All() {
		names = append(names, h.Name)
	}
	if c.system != nil {
		names = append(c.system.Checks(), CheckTiming, CheckRecord)
	}
	for i, ref := range c.Checks {
		name := runs.CheckNamed(ref, names)
		c.Checks[i] = name
		switch {
		case !slices.Contains(names, name):
			labels := runs.CheckLabels(names)
			labels[slices.Index(names, CheckRecord)] = recordTitle
			c.misspelled(document.Element("$.checks", i), name, "", labels)
		case c.Clients == nil && isHistoryCheck(name):
			c.bad(document.Element("$.checks", i), name+" without clients", "clients whose history is checked")
		}
	}
	if c.Checks != nil && slices.Contains(c.Checks, CheckTiming) && c.Network.Timing == nil {
		c.bad("$.checks", "timing without a timing model", "a model in network.timing")
	}
}

// maxNodes checks the protocol's limit on nodes. A system checks its own, under the keys of its section.
func (c *checker) maxNodes(entry declare.Protocol) {
	if c.system != nil || entry.MaxNodes == 0 || c.nodes <= entry.MaxNodes {
		return
	}
	path := "$.nodes"
	if !c.has("nodes") {
		path = "$.regions"
	}
	c.bad(path, fmt.Sprint(c.nodes, " nodes"), fmt.Sprintf("at most %d, the limit of %s", entry.MaxNodes, entry.Name))
}

// unknownBug reports a params.bug that the protocol does not declare, along with any other errors from Build.
// Those are plain errors, so only the quoted name tells which of them repeats this one.
func (c *checker) unknownBug(entry declare.Protocol, bug string, err error) {
	c.bad("$.params.bug", bug, document.OneOf(bug, entry.BugNames()))
	if err == nil {
		return
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		if !strings.Contains(line, strconv.Quote(bug)) {
			c.refused(entry, errors.New(line))
		}
	}
}

func (c *checker) population() {
	if c.system == nil && !c.has("nodes") && !c.has("regions") {
		c.bad("$.nodes", "nothing", "the number of nodes (or regions, for one node in each)")
	}
	if c.system == nil {
		c.printable("$.regions", c.Regions)
	}
	if c.Network.Matrix == "" {
		return
	}
	if c.system == nil && !c.has("regions") {
		c.bad("$.regions", "nothing", "the regions of the matrix that the nodes are in")
	}
	if !c.latencies() {
		return
	}
	known := c.Matrix().Regions()
	for i, r := range c.Regions {
		if !slices.Contains(known, r) {
			v, path := c.regionAt(i)
			c.problems = append(c.problems, v.Problem(path, strconv.Quote(document.Shorten(r, 60))+", which is not in the matrix", document.OneOf(r, known)))
		}
	}
}

// printable refuses the names in a list that have a control character, since the output prints them as they are.
func (c *checker) printable(path string, names []string) {
	for i, name := range names {
		if strings.ContainsFunc(name, unicode.IsControl) && !c.isOld() {
			c.bad(document.Element(path, i), strconv.Quote(document.Shorten(name, 60)), "a name without control characters")
		}
	}
}

func (c *checker) regionAt(i int) (*document.Value, string) {
	if c.system != nil {
		return c.system.RegionAt(i)
	}
	path := document.Element("$.regions", i)
	return c.document.Follow(path), path
}

// withoutSystem reports an error for each key that is valid only in a scenario with services.
func (c *checker) withoutSystem() {
	if c.system != nil {
		c.refuseKeys("$", "without a protocol of event handlers", "no such key: write each timeout", "timers")
		return
	}
	if section := c.catalog.described(c.document); section != "" {
		c.bad("$.protocol", "a protocol together with "+section, "only one of them")
		return
	}
	only := func(path string, keys ...string) {
		c.refuseKeys(path, "with a protocol", "this key only with a services section", keys...)
	}
	only("$.clients", "to", "endpoint", "entries", "cancel", "surges")
	only("$.clients.retry", "rate-limit", "avoid", "reselect")
	for i := range c.Faults {
		only(document.Element("$.faults", i), "service", "instance")
	}
}

// refused reports the protocol's error about its parameters or its number of nodes. Each line has the form "protocols: X
// is Y, want Z", or "protocols: params.KEY: Y, want Z" if the protocol knows the place. Build returns plain errors, also in
// users' own protocols, so the text is all that there is to read.
func (c *checker) refused(entry declare.Protocol, err error) {
	recurs := func(line string, params any, nodes int) bool {
		_, err := entry.Build(params, nodes)
		return err != nil && strings.Contains(err.Error(), line)
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		m := mismatch.Parse(inScenarioTerms(line, c.Params))
		got := m.Got
		want := cmp.Or(m.Want, "parameters that the protocol accepts")
		if key, value, ok := strings.Cut(got, ": "); ok && strings.HasPrefix(key, "params.") {
			c.bad("$."+key, document.Shorten(value, 200), document.Shorten(want, 200))
			continue
		}
		// A complaint is about the nodes if other parameters do not change it, and another number of nodes does.
		path := "$.params"
		if c.system == nil && recurs(line, entry.Params(), c.nodes) && !recurs(line, c.Params, c.nodes+1) {
			path = "$.nodes"
		}
		if path == "$.nodes" && !c.has("nodes") {
			path = "$.regions"
		}
		c.bad(path, document.Shorten(got, 200), document.Shorten(want, 200))
	}
}
