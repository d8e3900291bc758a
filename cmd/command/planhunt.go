package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/cmd/internal/scenarios/huntplan"
	"lightcone/internal/text/prose"
)

// huntPlanFlags holds the flags with which plan describes a hunt.
type huntPlanFlags struct {
	hunt   bool
	runs   uint64
	search huntplan.Search
	test   huntplan.Test
}

func (h *huntPlanFlags) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&h.hunt, "hunt", false, "plan a hunt instead of a sweep")
	f.Uint64Var(&h.runs, "runs", 0, "with --hunt: number of seeds to run, starting at 1")
	f.BoolVar(&h.search.Swarm, "swarm", false, "with --hunt: also sample each run's settings (default for a starter, or if the scenario has a swarm section)")
	f.BoolVar(&h.search.Unguided, "unguided", false, "with --swarm: do not use earlier runs for guidance, so that every seed is independent")
	f.BoolVar(&h.search.Strict, "strict", true, "with --hunt: check that processes follow the simulator's rules")
	f.StringVar(&h.test.Run, "run", "", "with --hunt: hunt the tests of a Go package that match this pattern, as in go test -run")
	f.StringVar(&h.test.Tags, "tags", "", "with --run: build tags, separated by commas")
	f.BoolVar(&h.test.Race, "race", false, "with --run: build with the race detector")
}

// check reports every flag that does not apply to the kind of plan.
func (h *huntPlanFlags) check(cmd *cobra.Command) error {
	var errs []error
	refuse := func(why string, names ...string) {
		for _, name := range names {
			if cmd.Flags().Changed(name) {
				errs = append(errs, fmt.Errorf("lightcone: --%s %s", name, why))
			}
		}
	}
	goTest := cmd.Flags().Changed("run")
	switch {
	case !h.hunt:
		refuse("needs --hunt", "runs", "swarm", "unguided", "strict", "run", "tags", "race")
	case goTest:
		refuse("is for scenarios, and cannot be used with --run", "set", "swarm", "unguided", "strict")
	default:
		refuse("is for Go tests, and needs --run", "tags", "race")
	}
	if h.hunt {
		refuse("is for sweeps, and cannot be used with --hunt", "vary", "metric", "goal", "full", "yes")
	}
	for _, arg := range h.test.Args {
		name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		ours := strings.HasPrefix(name, "sim.") || name == "test.run" || name == "test.count" || name == "test.cpu"
		if ours && strings.HasPrefix(arg, "-") {
			errs = append(errs, fmt.Errorf("lightcone: -%s cannot be passed to the test, since the plan defines the runs", name))
		}
	}
	return errors.Join(errs...)
}

// seeds returns the seeds that --runs or --seeds selects. text is the value of --seeds.
func (h *huntPlanFlags) seeds(cmd *cobra.Command, text string) (huntplan.Seeds, error) {
	seeds := huntplan.Seeds{First: 1, Last: h.runs}
	given := cmd.Flags().Changed
	if given("runs") == given("seeds") {
		return seeds, errors.New("lightcone: --hunt needs either --runs or --seeds")
	}
	if given("seeds") {
		var err error
		if seeds.First, seeds.Last, err = seedRange(text); err != nil {
			return seeds, err
		}
	}
	switch {
	case seeds.Last < seeds.First || seeds.Last-seeds.First >= huntplan.MaxSeeds:
		return seeds, fmt.Errorf("lightcone: the seeds are %v, want from 1 to %d seeds", seeds, uint64(huntplan.MaxSeeds))
	case seeds.First == 0 && given("run"):
		return seeds, fmt.Errorf("lightcone: the seeds are %v, want a first seed of at least 1 for a Go test", seeds)
	}
	return seeds, nil
}

// planHunt plans the hunt of a scenario or a Go test.
func (c *command) planHunt(cmd *cobra.Command, arg string, g gridFlags, h huntPlanFlags, dir string) error {
	seeds, err := h.seeds(cmd, g.options.Seeds)
	if err != nil {
		return cli.Usage(cmd, err)
	}
	if cmd.Flags().Changed("run") {
		return c.planTestHunt(arg, h.test, seeds, dir)
	}
	if hasGoTests(arg) && !cli.HasScenario(arg) {
		return cli.Usage(cmd, fmt.Errorf("lightcone: %s is a Go package, so --hunt needs --run with the name of a test", arg))
	}
	s, isSwarm, err := c.openHunt(cmd, arg, g.options.Set, nil)
	if err != nil {
		return err
	}
	settings.WarnOfSetup(c.Env, s)
	fmt.Fprint(c.Out, settings.DerivedLines(c.Env, s.Derived()))
	h.search.Swarm = isSwarm
	if h.search.Unguided && !h.search.Swarm {
		return cli.Usage(cmd, errors.New("lightcone: --unguided needs --swarm"))
	}
	p, err := huntplan.OfScenario(s, h.search, seeds)
	if err != nil {
		return err
	}
	cost, err := c.tryHunt(context.Background(), p, dir, dir)
	if err != nil {
		return err
	}
	return c.savePlan(dir, p.JSON(), describeHunt(p), cost)
}

func hasGoTests(dir string) bool {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), "_test.go") {
			return true
		}
	}
	return false
}

// planTestHunt builds the binaries in a temporary folder, so that a plan that is refused leaves dir as it was.
func (c *command) planTestHunt(pkg string, test huntplan.Test, seeds huntplan.Seeds, dir string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if _, err := os.Stat(dir); err != nil {
		defer os.Remove(dir) // this succeeds only if no plan was written
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("lightcone: cannot create %s: %w", dir, err)
	}
	built, err := os.MkdirTemp(dir, ".lightcone-")
	if err != nil {
		return fmt.Errorf("lightcone: cannot write to %s: %w", dir, err)
	}
	defer os.RemoveAll(built)

	done := c.Busy("building the test with the simulated runtime; the first build takes a minute or two")
	p, err := huntplan.OfTest(ctx, pkg, test, seeds, built)
	done()
	var cost time.Duration
	if err == nil {
		cost, err = c.tryHunt(ctx, p, built, dir)
	}
	if ctx.Err() != nil {
		return c.Undecided("interrupted; no plan was written")()
	}
	if err != nil {
		return err
	}
	if err := huntplan.MoveBinaries(built, dir); err != nil {
		return err
	}
	return c.savePlan(dir, p.JSON(), describeHunt(p), cost)
}

// huntTimedFor is how long the first seeds of a hunt must take, unless they fill a block, to estimate its time from them.
const huntTimedFor = 500 * time.Millisecond

// tryHunt checks that a plan may be saved in dir and that its first seeds can run, and estimates its time on one core.
// binaries is the folder that holds the binaries of a Go test.
func (c *command) tryHunt(ctx context.Context, p *huntplan.Plan, binaries, dir string) (time.Duration, error) {
	if err := c.checkPlanDir(dir, p.Key, p.About()); err != nil {
		return 0, err
	}
	record, err := c.recorder(p, binaries, 1)
	if err != nil {
		return 0, err
	}
	all := p.Seeds()
	most := min(p.Block, all.Count())
	for n := uint64(1); ; n = min(4*n, most) {
		began := time.Now()
		if _, err := record(ctx, huntplan.Seeds{First: all.First, Last: all.First + n - 1}); err != nil {
			return 0, err
		}
		if spent := time.Since(began); spent >= huntTimedFor || n == most {
			return cli.SaturatedDuration(spent.Seconds() * float64(all.Count()) / float64(n)), nil
		}
	}
}

// recorder returns the function that runs the blocks of a hunt planned in dir.
func (c *command) recorder(p *huntplan.Plan, dir string, workers int) (huntplan.Recorder, error) {
	if p.Test != nil {
		h, err := p.OpenTest(dir)
		if err != nil {
			return nil, err
		}
		// A shard that has finished runs no block, and must not report success for other code.
		if err := h.CheckPrograms(context.Background()); err != nil {
			return nil, err
		}
		return h.Record, nil
	}
	h, err := p.OpenScenario(c.Catalog, cli.MonitorMany(cli.Cores(workers)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, planFile), err)
	}
	return h.Record, nil
}

func describeHunt(p *huntplan.Plan) string {
	return fmt.Sprintf("%s  hunt of seeds %v in %s", p.Name(), p.Seeds(), prose.Count(p.Blocks(), "block"))
}
