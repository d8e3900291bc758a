package bugs

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
)

// Command returns the command bugs.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	h := hunt.BugHunt{Catalog: c.Catalog, Clock: cli.CPUTime}
	var asJSON bool
	var out string
	cmd := &cobra.Command{
		Use:   "bugs [PROTOCOL]",
		Short: "Hunt for the bugs that are planted in the protocols",
		Long: `Enable each planted bug (lightcone list bugs) and try seeds from 1 until a check fails. Then run the protocol without a bug
under the same conditions, where no check may fail. If a bug does not specify a scenario, ./scenario.yaml is used, provided
that it runs the bug's protocol.

With --swarm, the hunt ignores the settings that each bug suggests and samples settings at random. It minimizes each failure,
and the table shows the seeds, runs and CPU time needed to find and minimize it. The size of a failure is the number of its
faults plus the number of lost, duplicated or late messages.

Exit codes: 0 if every bug was caught and nothing else failed; 3 if two runs of one seed differ; 1 otherwise.`,
		Args: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) > 1:
				return cli.Usage(cmd, fmt.Errorf("lightcone: bugs has %d arguments, want at most 1: a protocol", len(args)))
			case h.Tries < 1:
				return cli.Usage(cmd, fmt.Errorf("lightcone: --tries is %d, want at least 1", h.Tries))
			case out != "" && !h.Swarm:
				return cli.Usage(cmd, fmt.Errorf("lightcone: --out needs --swarm, since only a swarm hunt writes failure summaries"))
			case h.Runs < 0:
				return cli.Usage(cmd, fmt.Errorf("lightcone: --runs is %d, want 0 or more", h.Runs))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if h.Swarm && !cmd.Flags().Changed("tries") {
				h.Tries = swarmTries
			}
			if len(args) == 1 {
				h.Protocol = args[0]
			}
			if cli.HasScenario(".") {
				h.Scenario = scenario.Declared
			}
			return c.huntBugs(&h, out, asJSON)
		},
	}
	cmd.Flags().IntVar(&h.Tries, "tries", defaultTries, "number of seeds to try for each bug; with --swarm the default is "+strconv.Itoa(swarmTries))
	cmd.Flags().BoolVar(&h.Swarm, "swarm", false, "sample settings at random instead of using those that each bug suggests, and minimize the failures")
	cmd.Flags().StringSliceVar(&h.Bugs, "bug", nil, "hunt only the bugs with these names")
	cmd.Flags().StringVarP(&out, "out", "o", "", "with --swarm: directory for the failure summary and repro of each bug")
	cmd.Flags().IntVar(&h.Runs, "runs", 100, "number of seeds to run without a bug, for each scenario and its settings; 0 skips this")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return cmd
}

// defaultTries is the default number of seeds for each bug. Some built-in bugs fail only about one run in 50, such as
// send-before-log of two-phase-commit. A hunt stops at its first failure, so the other bugs cost no more.
const defaultTries = 500

// swarmTries is the default number of seeds for each bug with --swarm. Some bugs of Raft need rare settings, and the
// slowest, vote-during-lease, takes more than 20,000 seeds.
const swarmTries = 50_000

func (c *command) huntBugs(h *hunt.BugHunt, out string, asJSON bool) error {
	if out != "" {
		if err := result.CanSave(filepath.Join(out, "bug")); err != nil {
			return err
		}
	}
	if cli.IsTerminal(c.Err) {
		h.Told = func(f *hunt.BugFate) { fmt.Fprintf(c.Err, "\r\x1b[K%s: %s", f.Protocol, f.Bug.Name) }
		defer fmt.Fprint(c.Err, "\r\x1b[K")
	}
	fates, err := h.Run()
	if err != nil {
		return err
	}
	for _, f := range fates {
		if !f.Scripted && f.Caught == (f.Bug.Name == "") {
			c.Code = max(c.Code, cli.ExitFailed)
		}
		if f.Fell.Verdict == sim.Nondeterminism {
			c.Code = cli.ExitNondeterminism
			fmt.Fprintf(c.Err, "%s: %s\n", f.Protocol, f.Fell.Detail)
		}
		if out != "" && f.Shrunk != nil {
			if _, err := c.SaveResults(filepath.Join(out, scenario.NameOf(f.Protocol+"-"+cmp.Or(f.Bug.Name, "none")+".")), f.Shrunk); err != nil {
				return err
			}
		}
	}
	if asJSON {
		_, err = c.Out.Write(hunt.SummaryOfBugs(fates).JSON())
		return err
	}
	if !h.Swarm {
		c.fates(fates, fate, "bug", "seeds", "first failed check", "in")
		return nil
	}
	c.fates(fates, unhinted, "bug", "seeds", "CPU s", "size", "runs to shrink", "CPU s", "first failed check")
	fmt.Fprintf(c.Out, "\n%s\n", medians(fates))
	return nil
}

// fates prints the result for each bug, in one table per protocol.
func (c *command) fates(fates []*hunt.BugFate, row func(*hunt.BugFate, cli.Painter) []string, heads ...string) {
	paint := cli.Painter(cli.UsesColor(c.Out))
	for i := 0; i < len(fates); {
		if i > 0 {
			fmt.Fprintln(c.Out)
		}
		fmt.Fprintln(c.Out, fates[i].Protocol)
		t := cli.Table{}
		t.Row(heads...)
		protocol := fates[i].Protocol
		for ; i < len(fates) && fates[i].Protocol == protocol; i++ {
			t.Row(row(fates[i], paint)...)
		}
		c.PrintTable(t)
	}
}

// expectedChecks names the checks that should catch a bug.
func expectedChecks(f *hunt.BugFate) string {
	if label := runs.CheckLabel(f.Bug.Property); label != f.Bug.Property { // one name, which may contain a comma
		return label
	}
	return strings.Join(runs.CheckLabels(f.Expected()), ", ")
}

// fate returns the table row of a bug. It names the expected check only if the bug was missed or was caught by a
// different check.
func fate(f *hunt.BugFate, paint cli.Painter) []string {
	name, tried, failed := f.Bug.Name, strconv.Itoa(f.Tried), runs.CheckLabel(f.Fell.Name)
	in := strings.TrimSpace(f.Bug.Scenario + " " + strings.Join(f.Bug.Set, " "))
	switch {
	case f.Scripted:
		tried, failed, in = "", expectedChecks(f), "not hunted: it names no scenario (--swarm)"
	case name == "" && f.Tried == 0:
		name, failed = "(none)", "not run"
	case name == "" && !f.Caught:
		name, failed = "(none)", paint.Paint(cli.Green, "nothing")
	case name == "":
		name, failed = "(none)", paint.Paint(cli.Red, failed+" at seed "+strconv.FormatUint(f.Seed, 10))
	case !f.Caught:
		failed = paint.Paint(cli.Red, "not caught") + ", want " + expectedChecks(f)
	case !f.AsExpected():
		failed += ", want " + expectedChecks(f)
	}
	return []string{name, tried, failed, in}
}
