package command

import (
	"errors"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
)

// mergeFlags holds the flags of merge.
type mergeFlags struct {
	out     string
	fresh   bool
	json    bool
	known   string
	verbose bool
}

func (c *command) merge() *cobra.Command {
	var f mergeFlags
	cmd := &cobra.Command{
		Use:   "merge DIR",
		Short: "Merge the shards of a sweep or a hunt",
		Long: `Read the shards that lightcone run DIR --shard produced for a plan, and write the results to a directory. The files of a sweep
are byte-for-byte identical to those that lightcone sweep would have written.

For the hunt of a scenario, group and minimize the failures as lightcone hunt does. For the hunt of a Go
test, minimize one failure of each group as -sim.hunt does, and save the test's report with their files.

The error lists every shard that is missing, is damaged, or belongs to a different plan or shard count.`,
		Args: cli.ExactArgs(1, "1: a directory written by lightcone plan"),
		RunE: func(_ *cobra.Command, args []string) error { return c.mergeParts(args[0], f) },
	}
	cmd.Flags().StringVarP(&f.out, "out", "o", "", "directory for the results (default out/SCENARIO, out/SCENARIO-SEED for its hunt, or out/PACKAGE)")
	cmd.Flags().BoolVar(&f.fresh, "fresh", false, "replace different results in the output directory")
	cmd.Flags().BoolVar(&f.json, "json", false, "print summary.json, with the paths of the files")
	cmd.Flags().StringVar(&f.known, "known", "", "for the hunt of a scenario: file of known failures, which are counted but do not fail")
	cmd.Flags().BoolVarP(&f.verbose, "verbose", "v", false, "for a sweep: print every table in full, every note, and the names of the files")
	return cmd
}

func (c *command) mergeParts(arg string, f mergeFlags) error {
	p, err := requirePlan(c.Catalog, arg)
	switch {
	case err != nil:
		return err
	case p.sweep != nil && f.known != "":
		return errors.New("lightcone: --known cannot be used with a sweep, want the plan of a hunt")
	case p.sweep != nil:
		return c.mergeSweep(p.sweep, p.dir, f)
	case p.hunt.Test != nil:
		return c.mergeTestHunt(p.hunt, p.dir, f)
	}
	return c.Interruptible(func() error { return c.mergeScenarioHunt(p.hunt, p.dir, f) })
}

func (c *command) mergeSweep(s *sweep.Sweep, dir string, f mergeFlags) error {
	d := destination{sweep: s, out: c.sweepFolder(s, f.out, false, f.fresh), json: f.json, verbose: f.verbose}
	d.discard = resultdir.DiscardIf(f.fresh, d.out)
	done, err := d.prepare()
	if done && !f.fresh || err != nil {
		return errors.Join(err, c.printFinished(d, done))
	}
	spareMemory(s)
	records, err := batch.Merge(dir, s.Task())
	if err != nil {
		return err
	}
	c.sweepHead(d)
	sum, err := c.saveSweep(&d, records)
	if err != nil {
		return err
	}
	return c.printSweep(d, sum)
}
