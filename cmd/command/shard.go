package command

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/scenarios/huntplan"
	"lightcone/experiments/scenario"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/text/prose"
)

// partFlags holds the flags with which run executes one shard of a planned sweep or hunt.
type partFlags struct {
	shard   string
	workers int
}

func (p *partFlags) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&p.shard, "shard", "", "run one shard of a planned sweep or hunt: INDEX/COUNT, such as 0/4; the index starts at 0")
	cmd.Flags().IntVar(&p.workers, "workers", 0, "with --shard: number of concurrent runs (default: the number of cores)")
}

// given reports whether the command line asks for a shard. It returns an error for flags that cannot be combined.
func (p *partFlags) given(cmd *cobra.Command, arg string, isProtocol bool) (bool, error) {
	if !cmd.Flags().Changed("shard") {
		if info, err := os.Stat(arg); err == nil && info.IsDir() && !cli.HasScenario(arg) && !isProtocol {
			if _, err := os.Stat(filepath.Join(arg, planFile)); err != nil {
				return false, fmt.Errorf("lightcone: %s is a directory, want a scenario file or the name of a study", arg)
			}
			return false, fmt.Errorf("lightcone: %s is a directory, want a scenario, or --shard INDEX/COUNT to run a shard of the sweep planned there", arg)
		}
		if cmd.Flags().Changed("workers") {
			return false, fmt.Errorf("lightcone: --workers needs --shard, since a single run uses one core")
		}
		return false, nil
	}
	if name := givenBesides(cmd, "shard", "workers", "verbose"); name != "" {
		return false, fmt.Errorf("lightcone: --%s cannot be used with --shard, since the plan defines the runs", name)
	}
	if p.workers < 0 {
		return false, fmt.Errorf("lightcone: --workers is %d, want 0 or more", p.workers)
	}
	return true, nil
}

// givenBesides returns the name of a flag that was given and is not allowed, or "".
func givenBesides(cmd *cobra.Command, allowed ...string) (name string) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if name == "" && !slices.Contains(allowed, f.Name) {
			name = f.Name
		}
	})
	return name
}

// parseShard parses INDEX/COUNT, such as 0/4. The index starts at 0.
func parseShard(text string) (batch.Shard, error) {
	index, count, ok := strings.Cut(text, "/")
	i, err1 := strconv.Atoi(index)
	n, err2 := strconv.Atoi(count)
	if !ok || err1 != nil || err2 != nil || n < 1 || n > batch.MaxShards || i < 0 || i >= n {
		return batch.Shard{}, fmt.Errorf("lightcone: --shard is %q, want INDEX/COUNT such as 0/4: an index from 0 to COUNT-1, and at most %d shards", text, batch.MaxShards)
	}
	return batch.Shard{Index: i, Count: n}, nil
}

// runPart executes the runs of one shard of a planned sweep or hunt.
func (c *command) runPart(arg string, f partFlags) error {
	part, err := parseShard(f.shard)
	if err != nil {
		return err
	}
	p, err := requirePlan(c.Catalog, arg)
	if err != nil {
		return err
	}
	if p.hunt != nil {
		return c.runHuntPart(p.hunt, p.dir, part, f.workers)
	}
	if err := p.sweep.Build(); err != nil { // even a finished shard must not pass for other code
		return err
	}
	s := p.sweep
	dir := p.dir
	spareMemory(s)
	s.Watch = cli.MonitorMany(cli.Cores(f.workers))
	var last batch.Progress
	name := fmt.Sprintf("%s, shard %d of %d", s.Scenario.Name, part.Index, part.Count)
	ok, err := c.Work(cli.BatchJob{Name: name, Dir: dir, HowToResume: "run the same command to resume", Sweep: s, Unit: "run"}, f.workers, s.Failed, func(ctx context.Context, o batch.Options) error {
		show := o.Progress
		o.Progress = func(p batch.Progress) { last = p; show(p) }
		return batch.RunShard(ctx, dir, s.Task(), part, o)
	})
	if !ok {
		return err
	}
	fmt.Fprintf(c.Out, "%s: %s, %d failed\n", name, prose.Count(last.Done, "run"), last.Failed)
	return nil
}

// runHuntPart executes the blocks of one shard of a planned hunt.
func (c *command) runHuntPart(p *huntplan.Plan, dir string, part batch.Shard, workers int) error {
	record, err := c.recorder(p, dir, workers)
	if err != nil {
		return err
	}
	job := cli.BatchJob{
		Name:        fmt.Sprintf("%s, shard %d of %d", p.Name(), part.Index, part.Count),
		Dir:         dir,
		HowToResume: "run the same command to resume",
		Unit:        "block",

		OlderPlan: p.Version != scenario.Version,
	}
	var last batch.Progress
	ok, err := c.Work(job, workers, nil, func(ctx context.Context, o batch.Options) error {
		show := o.Progress
		o.Progress = func(p batch.Progress) {
			last = p
			show(p)
		}
		o.Interrupted = nil // the blocks in flight are abandoned, so there is nothing to wait for
		err := batch.RunShard(ctx, dir, p.Task(ctx, record), part, o)
		if err != nil && ctx.Err() != nil { // the signal may have reached a test binary first
			return ctx.Err()
		}
		return err
	})
	if !ok {
		return err
	}
	fmt.Fprintf(c.Out, "%s: %s of up to %d seeds\n", job.Name, prose.Count(last.Done, "block"), p.Block)
	return nil
}
