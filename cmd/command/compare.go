package command

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/comparison"
	tables "lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// comparing holds the flags of compare.
type comparing struct {
	sweeping
	only bool
}

func (c *command) compare() *cobra.Command {
	var f comparing
	cmd := &cobra.Command{
		Use:   "compare PROTOCOL PROTOCOL... | compare FOLDER FOLDER",
		Short: "Compare protocols, or the results of two runs or two sweeps",
		Long: `Compare protocols by a sweep over their starter scenarios, with the same network, load, faults and seeds. Here --nodes counts
replicas; a view service or a master is extra. A parameter in --set applies to the protocols that have it. The flags, files and
exit codes are those of sweep. A real system, such as etcd, or a scenario file can take the place of a protocol, and keeps its own
settings.

Or compare two result directories, both from sweeps or both from runs. Print the settings that differ, the difference in each
metric at each point that both have, and the runs whose verdict changed.

To compare sweeps, runs with the same point and seed are paired, which cancels the noise that they share. If fewer than
half of the runs have a partner, Welch's confidence interval is used. Two single runs are compared using the samples within each.

Among many comparisons, some show a difference by chance: one in twenty 95 % confidence intervals excludes 0 when nothing
differs. A difference is marked "differs" only if it is significant after Holm's correction, and "perhaps" otherwise.
Means that are very uncertain, such as the time between rare events, are compared by the ratio of the second to the first.

Exit codes for folders: 0 if nothing differs beyond chance; 1 if a metric differs or a verdict changed; 2 if the results cannot be compared;
4 if the only values that differ are lower bounds, come from some of the runs, or have no confidence interval.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if c.namesProtocols(args) {
				return c.compareProtocols(cmd, args, f)
			}
			if len(args) == 1 && c.namesProtocols(strings.Split(args[0], ",")) {
				want := strings.ReplaceAll(args[0], ",", " ")
				return cli.Usage(cmd, fmt.Errorf("lightcone: got %s, want a space between the names, as in compare %s", args[0], want))
			}
			if err := cli.ExactArgs(2, "protocols, or 2 directories written by run or sweep")(cmd, args); err != nil {
				return err
			}
			if err := refuseSweepFlags(cmd); err != nil {
				return err
			}
			return c.compareResults(args[0], args[1], f)
		},
	}
	f.flags(cmd)
	cmd.Flags().Lookup("metric").Usage = "compare only this metric, by id or name (repeatable)"
	cmd.Flags().Lookup("json").Usage = "print the result as JSON"
	cmd.Flags().Lookup("full").Hidden = true // a starter has no such section
	cmd.Flags().BoolVar(&f.only, "only-differences", false, "with folders: print only the rows marked differs or perhaps")
	return cmd
}

func (c *command) compareResults(first, second string, f comparing) error {
	a, err := comparison.ReadResults(first)
	if err != nil {
		return err
	}
	b, err := comparison.ReadResults(second)
	if err != nil {
		return err
	}
	r, err := comparison.Compare(a, b, f.options.Measure)
	if err != nil {
		return err
	}
	tested, untested := changedValues(r.Table.Differences)
	nothingTested := untested > 0 && tested == 0
	if r.Differs() {
		c.Code = cli.ExitFailed
	} else if r.Table.Undecided() || nothingTested {
		c.Code = cli.ExitCode(sim.Undecided)
	}
	if f.json {
		_, err := c.Out.Write(r.Summary().JSON())
		return err
	}
	c.comparison(r, f)
	return nil
}

// changedValues counts the exact values that are not the same in both results. A change is untested if it has no
// confidence interval, as in a short run or a sweep of one seed.
func changedValues(all []tables.Compared) (tested, untested int) {
	for i := range all {
		d := &all[i]
		if d.Value == 0 || math.IsNaN(d.Value) || d.Inconclusive() {
			continue
		}
		if math.IsNaN(d.P) && !d.DiffersInShape() {
			untested++
		} else {
			tested++
		}
	}
	return tested, untested
}

// comparison prints how two results differ.
func (c *command) comparison(r *comparison.Compared, f comparing) {
	for i, x := range []*comparison.Results{r.First, r.Second} {
		fmt.Fprintf(c.Out, "%s  %s: %s, seeds %s, digest %s\n", [2]string{"first ", "second"}[i], x.Dir, x.Scenario, x.Seeds, x.Digest)
	}
	c.settings(r.Settings)
	paint := cli.Painter(cli.UsesColor(c.Out))
	c.conclusion(paint, r)
	c.differences(paint, r, f)
	c.changes(paint, r)
	c.rest(r)
	notes := r.Notes()
	if r.First.Sweep == nil {
		notes = append(notes, "With one run on each side, the confidence intervals come from the variation within each run. They do not "+
			"account for one-off events such as an outage. Sweep both over seeds for a stronger comparison.")
	}
	c.PrintNotes(notes)
	if f.verbose {
		c.testCounts(r)
	}
}

func (c *command) settings(changes []comparison.SettingChange) {
	texts := prose.Strings(changes, func(s comparison.SettingChange) string {
		return s.Path + ": " + cmp.Or(s.First, "unset") + " -> " + cmp.Or(s.Second, "unset")
	})
	c.Say("%s", cmp.Or(strings.Join(texts, "; "), "the same settings"))
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// byMeasure groups the differences between two sweeps by metric, in the order of the first point.
func byMeasure(all []tables.Compared) (groups [][]tables.Compared) {
	place := map[tables.Measure]int{}
	for _, d := range all {
		i, ok := place[d.Measure]
		if !ok {
			i = len(groups)
			place[d.Measure] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], d)
	}
	return groups
}

// unitOf returns one unit for the rows, which have the same metric.
func unitOf(rows ...tables.Compared) document.Unit {
	var values []float64
	for _, d := range rows {
		values = append(values, d.First.Value, d.Second.Value)
	}
	return document.UnitFor(rows[0].Measure, values...)
}

// differences prints a table with a row for each metric and point. If there are many, it prefers those that have changed.
func (c *command) differences(paint cli.Painter, r *comparison.Compared, f comparing) {
	var all, changed, proven [][]string
	for _, group := range byMeasure(r.Table.Differences) {
		unit := unitOf(group...)
		for i := range group {
			d := &group[i]
			row := differenceRow(paint, d, unit, f.verbose)
			all = append(all, row)
			if d.Significant() || math.IsNaN(d.Low) && d.Value != 0 {
				changed = append(changed, row)
			}
			if d.Holds {
				proven = append(proven, row)
			}
		}
	}
	if f.only {
		all = changed
	}
	rows := all
	if !f.verbose {
		const maxRows = 16
		for _, fewer := range [][][]string{changed, proven} {
			if len(rows) > maxRows && len(fewer) > 0 {
				rows = fewer
			}
		}
		rows = rows[:min(len(rows), maxRows)]
	}
	if len(rows) == 0 {
		return
	}
	var t cli.Table
	if rows[0][1] != "" {
		t.Labels = 2
	}
	t.Row("metric", "point", "n", "first", "second", "difference (95 % CI)", "ratio (95 % CI)", "")
	t.Rows = append(t.Rows, rows...)
	t.Trim()
	fmt.Fprintln(c.Out)
	c.PrintTable(t)
	if more := len(all) - len(rows); more > 0 {
		fmt.Fprintf(c.Out, "  and %d more (--verbose)\n", more)
	}
}

func differenceRow(paint cli.Painter, d *tables.Compared, unit document.Unit, verbose bool) []string {
	name := tables.MetricLabel(d.Measure.Name)
	if strings.HasPrefix(d.Method, tables.UnpooledMethod) {
		name += " (" + tables.UnpooledMethod + ": a sweep has no histograms)"
	}
	if d.Measure.IsMaximum() {
		name += ": " + tables.MeanOfMaxima
	}
	var count, ratio string
	if verbose {
		count = cli.Number(float64(d.N))
	}
	if d.Skewed {
		cells := document.RatioCells(d.Ratio.JSON())
		ratio = withInterval(cells[0], cells[1])
	}
	first := withUnit(unit.Value(d.First.JSON()), d.Measure, unit)
	second := withUnit(unit.Value(d.Second.JSON()), d.Measure, unit)
	difference := withInterval(apart(unit, d), span(unit, d.Estimate))
	return []string{name, d.Point, count, first, second, difference, ratio, paint.Finding(d)}
}

// apart formats a difference with its sign, and with < or > if one of the two values is a lower bound.
func apart(unit document.Unit, d *tables.Compared) string {
	text := signed(unit, d.Estimate, d.Value)
	switch {
	case math.IsNaN(d.Value) || d.Partial || d.First.Above == d.Second.Above:
		return text
	case d.First.Above:
		return "< " + text
	}
	return "> " + text
}

// signed formats a difference, or an end of its confidence interval, with its sign.
func signed(unit document.Unit, difference tables.Estimate, x float64) string {
	text := unit.Value(tables.Estimate{Value: x, Low: difference.Low, High: difference.High}.JSON())
	if x > 0 {
		return "+" + text
	}
	return text
}

// span formats the confidence interval of a difference.
func span(unit document.Unit, difference tables.Estimate) string {
	low := signed(unit, difference, difference.Low)
	high := signed(unit, difference, difference.High)
	switch {
	case math.IsNaN(difference.Low) || math.IsNaN(difference.High) || low == high:
		return ""
	case math.IsInf(difference.High, 1):
		return low + " or more"
	case math.IsInf(difference.Low, -1):
		return high + " or less"
	}
	return low + " .. " + high
}

// changes prints the runs, or the checks of a run, whose verdict changed.
func (c *command) changes(paint cli.Painter, r *comparison.Compared) {
	t := cli.Table{}
	for _, v := range r.Table.Verdicts[:min(len(r.Table.Verdicts), maxPoints)] {
		t.Row(orDash(v.Point), fmt.Sprintf("seed %d", v.Seed), verdictText(v.Verdicts[0], v.Failed[0])+" -> "+verdictText(v.Verdicts[1], v.Failed[1]))
	}
	for _, x := range r.Checks {
		t.Row(tables.CheckLabel(x.Name), orDash(verdictText(x.First, ""))+" -> "+orDash(verdictText(x.Second, "")))
	}
	if len(t.Rows) == 0 {
		return
	}
	fmt.Fprintf(c.Out, "\n%s\n", paint.Paint(cli.Red, "changed verdicts"))
	c.PrintTable(t)
	if left := len(r.Table.Verdicts) - maxPoints; left > 0 {
		fmt.Fprintf(c.Out, "  and %d more (--json)\n", left)
	}
}

func verdictText(verdict, failed string) string {
	for _, v := range []sim.Verdict{sim.Unseen, sim.Liveness} {
		if verdict == v.String() {
			verdict = result.VerdictLabel(v)
		}
	}
	if failed == "" {
		return verdict
	}
	return verdict + " (" + tables.CheckLabel(failed) + ")"
}

// metricLabels returns the labels of metrics, whose names may be followed by a unit in parentheses.
func metricLabels(names []string) (labels []string) {
	for _, header := range names {
		name, _, _ := strings.Cut(header, " (")
		labels = append(labels, tables.MetricLabel(name)+header[len(name):])
	}
	return labels
}

// rest prints the points, metrics and checks that only one of the two results has.
func (c *command) rest(r *comparison.Compared) {
	for i, which := range []string{"first", "second"} {
		for _, left := range []struct {
			what  string
			names []string
		}{{"point", r.Table.PointsLeft[i]}, {"metric", metricLabels(r.Table.MeasuresLeft[i])}, {"applicable check", tables.CheckLabels(r.ChecksLeft[i])}} {
			if n := len(left.names); n > 0 {
				shown := strings.Join(left.names[:min(n, 6)], "; ")
				if n > 6 {
					shown += "; ..."
				}
				fmt.Fprintln(c.Out)
				c.Say("%s in the %s only: %s", prose.Count(n, left.what), which, shown)
			}
		}
	}
}

// testCounts prints the number of significant differences, and the number expected by chance.
func (c *command) testCounts(r *comparison.Compared) {
	tested, significant, expected := r.Table.Tested()
	fmt.Fprintf(c.Out, "\n%s compared", prose.Count(tested, "difference"))
	if left := len(r.Table.Differences) - tested; left > 0 {
		fmt.Fprintf(c.Out, ", %d without a confidence interval", left)
	}
	fmt.Fprintf(c.Out, "; 95 %% confidence intervals that exclude 0: %d", significant)
	if expected > 0 {
		fmt.Fprintf(c.Out, " (by chance alone: about %.2g)", expected)
	}
	fmt.Fprintf(c.Out, "; after Holm's correction: %d\n", r.Table.Holding())
	if n := r.Table.SameSeeds; n > 0 {
		fmt.Fprintf(c.Out, "%s with the same point and seed in both, %d with a changed verdict", prose.Count(n, "run"), len(r.Table.Verdicts))
		if r.Table.Alone > 0 {
			fmt.Fprintf(c.Out, ", %d without a partner", r.Table.Alone)
		}
		if gain := r.Table.MedianGain(); !math.IsNaN(gain) && !math.IsInf(gain, 0) {
			fmt.Fprintf(c.Out, "; without common seeds you would need %.2g times as many runs (median)", gain)
		}
		fmt.Fprintln(c.Out)
	}
}

// conclusion prints whether the results differ.
func (c *command) conclusion(paint cli.Painter, r *comparison.Compared) {
	if r.Differs() {
		fmt.Fprintln(c.Out, paint.Paint(cli.Red, "they differ"))
		return
	}
	var gaps []string
	if _, n := changedValues(r.Table.Differences); n > 0 {
		gaps = append(gaps, prose.Count(n, "changed value")+" cannot be tested without more seeds")
	}
	if n := r.Table.Inconclusive(); n > 0 {
		gaps = append(gaps, "lower bounds or missing values leave "+prose.Count(n, "difference")+" untested")
	}
	if len(gaps) > 0 {
		text := strings.Join(gaps, "; ")
		if tested, _, _ := r.Table.Tested(); tested > 0 {
			text += "; otherwise no difference beyond chance"
		}
		fmt.Fprintln(c.Out, paint.Paint(cli.Yellow, c.Wrapped(text)))
		return
	}
	fmt.Fprintln(c.Out, paint.Paint(cli.Green, "no difference beyond chance"))
}
