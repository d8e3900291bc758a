package stress

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/deployment"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/input/amount"
	servicestress "lightcone/internal/services/stress"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/text/prose"
)

// stressFlags holds the flags of stress.
type stressFlags struct {
	servicestress.Options
	set, vary, goals []string
	seeds, slow, out string
	loads            []string
	workers          int
	json, verbose    bool

	hasFaults   bool     // a flag such as --crash was given
	hasSeeds    bool     // the default number depends on the kind of scenario
	forServices []string // the flags that were given, and that a store does not take
}

// Command returns the command stress.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var f stressFlags
	cmd := &cobra.Command{
		Use:   "stress [SCENARIO]",
		Short: "Find what a deployment of a store survives, or what breaks first in a system of services",
		Long: `For a store such as raft, etcdraft, primary-backup or quorum: lose the leader, each server, each zone and each site, and cut
off each site. Each case says whether the service survives, its outage, and the latency of reads and writes from each site.
Other cases lose several servers at once. Repeat --sites, or add --vary, to compare deployments side by side. With --failures,
it also computes the downtime per year. Outages depend on the protocol's timeouts; "lightcone list raft" has its parameters.

Further cases try the faults behind real outages, such as a hung disk, a one-way link or two failures that overlap. A case is
printed if it does harm, has stale reads, is undecided or is not modeled. Flags such as --crash and the timed faults of the file
together make one more case, named given, which goals on outages and damage cover. Apart from a violation, the other cases count
only in a goal survives=CASE.

A site with 0 servers has only clients. Zones share the round trips of their site, so make each a site if they differ.

"lightcone list systems" names the models of real systems, which have their usual layout and their default timers. "lightcone
show NAME" prints the sources of one, and what it leaves out.

For a system of services: try each service dead, one of its instances dead, each service slow, and the load rising. Rank the
outcomes by the share of bad operations: those that fail, never finish, are degraded, or take longer than the latency objective.
Its own faults and its vary section are ignored, and a load that changes over time is held at its peak. If the scenario has settings that
lightcone import marked as assumed, the findings that depend on them are conditions, and the last lines ask the questions
whose answers change the findings most.

Each row of stress.csv has the lightcone run command that repeats it. The output is the
same for any number of cores. The exit code is 1 if a run violates a check of what the system promises. With --goal, it is also 1
if no deployment meets the goals, and 4 if one is undecided.`,
		Example: `  lightcone stress raft --sites east=2,central=2,west=1 --rtt 30ms --leader east
  lightcone stress raft --sites a=2,b=1 --sites a=2,b=2,c=witness --rtt 20ms
  lightcone stress raft --sites us-east-1=3,eu-west-1=learner,ap-south-1=0 --vary params.reads=read-index,stale
  lightcone stress raft --sites a=3,b=2 --rtt 20ms --clients a --vary leader=a,b
  lightcone stress raft --sites a=3 --sites a=1,b=1,c=1 --rtt 20ms --failures server=1h/90d,site=8h/5y --goal 'availability_by_time>99.99%'
  lightcone stress quorum --sites dc1=3,dc2=3 --rtt 40ms --set params.read=local-quorum --vary params.write=local-quorum,each-quorum
  lightcone stress primary-backup --sites a=2,b=2,c=witness --rtt 10ms --set params.replication=semi-sync --vary params.acks=1,2
  lightcone stress etcd --sites a=3,b=3,c=3 --rtt 2ms --crash a --crash n5 --goal survives=given
  lightcone stress three-tier
  lightcone stress shop.yaml --slo 300ms --slow 5 --set services.db.instances=2`,
		Args: cli.OneScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.parse(cmd); err != nil {
				return cli.Usage(cmd, err)
			}
			return c.stressScenario(cli.ScenarioArg(args), f)
		},
	}
	flags := cmd.Flags()
	flags.DurationVar(&f.SLO, "slo", 0, "services: latency objective (default: twice the p99 without faults, for each entry point)")
	flags.StringVar(&f.slow, "slow", strconv.Itoa(servicestress.DefaultSlow), "services: factor by which a slow service is slower")
	flags.DurationVar(&f.For, "for", 0, "services: length of each fault (default: about 10s, adjusted to the load and to the system's timers)")
	flags.StringSliceVar(&f.loads, "load", nil, "services: load steps, as multiples of the scenario's load: --load 1.5,2,4 (default: steps up to and past saturation)")
	flags.StringVar(&f.seeds, "seeds", "", fmt.Sprintf("seeds for every case: a count starting at 1, or a range such as 101..120 (default: for a store, the scenario's or else %d; for services, %d)",
		deployment.DefaultSeeds, servicestress.DefaultSeeds))
	flags.StringArrayVar(&f.set, "set", nil, "override a scenario value: --set params.reads=lease (repeatable)")
	flags.StringArrayVar(&f.vary, "vary", nil, "a store: compare the values of a key, as in --vary params.acks=1,2 (repeatable)")
	flags.StringArrayVar(&f.goals, "goal", nil, "a store: name the deployments that meet this `goal`, in quotes: 'availability_by_time>99.99%', 'downtime_per_year<5m', "+
		"'rto<2s', 'rpo<1s', 'east.put<40ms', 'get<5ms', 'lost_writes<=0', 'stale_reads<1%', survives=site or survives=given (repeatable)")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print every case and finding, and the method")
	flags.StringVarP(&f.out, "out", "o", "", "directory for the results (default out/SCENARIO-stress)")
	flags.IntVar(&f.workers, "workers", 0, "number of concurrent runs (default: the number of cores)")
	flags.BoolVar(&f.json, "json", false, "print summary.json, with the paths of the files")
	return cmd
}

// Limits on the flags of stress.
const (
	maxStressSeeds  = 10_000
	maxStressFactor = 10_000
	maxStressSteps  = 50
	longestStress   = 30 * 24 * time.Hour
)

// parse fills in the options, and reports all invalid flags.
func (f *stressFlags) parse(cmd *cobra.Command) error {
	var errs []error
	bad := func(flag string, got any, want string) {
		errs = append(errs, fmt.Errorf("lightcone: --%s is %v, want %s", flag, got, want))
	}
	factor := func(flag, text string) float64 {
		x, err := strconv.ParseFloat(strings.TrimSuffix(strings.TrimSpace(text), "x"), 64)
		if err != nil || !(x > 1 && x <= maxStressFactor) {
			bad(flag, strconv.Quote(text), fmt.Sprint("a factor above 1 and at most ", maxStressFactor))
		}
		return x
	}
	duration := func(flag string, d, least time.Duration) {
		if cmd.Flags().Changed(flag) && (d < least || d > longestStress) {
			bad(flag, d, fmt.Sprintf("a duration from %v to 30 days", least))
		}
	}
	duration("slo", f.SLO, time.Microsecond)
	duration("for", f.For, time.Millisecond)
	f.Slow = factor("slow", f.slow)
	for _, text := range f.loads {
		f.Loads = append(f.Loads, factor("load", text))
	}
	if len(f.loads) > maxStressSteps {
		bad("load", prose.Count(len(f.loads), "step"), fmt.Sprint("at most ", maxStressSteps))
	}
	for _, name := range []string{"slo", "slow", "for", "load"} {
		if cmd.Flags().Changed(name) {
			f.forServices = append(f.forServices, "--"+name)
		}
	}
	f.hasFaults = settings.HasFault(cmd)
	f.hasSeeds = cmd.Flags().Changed("seeds")
	if !f.hasSeeds {
		f.seeds = strconv.Itoa(servicestress.DefaultSeeds)
	}
	span := f.seeds
	if !strings.Contains(span, "..") { // a count
		span = "1.." + span
	}
	first, last, err := amount.Range(span)
	if err != nil || last <= first || last-first >= maxStressSeeds {
		bad("seeds", strconv.Quote(f.seeds), fmt.Sprintf("2 to %d seeds, as a count or a range such as 101..120; one seed gives no confidence interval", maxStressSeeds))
	}
	f.FirstSeed, f.Seeds = first, int(last-first+1)
	if f.workers < 0 {
		bad("workers", f.workers, "0 or more")
	}
	return errors.Join(errs...)
}

// open reads a scenario, for which the factors in vary may supply a key.
func (c *command) open(arg string, sets, vary []string) (*scenario.Scenario, error) {
	return sweep.Options{Set: sets, Vary: vary}.Read(func(sets ...string) (*scenario.Scenario, error) {
		s, _, err := c.Catalog.Open(arg, sets...)
		return s, err
	})
}

func (c *command) stressScenario(arg string, f stressFlags) error {
	s, err := c.open(arg, f.set, f.vary)
	if concernsFaults(err) {
		if longer, sets := c.openWithRoom(arg, f.set, f.vary); longer != nil {
			f.set = sets
			return c.stressStore(arg, longer, f)
		}
	}
	if err != nil {
		return err
	}
	if deployment.Takes(s) {
		return c.stressStore(arg, s, f)
	}
	if f.hasFaults {
		return errors.New("lightcone: got --crash, --partition, --isolate or --pause with a system of services, want them only with a store; run takes them with both")
	}
	if len(f.vary)+len(f.goals) > 0 {
		return errors.New("lightcone: got --vary or --goal with a system of services, want them only with a store; sweep takes both")
	}
	out, err := c.Destination(f.out, filepath.Join("out", s.Name+"-stress"), resultdir.Stress)
	if err != nil {
		return err
	}
	f.Watch = cli.MonitorMany(cli.Cores(f.workers))
	done := c.Busy(s.Name + "  measuring the baseline")
	t, err := servicestress.New(s, f.Options)
	done()
	if err != nil {
		return err
	}
	if len(s.Goals) > 0 {
		t.Notes = append(t.Notes, "The scenario's goals are ignored: for a system of services, lightcone sweep judges them.")
	}
	baseline := filepath.Join(out, servicestress.BaselineFile)
	if strings.HasPrefix(baseline, "-") {
		baseline = "./" + baseline
	}
	remark := lastRemark(out, f.verbose)
	return c.RunBatch(s.Name, out, f.workers, t.Task(), func(records batch.Records) (cli.Result, error) {
		r, err := t.Results(records, c.CommandOn("run", baseline))
		if err != nil {
			return cli.Result{}, err
		}
		answer := cli.Result{Data: r, Paths: &r.Files, AsJSON: f.json}
		if slices.ContainsFunc(r.Rows(), func(row *servicestress.Row) bool { return row.Violated != "" }) {
			answer.ExitCode = cli.ExitFailed
		}
		answer.Print = func([]result.File) {
			c.printStress(r, f.verbose)
			c.PrintOpen(filepath.Join(out, servicestress.ReportFile), remark)
		}
		return answer, nil
	})
}

// lastRemark returns the words that follow the path of the report. It must be called before the results are saved to out.
func lastRemark(out string, verbose bool) string {
	if _, err := os.Stat(filepath.Join(out, result.ManifestName)); err == nil {
		return "replaced earlier results"
	}
	if verbose {
		return deployment.TableFile + " has the command that repeats each case"
	}
	return cli.ShownNotes{}.Hint()
}

// maxStressRows limits the printed ranking.
const maxStressRows = 20

func (c *command) printStress(r *servicestress.Results, verbose bool) {
	cases := len(r.Rows())
	fmt.Fprintf(c.Out, "%s  %d cases x %d seeds = %d runs\n", r.Scenario, cases, r.Seeds, cases*r.Seeds)
	c.Say("%s", r.Method())
	answer, rest := r.Brief()
	c.PrintAnswer(answer)
	faults := cli.TableOf(r.FaultTable(maxStressRows))
	faults.Labels = 2
	fmt.Fprintln(c.Out)
	c.PrintTable(faults)
	if verbose {
		rest = slices.DeleteFunc(slices.Clone(r.Findings), func(finding string) bool { return finding == answer })
	}
	c.PrintFindings(slices.Concat(r.Legend(maxStressRows), rest, r.Headline))
	if loads := r.LoadTable(); verbose && len(loads.Rows) > 0 {
		fmt.Fprintf(c.Out, "\n%s:\n", loads.Caption)
		c.PrintGrid(loads)
	}
	c.PrintNotes(r.Notes)
	if worst := r.Worst(); worst != nil && (verbose || worst.Violated != "") {
		fmt.Fprintf(c.Out, "\nrepeat %s (stress.csv has the command for every row):\n  %s\n", worst.Name, worst.Command)
	}
}
