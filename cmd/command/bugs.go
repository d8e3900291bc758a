package command

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/experiments/hunt"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/experiments/scenario"
	"lightcone/sim"
)

func (c *command) bugs() *cobra.Command {
	h := hunt.BugHunt{Catalog: c.catalog, Clock: cpuTime}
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
				return usage(cmd, fmt.Errorf("lightcone: bugs has %d arguments, want at most 1: a protocol", len(args)))
			case h.Tries < 1:
				return usage(cmd, fmt.Errorf("lightcone: --tries is %d, want at least 1", h.Tries))
			case out != "" && !h.Swarm:
				return usage(cmd, fmt.Errorf("lightcone: --out needs --swarm, since only a swarm hunt writes failure summaries"))
			case h.Runs < 0:
				return usage(cmd, fmt.Errorf("lightcone: --runs is %d, want 0 or more", h.Runs))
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
			if declares(".") {
				h.Scenario = scenario.Declared
			}
			return c.huntBugs(&h, out, asJSON)
		},
	}
	cmd.Flags().IntVar(&h.Tries, "tries", 20, "number of seeds to try for each bug; with --swarm the default is "+strconv.Itoa(swarmTries))
	cmd.Flags().BoolVar(&h.Swarm, "swarm", false, "sample settings at random instead of using those that each bug suggests, and minimize the failures")
	cmd.Flags().StringSliceVar(&h.Bugs, "bug", nil, "hunt only the bugs with these names")
	cmd.Flags().StringVarP(&out, "out", "o", "", "with --swarm: directory for the failure summary and repro of each bug")
	cmd.Flags().IntVar(&h.Runs, "runs", 100, "number of seeds to run without a bug, for each scenario and its settings; 0 skips this")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return cmd
}

// swarmTries is the default number of seeds for each bug with --swarm.
const swarmTries = 20_000

func (c *command) huntBugs(h *hunt.BugHunt, out string, asJSON bool) error {
	if out != "" {
		if err := result.CanSave(filepath.Join(out, "bug")); err != nil {
			return err
		}
	}
	if terminal(c.err) {
		h.Told = func(f *hunt.BugFate) { fmt.Fprintf(c.err, "\r\x1b[K%s: %s", f.Protocol, f.Bug.Name) }
		defer fmt.Fprint(c.err, "\r\x1b[K")
	}
	fates, err := h.Run()
	if err != nil {
		return err
	}
	for _, f := range fates {
		if !f.Scripted && f.Caught == (f.Bug.Name == "") {
			c.code = max(c.code, exitFailed)
		}
		if f.Fell.Verdict == sim.Nondeterminism {
			c.code = exitNondeterminism
			fmt.Fprintf(c.err, "%s: %s\n", f.Protocol, f.Fell.Detail)
		}
		if out != "" && f.Shrunk != nil {
			if _, err := c.saveResults(filepath.Join(out, scenario.NameOf(f.Protocol+"-"+cmp.Or(f.Bug.Name, "none")+".")), f.Shrunk); err != nil {
				return err
			}
		}
	}
	if asJSON {
		_, err = c.out.Write(hunt.SummaryOfBugs(fates).JSON())
		return err
	}
	if !h.Swarm {
		c.fates(fates, fate, "bug", "seeds", "first failed check", "in")
		return nil
	}
	c.fates(fates, unhinted, "bug", "seeds", "CPU s", "size", "runs to shrink", "CPU s", "first failed check")
	fmt.Fprintf(c.out, "\n%s\n", medians(fates))
	return nil
}

// fates prints the result for each bug, in one table per protocol.
func (c *command) fates(fates []*hunt.BugFate, row func(*hunt.BugFate, painter) []string, heads ...string) {
	paint := painter(colors(c.out))
	for i := 0; i < len(fates); {
		if i > 0 {
			fmt.Fprintln(c.out)
		}
		fmt.Fprintln(c.out, fates[i].Protocol)
		t := table{}
		t.row(heads...)
		protocol := fates[i].Protocol
		for ; i < len(fates) && fates[i].Protocol == protocol; i++ {
			t.row(row(fates[i], paint)...)
		}
		t.print(c.out)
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
func fate(f *hunt.BugFate, paint painter) []string {
	name, tried, failed := f.Bug.Name, strconv.Itoa(f.Tried), runs.CheckLabel(f.Fell.Name)
	in := strings.TrimSpace(f.Bug.Scenario + " " + strings.Join(f.Bug.Set, " "))
	switch {
	case f.Scripted:
		tried, failed, in = "", expectedChecks(f), "not hunted: it names no scenario (--swarm)"
	case name == "" && f.Tried == 0:
		name, failed = "(none)", "not run"
	case name == "" && !f.Caught:
		name, failed = "(none)", paint.paint(green, "nothing")
	case name == "":
		name, failed = "(none)", paint.paint(red, failed+" at seed "+strconv.FormatUint(f.Seed, 10))
	case !f.Caught:
		failed = paint.paint(red, "not caught") + ", want " + expectedChecks(f)
	case !f.AsExpected():
		failed += ", want " + expectedChecks(f)
	}
	return []string{name, tried, failed, in}
}
