package command

import (
	"errors"

	"github.com/spf13/cobra"

	"lightcone/experiments/batch"
)

func (c *command) merge() *cobra.Command {
	var out string
	var asJSON, fresh bool
	cmd := &cobra.Command{
		Use:   "merge DIR",
		Short: "Merge the shards of a sweep",
		Long: `Read the shards that lightcone run DIR --shard produced for a planned sweep, and write the results to a directory. The files
are byte-for-byte identical to those that lightcone sweep would have written.

The error lists every shard that is missing, is damaged, or belongs to a different sweep or shard count.`,
		Args: exactly(1, "1: a directory written by lightcone plan"),
		RunE: func(_ *cobra.Command, args []string) error { return c.mergeParts(args[0], out, fresh, asJSON) },
	}
	cmd.Flags().StringVarP(&out, "out", "o", "", "directory for the results (default out/SCENARIO)")
	cmd.Flags().BoolVar(&fresh, "fresh", false, "replace different results in the output directory")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print summary.json, with the paths of the files")
	return cmd
}

func (c *command) mergeParts(arg, out string, fresh, asJSON bool) error {
	s, dir, err := plannedSweep(c.catalog, arg)
	if err != nil {
		return err
	}
	d := destination{sweep: s, out: orDefault(out, s), json: asJSON}
	done, err := d.prepare(fresh)
	if done || err != nil {
		return errors.Join(err, c.printFinished(d, done))
	}
	spareMemory(s)
	records, err := batch.Merge(dir, s.Task())
	if err != nil {
		return err
	}
	c.sweepHead(d)
	sum, err := c.saveSweep(d, records)
	if err != nil {
		return err
	}
	return c.printSweep(d, sum)
}
