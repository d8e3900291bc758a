package availability

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/availability"
	"lightcone/internal/availability/blocks"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
	"lightcone/internal/text/spell"
	"lightcone/models/reliability"
)

// maxPartsShown is the maximum number of components that are printed. --json and --out have all of them.
const maxPartsShown = 40

func (c *command) reportAvailability(r *availability.Report, limits []float64) {
	switch {
	case r.Estimated:
		c.reportEstimate(r)
		c.reportUnused(r)
		return
	case r.LacksMission():
		fmt.Fprintf(c.Out, "%s\n%s\n", spell.Shorten(r.Diagram, 200, "..."), meanLife(r))
		c.reportUnused(r)
		c.reportTarget(r)
		c.reportCuts(r)
		c.reportSimulation(r)
		return
	case r.Tree != nil:
		c.reportCrews(r, limits)
		c.reportTree(r, limits)
	case r.Unrepaired:
		fmt.Fprintf(c.Out, "%s\n", spell.Shorten(r.Diagram, 200, "..."))
	default:
		fmt.Fprintf(c.Out, "%s\n", spell.Shorten(r.Diagram, 200, "..."))
		fmt.Fprintln(c.Out)
		c.reportCrews(r, limits)
		c.reportSteady(r, limits)
	}
	c.reportUnused(r)
	c.reportMission(r, limits)
	if r.Crews == nil {
		c.reportTarget(r)
	}
	if r.Unrepaired {
		fmt.Fprintln(c.Out, "\nthe components and cut sets at the end of the mission")
	}
	c.reportParts(r)
	c.reportCuts(r)
	c.reportSimulation(r)
}

func (c *command) reportUnused(r *availability.Report) {
	if len(r.Unused) > 0 {
		c.Say("note: %s", blocks.Unused(r))
	}
}

// reportEstimate prints the simulated results of a system that is too large to solve.
func (c *command) reportEstimate(r *availability.Report) {
	measures, method := r.Simulated()
	fmt.Fprintf(c.Out, "%s: too large to solve exactly; simulated, seed %d: %s\n\n", r.Name, r.Seed, method)
	t := cli.Table{}
	t.Row("", "estimate", "confidence interval (4 standard errors)", "n")
	for i, m := range measures {
		name := runs.MetricLabel(m.Name) + ", " + m.Unit
		if i == 0 && r.Tree != nil {
			name = "probability of " + r.Tree.Top
		} else if i == 0 && r.Unrepaired {
			name = "probability of being down at the end of the mission"
		}
		t.Row(name, cli.Number(m.Value), cli.Interval(m), strconv.Itoa(m.N))
	}
	c.PrintTable(t)
	if r.Unavailability == 0 {
		fmt.Fprintln(c.Out, "  no outage was sampled: only the upper bound is known")
	}
}

func treeSize(r *availability.Report) string {
	x := r.Tree
	return fmt.Sprintf("%s: %s and %s below %s", r.Name, several(float64(x.Events), "basic event"), several(float64(x.Gates), "gate"), x.Top)
}

// reportTree prints the probability of the top event.
func (c *command) reportTree(r *availability.Report, limits []float64) {
	x := r.Tree
	fmt.Fprintf(c.Out, "%s\n\n", treeSize(r))
	t := cli.Table{}
	t.Row(x.Top, blocks.Apart(r.Unavailability, 6, limits...), "probability that it occurs")
	t.Row("not "+x.Top, percentUpOfBoth(r.Availability, r.Unavailability, limits...), "")
	c.PrintTable(t)
}

// reportSteady prints the steady-state results.
func (c *command) reportSteady(r *availability.Report, limits []float64) {
	t := cli.Table{}
	t.Row("availability", percentUpOfBoth(r.Availability, r.Unavailability, limits...))
	t.Row(unavailabilityRow(r.Unavailability, limits)...)
	t.Row("downtime", availability.Lasting(r.DowntimeYear)+" a year", availability.Lasting(r.DowntimeMonth)+" in 30 days")
	if r.Frequency != nil {
		every := "never"
		if *r.Frequency > 0 {
			every = "every " + availability.Lasting(1 / *r.Frequency)
		}
		t.Row("failures", figure(*r.FailuresYear)+" a year", every)
		t.Row("mean up time", lasting(orInf(r.MUT)), "from one outage to the next")
		t.Row("mean down time", lasting(orInf(r.MDT)), "per outage")
		t.Row(firstFailure(r)...)
	}
	c.PrintTable(t)
	if r.Frequency == nil {
		fmt.Fprintln(c.Out, "  failures, mean up and down time: unknown without mttf= and mttr= for every relevant component")
	}
}

// firstFailure returns the table row for the mean time to first failure.
func firstFailure(r *availability.Report) []string {
	how := "mean, starting with all components up"
	switch {
	case r.NeverFails():
		return []string{"first failure", "never", ""}
	case !r.Monotone:
		return []string{"first failure", "not known", "the diagram uses not or xor"}
	case r.FirstFailure == nil:
		return []string{"first failure", "not known", "the system is too large"}
	case !r.FirstExact:
		how += ", approximately; " + blocks.FirstFailureBounds(r, availability.Lasting)
	}
	return []string{"first failure", "after " + availability.Lasting(*r.FirstFailure), how}
}

// reportCrews prints the results with shared repair crews, and a heading for the other results, which assume no limit.
func (c *command) reportCrews(r *availability.Report, limits []float64) {
	x := r.Crews
	if x == nil {
		return
	}
	fmt.Fprintf(c.Out, "with %s shared by all components (a Markov chain with %s)\n", several(float64(x.Crews), "repair crew"), several(float64(x.States), "state"))
	t := cli.Table{}
	t.Row("availability", percentUpOfBoth(1-x.Unavailability, x.Unavailability, limits...))
	t.Row(unavailabilityRow(x.Unavailability, limits)...)
	t.Row("downtime", availability.Lasting(reliability.Downtime(x.Unavailability, reliability.Year))+" a year",
		availability.Lasting(reliability.Downtime(x.Unavailability, reliability.Month))+" in 30 days")
	t.Row("mean up time", lasting(orInf(x.MUT)))
	t.Row("mean down time", lasting(orInf(x.MDT)))
	c.PrintTable(t)
	c.reportTarget(r)
	fmt.Fprintln(c.Out, ownCrews)
}

const ownCrews = "\nfor comparison, everything below assumes one repair crew per component"

func (c *command) reportMission(r *availability.Report, limits []float64) {
	if m := r.Mission; m != nil {
		fmt.Fprintf(c.Out, "\nthe first %s, starting with all components up\n", availability.Lasting(m.Hours))
		t := cli.Table{}
		how := "exact"
		if !m.Exact {
			how = fmt.Sprintf("approximately; between %s and %s", percentUp(m.FailedHigh), percentUp(m.FailedLow))
		}
		t.Row("no system failure", percentUp(m.Failed), how)
		if r.Unrepaired { // otherwise the long run has been printed
			t.Row("availability", percentUp(m.Downtime/m.Hours, limits...), "average over this time")
		}
		t.Row("up at the end", percentUp(m.Unavailability), "")
		if slices.ContainsFunc(r.Parts, func(p availability.Part) bool { return p.MTTR != nil }) {
			t.Row("up at the end without repair", percentUp(m.Unrepaired), "")
		}
		if r.Unrepaired {
			t.Row(firstFailure(r)...)
		}
		t.Row("failures", figure(m.Failures), "expected")
		t.Row("downtime", availability.Lasting(m.Downtime), "expected")
		c.PrintTable(t)
	}
}

func (c *command) reportTarget(r *availability.Report) {
	g := r.Target
	if g == nil {
		return
	}
	met := percentUpOfBoth(g.Met, g.Missed)
	if g.Periods > 0 {
		rounded := func(missed float64) string { return percentUp(readable.Round(missed, 3)) }
		met = fmt.Sprintf("%s (95 %% confidence interval %s to %s, from %d simulated periods)",
			rounded(g.Missed), rounded(g.MissedHigh), rounded(g.MissedLow), g.Periods)
	}
	fmt.Fprintln(c.Out)
	c.Say("probability that a period of %s is at least %s available: %s, assuming exponential up and down times",
		availability.Lasting(g.Hours), percentUpOfBoth(1-g.Unavailability, g.Unavailability), met)
}

func (c *command) reportParts(r *availability.Report) {
	fmt.Fprintln(c.Out)
	t := cli.Table{}
	part, unavailability := "component", "unavailability"
	if r.Tree != nil {
		part, unavailability = "event", "probability"
	}
	t.Row(part, unavailability, "Fussell-Vesely", "criticality", "Birnbaum", "RAW", "RRW", "")
	for _, p := range r.Parts[:min(len(r.Parts), maxPartsShown)] {
		single := ""
		if p.SinglePoint {
			single = "single point of failure"
		}
		t.Row(spell.Shorten(p.Name, 40, "..."), scientific(p.Unavailability), maybe(p.FussellVesely), maybe(p.Criticality), figure(p.Birnbaum), maybe(p.RAW), worth(p.RRW), single)
	}
	c.PrintTable(t)
	if more := len(r.Parts) - maxPartsShown; more > 0 {
		fmt.Fprintf(c.Out, "  and %d more %ss of lower importance\n", more, part)
	}
	if len(r.SinglePoints) == 0 {
		fmt.Fprintln(c.Out, "  no single point of failure")
	}
	c.explainNames(r)
	fmt.Fprintln(c.Out)
	c.PrintTable(cli.Table{Rows: importanceLegend})
}

// importanceLegend explains the columns of the table of components.
var importanceLegend = [][]string{
	{"Fussell-Vesely", "share of the unavailability in which a cut set with this one has failed"},
	{"criticality", "share of the unavailability that repairing this one alone would end"},
	{"Birnbaum", "probability that this one decides whether the system is up"},
	{"RAW", "risk achievement worth: factor by which the unavailability rises if this one is always down"},
	{"RRW", "risk reduction worth: factor by which the unavailability falls if this one never fails"},
}

func (c *command) explainNames(r *availability.Report) {
	if name := firstUnnamed(r); r.Tree == nil && name != "" {
		c.Say("note: unnamed components are numbered from the left, as in %s; write db=0.999 to name one", name)
	}
}

// firstUnnamed returns the generated name of the most important component that has none in the diagram's text, or "".
func firstUnnamed(r *availability.Report) string {
	given := generatedName.FindAllString(r.Diagram, -1)
	for _, p := range r.Parts[:min(len(r.Parts), maxPartsShown)] {
		if generatedName.FindString(p.Name) == p.Name && !slices.Contains(given, p.Name) {
			return p.Name
		}
	}
	return ""
}

var generatedName = regexp.MustCompile(`\bpart\d+\b`)

func (c *command) reportCuts(r *availability.Report) {
	sets := r.CutSets
	if !r.Monotone {
		fmt.Fprintln(c.Out, "\nno minimal cut sets: with not and xor, a failure can bring the system back up, so it has prime implicants instead")
		return
	}
	if len(sets.ByOrder) == 0 {
		fmt.Fprintln(c.Out, "\nminimal cut sets: too many to find")
		return
	}
	fmt.Fprintf(c.Out, "\n%s (%s)\n", several(sets.Count, "minimal cut set"), byOrder(sets.ByOrder))
	t := cli.Table{}
	for _, s := range sets.Sets {
		parts := spell.Shorten(strings.Join(s.Parts, " "), 100, "...")
		if r.LacksMission() { // a probability needs a time
			t.Row(parts)
		} else {
			t.Row(scientific(s.Probability), parts)
		}
	}
	c.PrintTable(t)
	if more := sets.Count - float64(len(sets.Sets)); more > 0 && len(sets.Sets) > 0 {
		fmt.Fprintf(c.Out, "  and %s more\n", figure(more))
	}
	if r.MinCutBound != nil && sets.Count > 1 && !r.LacksMission() {
		fmt.Fprintf(c.Out, "  upper bound on the unavailability, treating them as independent: %s\n", scientific(*r.MinCutBound))
	}
}

// byOrder formats the number of cut sets of each size.
func byOrder(counts []float64) string {
	const limit = 6
	var list []string
	for k, n := range counts {
		switch {
		case n > 0 && len(list) < limit:
			list = append(list, fmt.Sprintf("%s of size %d", figure(n), k))
		case n > 0 && len(list) == limit:
			list = append(list, "...")
		}
	}
	if len(list) == 0 {
		return "the system never fails"
	}
	return strings.Join(list, ", ")
}

func several(n float64, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return figure(n) + " " + what + "s"
}

func (c *command) reportSimulation(r *availability.Report) {
	measures, method := r.Simulated()
	if len(measures) == 0 {
		return
	}
	fmt.Fprintln(c.Out)
	c.Say("simulated, seed %d: %s", r.Seed, method)
	paint := cli.Painter(cli.UsesColor(c.Out))
	t := cli.Table{}
	t.Row("", "simulated", "4 standard errors", "exact", "n", "")
	for _, m := range measures {
		t.Row(runs.MetricLabel(m.Name)+", "+m.Unit, cli.Number(m.Value), cli.Interval(m), cli.Number(m.Expected), strconv.Itoa(m.N), paint.Agreement(result.Agree(m)))
	}
	c.PrintTable(t)
}

// percentUpOfBoth formats an availability, given with its complement. It never rounds up to one of the limits on the complement.
func percentUpOfBoth(up, down float64, limits ...float64) string {
	if down >= 0.5 && len(limits) == 0 { // a small share has its digits only in up
		return figure(100*up) + " %"
	}
	return blocks.PercentUp(down, limits...)
}

// percentUp is like percentUpOfBoth, if only the complement was computed. If that is close to 1, the last digits of the
// difference are rounding errors, so it drops them.
func percentUp(down float64, limits ...float64) string {
	const scale = 1e12
	up := math.Round(max(0, 1-down)*scale) / scale
	return percentUpOfBoth(up, down, limits...)
}

// unavailabilityRow returns the row of a table with the unavailability and its nines.
func unavailabilityRow(down float64, limits []float64) []string {
	if down <= 0 {
		return []string{"unavailability", "0", ""}
	}
	limits = blocks.WithNines(down, limits)
	var inNines []float64
	for _, limit := range limits {
		inNines = append(inNines, reliability.Nines(limit))
	}
	return []string{"unavailability", blocks.Apart(down, 6, limits...), blocks.Apart(reliability.Nines(down), 4, inNines...) + " nines"}
}

func scientific(f float64) string { return strconv.FormatFloat(f, 'g', 6, 64) }

// figure formats a number with four significant digits.
func figure(f float64) string {
	if f == math.Trunc(f) && math.Abs(f) < 1e15 {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return strconv.FormatFloat(f, 'g', 4, 64)
}

func maybe(f *float64) string {
	if f == nil {
		return "-"
	}
	return figure(*f)
}

// worth formats a risk reduction worth, which is infinite if the system would then never fail.
func worth(f *float64) string {
	if f == nil {
		return "inf"
	}
	return figure(*f)
}

func orInf(f *float64) float64 {
	if f == nil {
		return math.Inf(1)
	}
	return *f
}

func lasting(hours float64) string {
	if math.IsInf(hours, 1) {
		return "never ends"
	}
	return availability.Lasting(hours)
}
