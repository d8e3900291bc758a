package availability

import (
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/availability"
	"lightcone/internal/availability/blocks"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/input/amount"
	"lightcone/models/reliability"
	"lightcone/sim"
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
y (365 days). A component with only mttf= is never repaired. The result is then the mean life, and with --mission also the
reliability, which is the probability of no failure during the mission.

mtbf= is the mean operating time between failures. It excludes the repair, and so equals mttf=. lambda= and mu= are the failure
and repair rates, per hour unless they have a unit: db(lambda=2/y, mu=0.5).

Blocks: series(...), parallel(...), kofn(k, ...), majority(...), vote(threshold, weight: x, ...), bridge(a, b, c, d, e),
network(from, to, x-y: a, x->y: b, x: c), separated(...), grid(rows, columns, ...), not(x), xor(...); 3 * x makes independent copies.

Standby: in standby(2 * unit(mttf=1000h), switch=0.9, dormant=0.1), one unit is active and the spares take over in turn, without
repair. A switchover succeeds with the probability switch (default 1). A spare fails at the fraction dormant of its active rate
(default 0, a cold standby).

Groups: in(zone=0.999, a, b) puts components in a failure domain, and common(beta=0.1, a, b) adds common-cause failures.

Separate statements with newlines or semicolons. # starts a comment.

XML files are read as a fault tree in the Open-PSA Model Exchange Format. The result is the probability of the top event, which
is the gate that no other gate uses, or --top. --mission sets the system-mission-time. Common-cause groups (beta-factor, MGL,
alpha-factor, phi-factor) and XInclude of local files are supported.

--vary takes count, or NAME.count if the diagram has several, or an attribute such as db.mttr. --goal takes availability,
unavailability, nines, downtime_per_year, failures, mean_up_time, mean_down_time, first_failure or reliability. The exit code is
then 0 if a setting meets the goals, 4 if one is undecided, and else 1.

A system whose decision diagram needs more than a million nodes cannot be solved exactly; --simulate estimates it.`,
		Example: `  lightcone availability "series(0.99, 0.99, 0.99, 0.99)"
  lightcone availability "series(parallel(0.95, 0.95), kofn(2, 3 * 0.99), db=0.999)"
  lightcone availability "majority(5 * node(mttf=1000h, mttr=1h))" --mission 30d --target 99.99% --simulate
  lightcone availability "kofn(2, 3 * node(mttf=1000h, mttr=10h))" --crews 1
  lightcone availability "parallel(2 * drive(mttf=25000h))" --mission 1y
  lightcone availability "standby(2 * unit(mttf=1000h), switch=0.9)" --mission 1000h --goal 'reliability>=65%'
  lightcone availability "majority(in(zone1=0.999, 2 * 0.99), in(zone2=0.999, 0.99))"
  lightcone availability "parallel(common(beta=0.1, 3 * 0.95))"
  lightcone availability "parallel(2 * 0.95)" --vary count=2,3,4 --goal 'availability_by_time>99.99%'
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
			given.wantsCuts = cmd.Flags().Changed("cuts")
			if q.Cuts < 0 {
				return cli.Usage(cmd, fmt.Errorf("lightcone: --cuts is %d, want at least 0", q.Cuts))
			}
			if !given.wantsCuts && !given.verbose && !given.json && given.out == "" {
				q.Cuts = -1 // they are not printed, and can take far longer than the rest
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
				if err := cli.CanSave(given.out, resultdir.Availability); err != nil { // fail before the work, not after it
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
	f.StringArrayVar(&given.vary, "vary", nil, "vary a count or an attribute: --vary count=1,2,3 or --vary db.mttr=1h,4h (repeatable); with --goal, search a range: --vary count=1..9")
	f.StringArrayVar(&goals, "goal", nil, "name the settings that meet a bound: --goal 'availability_by_time>99.99%' (repeatable)")
	f.BoolVar(&q.Simulate, "simulate", false, "also simulate the system and compare the results; gives an estimate if the system is too large to solve")
	f.Uint64Var(&q.Seed, "seed", 1, "seed of the simulation, and of that for --target")
	f.IntVar(&q.Crews, "crews", 0, "number of repair crews that all components share, solved as a Markov chain (default: one per component)")
	f.IntVar(&q.Cuts, "cuts", 10, "number of minimal cut sets to list")
	f.StringVar(&top, "top", "", "top event of a fault tree that has several candidates")
	f.StringVarP(&given.out, "out", "o", "", "directory for the report, tables and plots")
	f.BoolVarP(&given.verbose, "verbose", "v", false, "also print the mean times, five measures of importance, and the minimal cut sets")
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
	query     availability.Query
	target    string // as the user wrote it
	vary      []string
	goals     []blocks.Goal
	out       string
	json      bool
	verbose   bool
	wantsCuts bool // --cuts was given
}

// evaluate evaluates a block diagram at each of its points.
func (c *command) evaluate(source availability.DiagramText, f diagramFlags) error {
	d, err := source.Parse()
	if err != nil {
		return err
	}
	if f.target != "" && (len(f.vary) > 0 || lacksMeanTimes(d)) { // only the long run can be compared with the target
		g, err := blocks.ParseGoal("availability_by_time>=" + f.target)
		if err != nil {
			return err
		}
		f.goals = append(f.goals, g)
		f.query.Target = math.NaN()
		fmt.Fprintln(c.Err, c.Wrapped("note: --target is taken as --goal '"+g.String()+"'. The probability of meeting it in a month "+
			"needs one diagram, with mttf= and mttr= for every component."))
	}
	if f.query.Mission == 0 {
		if err := blocks.NeedMission(f.goals, d); err != nil {
			return err
		}
	}
	if blocks.Searched(f.vary) >= 0 && len(f.goals) > 0 && !f.query.Simulate {
		evaluate := func(factors []string) ([]blocks.Point, error) { return evaluateAt(source, factors, f.query) }
		s, err := blocks.Search(source, f.vary, f.goals, evaluate)
		if err != nil {
			return err
		}
		return c.answer(s, f)
	}
	points, err := evaluateAt(source, f.vary, f.query)
	if err != nil {
		return err
	}
	return c.answer(blocks.Judge(points, f.goals), f)
}

// evaluateAt evaluates a block diagram at every combination of some factors.
func evaluateAt(source availability.DiagramText, factors []string, q availability.Query) ([]blocks.Point, error) {
	points, err := blocks.Vary(source, factors)
	if err != nil {
		return nil, err
	}
	for i := range points {
		p := &points[i]
		d, err := p.Source.Parse()
		if err == nil {
			p.Report, err = q.Evaluate(source.Name, d)
		}
		if err != nil && p.Levels != nil {
			return nil, fmt.Errorf("%w\nlightcone: this is at --vary %s", err, p.Label())
		}
		if err != nil {
			return nil, err
		}
	}
	return points, nil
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
	return c.answer(blocks.Judge([]blocks.Point{{Source: source, Report: r, TimedTree: tree.Timed}}, f.goals), f)
}

// answer saves and prints the results.
func (c *command) answer(s *blocks.Study, f diagramFlags) (err error) {
	points := s.Points()
	var files []result.File
	if f.out != "" {
		s.Details = c.details(s.Report, f)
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
	differs := firstWithVerdict(points, sim.Violation)
	undecided := firstWithVerdict(points, sim.Undecided)
	switch {
	case differs >= 0:
		c.Code = cli.ExitFailed
	case undecided >= 0 && c.Code != cli.ExitFailed:
		c.Code = cli.ExitUndecided
	}
	if f.json {
		_, err = c.Out.Write(result.Indented(s))
		return err
	}
	if s.Goal != nil {
		fmt.Fprintf(c.Out, "%s\n\n", c.Wrapped(s.Goal.Line))
	}
	switch {
	case len(f.vary) == 0 && (f.verbose || s.Report.Estimated):
		c.reportAvailability(s.Report, blocks.Limits(f.goals))
	case len(f.vary) == 0:
		c.reportBriefly(s.Report, f)
	default:
		t := cli.Table{Rows: s.Table(), Labels: len(f.vary)}
		c.PrintTable(t)
		if differs >= 0 {
			fmt.Fprintf(c.Out, "\nthe simulation differs from the exact result at %s\n", points[differs].Label())
		} else if undecided >= 0 {
			fmt.Fprintf(c.Out, "\nthe simulation is too short to compare with the exact result at %s\n", points[undecided].Label())
		}
		c.reportUnused(s.Report)
	}
	c.notationNotes(s.Chosen.Source.Text, s.Report)
	switch {
	case f.out != "":
		fmt.Fprintln(c.Out)
		if f.verbose {
			c.PrintFiles(f.out, files)
		}
		c.PrintOpen(filepath.Join(f.out, "report.html"), "")
	case len(f.vary) > 0:
		fmt.Fprintln(c.Out, "\n--out DIR writes the plot, and a report with the block diagram")
	}
	return nil
}

// details returns what --verbose prints about one diagram, so that the report has every result of the terminal.
func (c *command) details(r *availability.Report, f diagramFlags) string {
	var text strings.Builder
	page := &command{&cli.Env{Catalog: c.Catalog, Name: c.Name, Invocation: c.Invocation, Out: &text, Err: io.Discard}}
	page.reportAvailability(r, blocks.Limits(f.goals))
	return text.String()
}

// firstWithVerdict returns the first point at which a simulated value has some verdict, or -1.
func firstWithVerdict(points []blocks.Point, verdict sim.Verdict) int {
	return slices.IndexFunc(points, func(p blocks.Point) bool {
		return slices.ContainsFunc(p.Report.Verdicts, func(v result.SummaryVerdict) bool { return v.Verdict == verdict.String() })
	})
}

// notationNotes says how textbook notation was read, where the user may have meant something else.
func (c *command) notationNotes(diagram string, r *availability.Report) {
	if regexp.MustCompile(`(?i)\bmtbf\s*=`).MatchString(diagram) {
		fmt.Fprintln(c.Out, "\n"+c.Wrapped("note: mtbf is the mean operating time between failures, so a component's availability is "+
			"MTBF / (MTBF + MTTR). If your MTBF includes the repair, subtract MTTR from it."))
	}
	for _, part := range r.Parts {
		if part.Name == "lambda" && r.Tree == nil {
			fmt.Fprintln(c.Out, "\nnote: lambda is the name of a component here; for a failure rate, write part(lambda=...)")
		}
	}
}
