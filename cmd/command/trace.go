package command

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/exercise/given"
	"lightcone/internal/exercise/given/answer"
	"lightcone/internal/files/outfile"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// drawing holds the flags of trace.
type drawing struct {
	format   string
	out      string
	mapping  string
	as       int
	from, to time.Duration
	events   int
	collapse bool
	all      bool
	clients  bool
	noStamps bool
}

// everybody is the value of --as that shows all events.
const everybody = -1

func (c *command) trace() *cobra.Command {
	var ch choice
	var d drawing
	cmd := &cobra.Command{
		Use:   "trace [SCENARIO | REPRO]",
		Short: "Draw the space-time diagram of a run",
		Long:  "Run a scenario (a protocol, a file or a built-in name) or a repro, and print its trace as a space-time diagram, a transcript or a data file.",
		Args:  cli.OneScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			run, err := c.openTraced(cmd, cli.ScenarioArg(args), ch)
			if err != nil {
				return err
			}
			if err := outfile.Check("lightcone: --out", d.out, ownTrace, cli.ScenarioArg(args)); err != nil {
				return err
			}
			return c.traceRun(run, ch.strict, d)
		},
	}
	ch.flags(cmd)
	cmd.Flags().StringVar(&d.format, "format", "text", "output format: "+strings.Join(trace.Formats(), ", "))
	cmd.Flags().StringVarP(&d.out, "out", "o", "", "output file (default: standard output)")
	cmd.Flags().StringVar(&d.mapping, "time", "", "scale of the time axis: true, rank, compressed, own or wall (default true)")
	cmd.Flags().IntVar(&d.as, "as", everybody, "draw only the events that this node can know about; -1 draws all")
	cmd.Flags().DurationVar(&d.from, "from", 0, "record and draw from this time on")
	cmd.Flags().DurationVar(&d.to, "to", 0, "draw up to this time (default: the end)")
	cmd.Flags().IntVar(&d.events, "events", 0, "draw at most this many events (default: depends on the format)")
	cmd.Flags().BoolVar(&d.collapse, "collapse", false, "collapse a sequence of similar messages into the first one and a count")
	cmd.Flags().BoolVar(&d.all, "all", false, "draw every message, timer and write; in text, also start at the beginning and not at the first fault")
	cmd.Flags().BoolVar(&d.clients, "client-lanes", false, "give each client its own lane")
	cmd.Flags().BoolVar(&d.noStamps, "no-stamps", false, "leave out the timestamps of a given execution, for an exam")
	return cmd
}

// ownTrace matches a trace in any format.
var ownTrace = regexp.MustCompile(strings.Join([]string{
	`^.*\nseed \d+, \d+ nodes?, time axis: `,              // text
	`^[^#\n]*, seed \d+, \d+ nodes?\n`,                    // transcript
	`^<svg [^>]*class="lightcone"`,                        // svg
	`^<!doctype html>(?s:.*)<style>/\* The palette\.`,     // html
	`^\{"lightcone":\d`,                                   // jsonl
	`^\(\?<event>`,                                        // shiviz
	`^\{"displayTimeUnit":"ns","otherData":\{"scenario":`, // perfetto
}, "|"))

func (c *command) traceRun(run tracedRun, strict bool, d drawing) error {
	p := run.plan
	if err := errors.Join(d.check(p.Config.Nodes), d.checkNoStamps(p.Scenario)); err != nil {
		return err
	}
	for _, problem := range d.unsupported() {
		fmt.Fprintf(c.Err, "note: %s\n", problem)
	}
	settings.WarnOfSetup(c.Env, p.Scenario)
	if !d.isBrief() {
		fmt.Fprint(c.Err, settings.DerivedLines(c.Env, p.Scenario.Derived()))
	}
	watch := c.MonitorOne()
	o, err := p.Execute(scenario.Execution{Study: run.study, Strict: strict, Record: true, From: sim.Time(d.from), To: sim.Time(d.to), Watch: watch})
	watch.End()
	if err != nil {
		return err
	}
	if run.repro != nil {
		c.noteOtherRun(run.repro, o)
	}
	if end := o.Result.Now; sim.Time(d.from) > end {
		return fmt.Errorf("lightcone: --from is %v, want a time within the run, which ends at %v", d.from, end)
	}
	if d.noStamps {
		o.Trace = answer.Hidden(o.Trace)
	}
	var b bytes.Buffer
	if err := d.write(&b, o); err != nil {
		return err
	}
	c.finish(o)
	c.complain(o)
	if d.out != "" {
		if err := cli.SaveFile(d.out, b.Bytes()); err != nil {
			return err
		}
		fmt.Fprintf(c.Out, "wrote the trace of %s, seed %d, as %s to %s\n", p.Scenario.Name, p.Seed, d.format, d.out)
		return nil
	}
	_, err = c.Out.Write(b.Bytes())
	return err
}

// complain prints the failed checks to standard error, since standard output carries the diagram.
func (c *command) complain(o *scenario.Outcome) {
	for _, v := range o.Verdicts {
		if cli.ExitCode(v.Verdict) != cli.ExitPass {
			fmt.Fprintf(c.Err, "%s: %s: %s: %s\n", c.Name, result.VerdictLabel(v.Verdict), runs.CheckLabel(v.Name), v.Detail)
		}
	}
}

// check validates the flags for a run with the given number of nodes, and reports all problems.
func (d *drawing) check(nodes int) error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("lightcone: "+format, args...)) }
	if !slices.Contains(trace.Formats(), d.format) {
		bad("--format is %q, want one of %s", d.format, strings.Join(trace.Formats(), ", "))
	}
	if _, ok := trace.ParseMapping(d.mapping); d.mapping != "" && !ok {
		bad("--time is %q, want true, rank, compressed, own or wall", d.mapping)
	}
	if d.as < everybody || d.as >= nodes {
		bad("--as is %d, want a node from 0 to %d, or %d for all events", d.as, nodes-1, everybody)
	}
	if d.from < 0 || d.to < 0 || d.to > 0 && d.to <= d.from {
		bad("--from and --to are %v and %v, want 0 <= from < to", d.from, d.to)
	}
	if d.events < 0 {
		bad("--events is %d, want 0 (the format's default) or more", d.events)
	}
	if d.exports() { // a drawing shows that a flag was ignored, but a data file does not
		for _, problem := range d.unsupported() {
			bad("%s", problem)
		}
	}
	return errors.Join(errs...)
}

// checkNoStamps reports why --no-stamps would leave timestamps in the output, if it would.
func (d *drawing) checkNoStamps(s *scenario.Scenario) error {
	switch {
	case !d.noStamps:
		return nil
	case given.KeysOf(s.Params) == given.Keys{}:
		return fmt.Errorf("lightcone: --no-stamps does not apply to %s, want a scenario with params.execution, or lamport, vector or hlc with params.load", s.Name)
	case d.format == "shiviz":
		return errors.New("lightcone: --no-stamps does not apply to --format shiviz, which needs vector clocks; use svg")
	}
	return nil
}

// options applies the flags on top of the options that the study suggests.
func (d *drawing) options(o trace.Options) trace.Options {
	if d.mapping != "" {
		o.Mapping, _ = trace.ParseMapping(d.mapping)
	}
	if d.as != everybody {
		o.View, o.As = trace.AsNode, sim.NodeID(d.as)
	}
	if d.from > 0 || d.to > 0 {
		o.From, o.To = sim.Time(d.from), sim.Time(d.to)
	}
	if d.events > 0 {
		o.MaxEvents = d.events
	}
	o.Collapse = o.Collapse || d.collapse
	o.Full, o.ClientLanes = o.Full || d.all, o.ClientLanes || d.clients
	return o
}
