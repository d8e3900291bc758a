package list

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/studies/classics"
	"lightcone/internal/studies/classics/validation"
	"lightcone/internal/sweep/runs"
)

// ClassicsCommand returns the command classics.
func ClassicsCommand(env *cli.Env) *cobra.Command {
	c := &command{env}
	var seeds int
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "classics [NAME...]",
		Short: "Test the classic protocols against their faults, bugs and published costs",
		Long: `Test the named classic protocols (lightcone list classics), or all of them. There are three tests:

  1. Run the protocol under the faults that it tolerates, first with its scenario as written and then with randomly sampled
     settings, each time with --runs seeds. No check may fail.
  2. Plant each of its bugs and find it with a swarm hunt.
  3. Count its messages and message delays at several sizes, and compare the counts with the published formulas. The counts
     are printed for protocols that you name.

Exit codes: 0 if there is no false alarm, every bug violates its expected property, and all counts match; 1 otherwise.`,
		RunE: func(cmd *cobra.Command, names []string) error {
			if seeds < 1 {
				return cli.Usage(cmd, fmt.Errorf("lightcone: --runs is %d, want at least 1", seeds))
			}
			results, err := c.examine(names, seeds)
			if err != nil {
				return err
			}
			if asJSON {
				_, err = c.Out.Write(result.Indented(map[string]any{"classics": results}))
				return err
			}
			c.examined(results)
			if len(names) > 0 {
				c.counted(results)
			}
			return nil
		},
	}
	cmd.Flags().IntVar(&seeds, "runs", 1000, "number of seeds to run without a bug, once as written and once with sampled settings")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return cmd
}

func (c *command) examine(names []string, seeds int) (results []*validation.Result, err error) {
	chosen, err := classics.Named(names...)
	if err != nil {
		return nil, err
	}
	catalog, err := classics.Catalog(nil, nil)
	if err != nil {
		return nil, err
	}
	tell := func(name string) {
		if cli.IsTerminal(c.Err) {
			fmt.Fprint(c.Err, "\r\x1b[K", name)
		}
	}
	defer tell("")
	for _, classic := range chosen {
		tell(classic.Name)
		r, err := validation.Of(catalog, classic, seeds)
		if err != nil {
			return nil, err
		}
		results = append(results, r)
		if !r.Passed() {
			c.Code = cli.ExitFailed
		}
	}
	return results, nil
}

func (c *command) examined(results []*validation.Result) {
	paint, t := cli.Painter(cli.UsesColor(c.Out)), cli.Table{}
	var notes []string
	t.Row("classic", "runs", "false alarms", "counts match", "bug", "seeds", "violates")
	for _, r := range results {
		unequal := slices.DeleteFunc(slices.Clone(r.Counts), validation.Count.Equal)
		head := []string{r.Protocol, strconv.Itoa(r.Runs), strconv.Itoa(len(r.Alarms)), fmt.Sprintf("%d of %d", len(r.Counts)-len(unequal), len(r.Counts))}
		for _, m := range r.Mistakes {
			failed := runs.CheckLabel(m.Fell)
			if !m.AsExpected() {
				failed = paint.Paint(cli.Red, cmp.Or(failed, "nothing")) + ", want " + runs.CheckLabel(m.Want)
			}
			t.Row(append(head, m.Name, strconv.Itoa(m.Seeds), failed)...)
			head = make([]string, len(head))
		}
		for _, alarm := range r.Alarms {
			notes = append(notes, fmt.Sprintf("%s-hunt: %s", r.Protocol, paint.Paint(cli.Red, alarm)))
		}
		if r.Unjudged > 0 {
			notes = append(notes, fmt.Sprintf("%s-hunt: %d runs were undecided or reached a limit", r.Protocol, r.Unjudged))
		}
	}
	c.PrintTable(t)
	for _, note := range notes {
		fmt.Fprintln(c.Out, note)
	}
}

func (c *command) counted(results []*validation.Result) {
	for _, r := range results {
		t := cli.Table{}
		t.Row(r.Protocol, "metric", "formula", "computed", "counted")
		for _, n := range r.Counts {
			t.Row(n.At, runs.MetricLabel(n.Measure), n.Formula, fmt.Sprintf("%.6g", n.Computed), fmt.Sprintf("%.6g", n.Counted))
		}
		fmt.Fprintln(c.Out)
		c.PrintTable(t)
	}
}
