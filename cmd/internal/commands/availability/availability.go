package availability

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/blocks"
	"lightcone/cmd/internal/cli"
	"lightcone/experiments/availability"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/models/reliability"
	"lightcone/sim/amount"
	"lightcone/sim/spell"
)

// Command returns the command availability.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var given diagramFlags
	q := &given.query
	q.Target = math.NaN()
	var mission, top string
	var goals []string
	cmd := &cobra.Command{
		Use:   "availability DIAGRAM|FILE...|-",
		Short: "Compute the availability of a block diagram or a fault tree",
		Long: `Solve a reliability block diagram exactly. Print its availability, downtime and failure frequency, the mean up time, down time
and time to first failure, the importance of each component, single points of failure, and minimal cut sets. Give the diagram as
the argument itself, as a file, or on standard input (-).

Components: a number is a component's availability, such as 0.999 or 99.9%. A component may have a name, which refers to the same
component wherever it is used, and attributes: db=0.999, db(u=1e-6), db(mttf=1000h, mttr=30min). Times are in ms, s, min, h, d or
y (365 days). A component with only mttf= is never repaired, and --mission then says how long the system must last.

mtbf= is the mean operating time between failures. It excludes the repair, and so equals mttf=. lambda= and mu= are the failure
and repair rates, per hour unless they have a unit: db(lambda=2/y, mu=0.5).

Blocks: series(...), parallel(...), kofn(k, ...), majority(...), vote(threshold, weight: x, ...), bridge(a, b, c, d, e),
network(from, to, x-y: a, x->y: b, x: c), separated(...), grid(rows, columns, ...), not(x), xor(...); 3 * x makes independent copies.

Groups: in(zone=0.999, a, b) puts components in a failure domain, and common(beta=0.1, a, b) adds common-cause failures.

Separate statements with newlines or semicolons. # starts a comment.

XML files are read as a fault tree in the Open-PSA Model Exchange Format. The result is the probability of the top event, which
is the gate that no other gate uses, or --top. --mission sets the system-mission-time. Common-cause groups (beta-factor, MGL,
alpha-factor, phi-factor) and XInclude of local files are supported.

--vary takes count, or NAME.count if the diagram has several, or an attribute such as db.mttr. --goal takes availability,
unavailability, nines, downtime_per_year, failures, mean_up_time, mean_down_time or first_failure. The exit code is then 0 if a
setting meets the goals, 4 if one is undecided, and else 1.

A system whose decision diagram needs more than a million nodes cannot be solved exactly; --simulate estimates it.`,
		Example: `  lightcone availability "series(0.99, 0.99, 0.99, 0.99)"
  lightcone availability "series(parallel(0.95, 0.95), kofn(2, 3 * 0.99), db=0.999)"
  lightcone availability "majority(5 * node(mttf=1000h, mttr=1h))" --mission 30d --target 99.99% --simulate
  lightcone availability "kofn(2, 3 * node(mttf=1000h, mttr=10h))" --crews 1
  lightcone availability "parallel(2 * drive(mttf=25000h))" --mission 1y
  lightcone availability "majority(in(zone1=0.999, 2 * 0.99), in(zone2=0.999, 0.99))"
  lightcone availability "parallel(common(beta=0.1, 3 * 0.95))"
  lightcone availability "parallel(2 * 0.95)" --vary count=2,3,4 --goal 'availability>99.99%'
  lightcone availability system.rbd --simulate --out out/system
  lightcone availability gates.xml events.xml --top "no water"`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return nil // several files of one fault tree
			}
			return cli.ExactArgs(1, "1: a diagram, the name of a file, or -")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := missionAndTarget(q, mission, given.target); err != nil {
				return cli.Usage(cmd, err)
			}
			if q.Cuts < 0 {
				return cli.Usage(cmd, fmt.Errorf("lightcone: --cuts is %d, want at least 0", q.Cuts))
			}
			if q.Crews < 0 {
				return cli.Usage(cmd, fmt.Errorf("lightcone: --crews is %d, want at least 1, or 0 for one crew per component", q.Crews))
			}
			for _, text := range goals {
				g, err := blocks.ParseGoal(text)
				if err != nil {
					return cli.Usage(cmd, err)
				}
				given.goals = append(given.goals, g)
			}
			if given.out != "" {
				if err := result.CanSave(given.out); err != nil { // fail before the work, not after it
					return err
				}
			}
			tree, stdin, err := availability.OpenTree(args, cmd.InOrStdin())
			switch {
			case err != nil:
				return err
			case tree != nil && len(given.vary) > 0:
				return cli.Usage(cmd, errors.New("lightcone: --vary applies only to a block diagram; --out writes that of a fault tree as diagram.rbd"))
			case tree != nil:
				return c.evaluateTree(tree, top, given)
			case top != "":
				return cli.Usage(cmd, errors.New("lightcone: --top applies only to a fault tree in XML"))
			}
			source, err := availability.OpenDiagram(args[0], stdin)
			if err != nil {
				return err
			}
			return c.evaluate(source, given)
		},
	}
	f := cmd.Flags()
	f.StringVar(&mission, "mission", "", "also analyze a mission of this length that starts with all components up: 720h, 30d")
	f.StringVar(&given.target, "target", "", "print the probability of meeting this availability over a month, or over the mission: 99.9%")
	f.StringArrayVar(&given.vary, "vary", nil, "vary a count or an attribute: --vary count=1,2,3 or --vary db.mttr=1h,4h (repeatable)")
	f.StringArrayVar(&goals, "goal", nil, "name the first setting that meets a bound: --goal 'availability>99.99%' (repeatable)")
	f.BoolVar(&q.Simulate, "simulate", false, "also simulate the system and compare the results; gives an estimate if the system is too large to solve")
	f.Uint64Var(&q.Seed, "seed", 1, "seed of the simulation")
	f.IntVar(&q.Crews, "crews", 0, "number of repair crews that all components share, solved as a Markov chain (default: one per component)")
	f.IntVar(&q.Cuts, "cuts", 10, "number of minimal cut sets to list")
	f.StringVar(&top, "top", "", "top event of a fault tree that has several candidates")
	f.StringVarP(&given.out, "out", "o", "", "directory for the report, tables and plots")
	f.BoolVar(&given.json, "json", false, "print the result as JSON")
	return cmd
}

// missionAndTarget parses --mission and --target into q.
func missionAndTarget(q *availability.Query, mission, target string) error {
	var errs []error
	wrong := func(flag, text string, err error) {
		if err != nil {
			number := strings.TrimRightFunc(text, func(r rune) bool { return r < '0' || r > '9' })
			errs = append(errs, fmt.Errorf("lightcone: --%s: %s%s", flag, strings.TrimPrefix(err.Error(), "reliability: "), amount.Comma(number)))
		}
	}
	var err error
	if mission != "" {
		q.Mission, err = reliability.ParseHours(mission)
		wrong("mission", mission, err)
	}
	if target != "" {
		q.Target, err = reliability.ParseUnavailability(target)
		wrong("target", target, err)
	}
	return errors.Join(errs...)
}

// diagramFlags holds the flags of availability.
type diagramFlags struct {
	query  availability.Query
	target string // as the user wrote it
	vary   []string
	goals  []blocks.Goal
	out    string
	json   bool
}

// evaluate evaluates a block diagram at each of its points.
func (c *command) evaluate(source availability.DiagramText, f diagramFlags) error {
	d, err := source.Parse()
	if err != nil {
		return err
	}
	points, err := blocks.Vary(source, f.vary)
	if err != nil {
		return err
	}
	if f.target != "" && (len(f.vary) > 0 || lacksMeanTimes(d)) { // only the long run can be compared with the target
		g, err := blocks.ParseGoal("availability>=" + f.target)
		if err != nil {
			return err
		}
		f.goals = append(f.goals, g)
		f.query.Target = math.NaN()
		fmt.Fprintln(c.Err, cli.Wrapped("note: --target is taken as --goal '"+g.String()+"'. The probability of meeting it in a month "+
			"needs one diagram, with mttf= and mttr= for every component."))
	}
	for i := range points {
		p := &points[i]
		if d, err = p.Source.Parse(); err == nil {
			p.Report, err = f.query.Evaluate(source.Name, d)
		}
		if err != nil && p.Levels != nil {
			return fmt.Errorf("%w\nlightcone: this is at --vary %s", err, p.Label())
		}
		if err != nil {
			return err
		}
	}
	return c.answer(points, f)
}

// lacksMeanTimes reports whether a diagram can fail, and has a component that gives only an availability.
func lacksMeanTimes(d *reliability.Diagram) bool {
	if !slices.ContainsFunc(d.Parts(), func(p reliability.Part) bool { return math.IsNaN(p.Frequency()) }) {
		return false
	}
	solved, err := d.Solve()
	if err != nil {
		return true
	}
	exact := solved.Evaluate()
	return exact.Unavailability > 0 && math.IsNaN(exact.Frequency)
}

// evaluateTree evaluates a fault tree. The results include the equivalent block diagram.
func (c *command) evaluateTree(text *availability.TreeText, top string, f diagramFlags) error {
	tree, err := text.Parse(reliability.TreeOptions{Top: top, Mission: f.query.Mission})
	if err != nil {
		return err
	}
	r, err := f.query.EvaluateTree(text.Name, tree)
	if err != nil {
		return err
	}
	source := availability.DiagramText{Name: text.Name, Text: tree.String() + "\n"}
	return c.answer([]blocks.Point{{Source: source, Report: r}}, f)
}

// answer judges the goals, then saves and prints the results.
func (c *command) answer(points []blocks.Point, f diagramFlags) (err error) {
	s := blocks.Judge(points, f.goals)
	var files []result.File
	if f.out != "" {
		if files, err = s.ResultFiles(); err != nil {
			return err
		}
		if err := c.Save(f.out, files); err != nil {
			return err
		}
		s.Files = cli.Paths(f.out, files)
	}
	if s.Goal != nil {
		c.Code = s.Goal.ExitCode
	}
	differs := slices.IndexFunc(points, func(p blocks.Point) bool { return !p.Report.Agrees() })
	if differs >= 0 {
		c.Code = cli.ExitFailed
	}
	if f.json {
		_, err = c.Out.Write(result.Indented(s))
		return err
	}
	if s.Goal != nil {
		fmt.Fprintf(c.Out, "%s\n\n", cli.Wrapped(s.Goal.Line))
	}
	if len(f.vary) == 0 {
		c.reportAvailability(s.Report, blocks.Limits(f.goals))
	} else {
		t := cli.Table{Rows: s.Table()}
		t.Print(c.Out)
		if differs >= 0 {
			fmt.Fprintf(c.Out, "\nthe simulation differs from the exact result at %s\n", points[differs].Label())
		}
	}
	c.notationNotes(s.Chosen.Source.Text, s.Report)
	switch {
	case f.out != "":
		fmt.Fprintln(c.Out)
		c.PrintFiles(f.out, files)
	case len(f.vary) > 0:
		fmt.Fprintln(c.Out, "\n--out DIR writes the plot, and a report with the block diagram")
	}
	return nil
}

// notationNotes says how textbook notation was read, where the user may have meant something else.
func (c *command) notationNotes(diagram string, r *availability.Report) {
	if regexp.MustCompile(`(?i)\bmtbf\s*=`).MatchString(diagram) {
		fmt.Fprintln(c.Out, "\n"+cli.Wrapped("note: mtbf is the mean operating time between failures, so a component's availability is "+
			"MTBF / (MTBF + MTTR). If your MTBF includes the repair, subtract MTTR from it."))
	}
	for _, part := range r.Parts {
		if part.Name == "lambda" && r.Tree == nil {
			fmt.Fprintln(c.Out, "\nnote: lambda is the name of a component here; for a failure rate, write part(lambda=...)")
		}
	}
}

// maxPartsShown is the maximum number of components that are printed. --json and --out have all of them.
const maxPartsShown = 40

func (c *command) reportAvailability(r *availability.Report, limits []float64) {
	switch {
	case r.Estimated:
		c.reportEstimate(r)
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
	if len(r.Unused) > 0 {
		fmt.Fprintf(c.Out, "  note: defined and not used: %s\n", spell.Shorten(strings.Join(r.Unused, ", "), 100, "..."))
	}
	c.reportMission(r)
	if r.Crews == nil {
		c.reportTarget(r)
	}
	c.reportParts(r)
	c.reportCuts(r)
	c.reportSimulation(r)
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
	t.Print(c.Out)
	if r.Unavailability == 0 {
		fmt.Fprintln(c.Out, "  no outage was sampled: only the upper bound is known")
	}
}

// reportTree prints the probability of the top event.
func (c *command) reportTree(r *availability.Report, limits []float64) {
	x := r.Tree
	fmt.Fprintf(c.Out, "%s: %s and %s below %s\n\n", r.Name, several(float64(x.Events), "basic event"), several(float64(x.Gates), "gate"), x.Top)
	t := cli.Table{}
	t.Row(x.Top, blocks.Apart(r.Unavailability, 6, limits...), "probability that it occurs")
	t.Row("not "+x.Top, percent(r.Availability, r.Unavailability, limits...), "")
	t.Print(c.Out)
}

// reportSteady prints the steady-state results.
func (c *command) reportSteady(r *availability.Report, limits []float64) {
	t := cli.Table{}
	t.Row("availability", percent(r.Availability, r.Unavailability, limits...))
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
	t.Print(c.Out)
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
		how += ", approximately"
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
	t.Row("availability", percent(1-x.Unavailability, x.Unavailability, limits...))
	t.Row(unavailabilityRow(x.Unavailability, limits)...)
	t.Row("downtime", availability.Lasting(reliability.Downtime(x.Unavailability, reliability.Year))+" a year",
		availability.Lasting(reliability.Downtime(x.Unavailability, reliability.Month))+" in 30 days")
	t.Row("mean up time", lasting(orInf(x.MUT)))
	t.Row("mean down time", lasting(orInf(x.MDT)))
	t.Print(c.Out)
	c.reportTarget(r)
	fmt.Fprintln(c.Out, "\nfor comparison, everything below assumes one repair crew per component")
}

func (c *command) reportMission(r *availability.Report) {
	if m := r.Mission; m != nil {
		fmt.Fprintf(c.Out, "\nthe first %s, starting with all components up\n", availability.Lasting(m.Hours))
		t := cli.Table{}
		how := "exact"
		if !m.Exact {
			how = fmt.Sprintf("approximately; between %s and %s", scientific(m.FailedLow), scientific(m.FailedHigh))
		}
		t.Row("no system failure", percent(1-m.Failed, m.Failed), how)
		t.Row("up at the end", percent(1-m.Unavailability, m.Unavailability), "")
		if slices.ContainsFunc(r.Parts, func(p availability.Part) bool { return p.MTTR != nil }) {
			t.Row("up at the end without repair", percent(1-m.Unrepaired, m.Unrepaired), "")
		}
		if r.Unrepaired {
			t.Row(firstFailure(r)...)
		}
		t.Row("failures", figure(m.Failures), "expected")
		t.Row("downtime", availability.Lasting(m.Downtime), "expected")
		t.Print(c.Out)
	}
}

func (c *command) reportTarget(r *availability.Report) {
	if g := r.Target; g != nil {
		fmt.Fprintf(c.Out, "\nprobability that a period of %s is at least %s available: %s, assuming exponential up and down times\n",
			availability.Lasting(g.Hours), percent(1-g.Unavailability, g.Unavailability), percent(g.Met, g.Missed))
	}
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
	t.Print(c.Out)
	if more := len(r.Parts) - maxPartsShown; more > 0 {
		fmt.Fprintf(c.Out, "  and %d more %ss of lower importance\n", more, part)
	}
	if len(r.SinglePoints) == 0 {
		fmt.Fprintln(c.Out, "  no single point of failure")
	}
	if name := firstUnnamed(r); r.Tree == nil && name != "" {
		fmt.Fprintf(c.Out, "  components without a name are numbered from left to right, as in %s; write db=0.999 to name one\n", name)
	}
	fmt.Fprint(c.Out, importanceLegend)
}

// importanceLegend explains the columns of the table of components.
const importanceLegend = `
  Fussell-Vesely  share of the unavailability in which a cut set with this one has failed
  criticality     share of the unavailability that repairing this one alone would end
  Birnbaum        probability that this one decides whether the system is up
  RAW             risk achievement worth: factor by which the unavailability rises if this one is always down
  RRW             risk reduction worth: factor by which the unavailability falls if this one never fails
`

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
		t.Row(scientific(s.Probability), spell.Shorten(strings.Join(s.Parts, " "), 100, "..."))
	}
	t.Print(c.Out)
	if more := sets.Count - float64(len(sets.Sets)); more > 0 && len(sets.Sets) > 0 {
		fmt.Fprintf(c.Out, "  and %s more\n", figure(more))
	}
	if r.MinCutBound != nil && sets.Count > 1 {
		fmt.Fprintf(c.Out, "  upper bound on the unavailability, treating them as independent: %s\n", scientific(*r.MinCutBound))
	}
}

// byOrder formats the number of cut sets of each size.
func byOrder(counts []float64) string {
	const most = 6
	var list []string
	for k, n := range counts {
		switch {
		case n > 0 && len(list) < most:
			list = append(list, fmt.Sprintf("%s of size %d", figure(n), k))
		case n > 0 && len(list) == most:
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
	fmt.Fprintf(c.Out, "\nsimulated, seed %d: %s\n", r.Seed, method)
	paint := cli.Painter(cli.UsesColor(c.Out))
	t := cli.Table{}
	t.Row("", "simulated", "4 standard errors", "exact", "n", "")
	for _, m := range measures {
		t.Row(runs.MetricLabel(m.Name)+", "+m.Unit, cli.Number(m.Value), cli.Interval(m), cli.Number(m.Expected), strconv.Itoa(m.N), paint.Agreement(result.Agree(m)))
	}
	t.Print(c.Out)
}

// percent formats an availability, which is never rounded up to one of the limits on its complement.
func percent(up, down float64, limits ...float64) string {
	if down >= 0.5 && len(limits) == 0 { // a small share has its digits only in up
		return figure(100*up) + " %"
	}
	return blocks.Percent(down, limits...)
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
