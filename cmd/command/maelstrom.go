package command

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/input/document"
	"lightcone/internal/realcode/maelstrom"
)

func (c *command) maelstrom() *cobra.Command {
	return cli.ParentCommand("maelstrom", "Test a program that was written for Maelstrom, in any language", "test", c.maelstromTest())
}

// maelstromFlags holds the flags of maelstrom test that are not part of its scenario.
type maelstromFlags struct {
	runFlags
	seed                        uint64
	nodes                       []string
	count                       int
	logStderr, logSend, logRecv bool
}

func (c *command) maelstromTest() *cobra.Command {
	t := maelstrom.DefaultTest()
	var m maelstromFlags
	cmd := &cobra.Command{
		Use:   "test -w WORKLOAD --bin PROGRAM [-- ARGUMENT...]",
		Short: "Run one of Maelstrom's workloads against a program, in virtual time",
		Long: `Run one of Maelstrom's workloads against a cluster of copies of a program, with Maelstrom's flags. Go, Python and JavaScript
programs run unchanged in virtual time: a seed determines the run, and a failure is minimized. Any other program runs in real time.

The results include scenario.yaml, which the commands hunt, sweep and trace accept.

Exit codes: 0 all checks pass; 1 a check is violated; 2 an error; 4 a check is undecided.`,
		Example: examples["maelstrom"],
		RunE: func(cmd *cobra.Command, args []string) error {
			t.Args = args
			if cmd.Flags().Changed("nodes") && !cmd.Flags().Changed("node-count") {
				t.NodeCount = len(m.nodes)
			}
			for _, arg := range args { // the command of challenge 6c is often copied with an en dash
				if name := strings.TrimLeft(arg, "-–—"); strings.ContainsAny(arg, "–—") && cmd.Flags().Lookup(name) != nil {
					fmt.Fprintf(c.Err, "lightcone: %q goes to the node as an argument; for the flag, write --%s with two hyphens\n", arg, name)
				}
			}
			s, err := c.maelstromScenario(t, m)
			if err != nil {
				return cli.Usage(cmd, err)
			}
			return c.Interruptible(func() error { return c.testNode(s, m) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&t.Bin, "bin", "", "the node: an executable, a Python or JavaScript file, or a Go file or folder")
	f.StringVarP(&t.Workload, "workload", "w", t.Workload, "workload: "+strings.Join(maelstrom.Workloads(), ", "))
	f.IntVar(&t.NodeCount, "node-count", t.NodeCount, "number of nodes")
	f.StringSliceVar(&m.nodes, "nodes", nil, "a list with one name for each node, instead of --node-count; the nodes are still named n0, n1 and so on")
	f.Float64Var(&t.TimeLimit, "time-limit", t.TimeLimit, "seconds for which clients start operations")
	f.Float64Var(&t.Rate, "rate", t.Rate, "operations per second, over all clients")
	f.StringVar(&t.Concurrency, "concurrency", t.Concurrency, "number of clients, or a multiple of the nodes such as 2n")
	f.Float64Var(&t.Latency, "latency", 0, "mean latency between nodes, in ms")
	f.StringVar(&t.LatencyDist, "latency-dist", t.LatencyDist, "distribution of the latency: constant, uniform or exponential")
	f.StringVar(&t.Topology, "topology", t.Topology, "broadcast: grid, line, total, tree, tree2, tree3 or tree4")
	f.StringSliceVar(&t.Nemesis, "nemesis", nil, "faults to inject: "+strings.Join(maelstrom.Nemeses, ", "))
	f.Float64Var(&t.NemesisInterval, "nemesis-interval", t.NemesisInterval, "mean seconds between the start and the end of a fault, and until the next")
	f.StringVar(&t.Availability, "availability", "", "share of the operations that must succeed, from 0 to 1, or total")
	f.StringSliceVar(&t.ConsistencyModels, "consistency-models", nil, "transactions: models to check (default strict-serializable)")
	f.IntVar(&t.KeyCount, "key-count", t.KeyCount, "transactions and kafka: number of keys in use at once")
	f.IntVar(&t.MaxTxnLength, "max-txn-length", t.MaxTxnLength, "most reads and writes in a transaction")
	f.IntVar(&t.MaxWritesPerKey, "max-writes-per-key", t.MaxWritesPerKey, "transactions and kafka: number of writes after which a key is replaced")
	f.StringVar(&t.Runtime, "runtime", t.Runtime, "how to run the node: auto, go, python, javascript, lockstep or real-time")
	f.DurationVar(&t.StepTimeout, "step-timeout", t.StepTimeout, "real time after which a node that has not become idle counts as stuck")
	f.Uint64Var(&m.seed, "seed", 1, "seed that determines every random choice in the run")
	f.IntVar(&m.count, "test-count", 1, "number of seeds to try, from --seed on; the test stops at the first that does not pass")
	f.BoolVar(&m.logStderr, "log-stderr", false, "print what the nodes wrote to standard error")
	f.BoolVar(&m.logSend, "log-net-send", false, "print each message when it is sent")
	f.BoolVar(&m.logRecv, "log-net-recv", false, "print each message when it is received")
	f.StringVarP(&m.out, "out", "o", "", "directory for the results (default out/WORKLOAD-SEED)")
	f.IntVar(&m.shrink, "shrink", runShrinkRuns, "maximum number of runs to spend on minimizing a failure; 0 turns minimizing off")
	f.BoolVarP(&m.verbose, "verbose", "v", false, "print every check, every metric with its id, and all files")
	f.BoolVar(&m.json, "json", false, "print the result as JSON")
	return cmd
}

// maelstromScenario returns the scenario of a test. Its error names the flags, since the user has not seen the scenario.
func (c *command) maelstromScenario(t maelstrom.Test, m maelstromFlags) (*scenario.Scenario, error) {
	text, err := t.Scenario()
	var problems []error
	if err != nil {
		for line := range strings.Lines(err.Error()) {
			problems = append(problems, errors.New("lightcone: "+strings.TrimSpace(line)))
		}
	}
	if m.count < 1 {
		problems = append(problems, fmt.Errorf("lightcone: --test-count is %d, want at least 1", m.count))
	}
	s, err := c.Catalog.Read("scenario.yaml", []byte(text))
	found, ok := errors.AsType[document.Problems](err)
	for _, p := range found {
		key, own := strings.CutPrefix(p.Path, "$.maelstrom.")
		key, _, _ = strings.Cut(key, "[")
		if p.Path == "$.nodes" {
			key, own = "node-count", true
		}
		if own && key != "bin" { // any other problem follows from one that is listed already
			problems = append(problems, fmt.Errorf("lightcone: --%s is %s, want %s", key, p.Got, p.Want))
		}
	}
	if len(problems) > 0 && (ok || err == nil) {
		return nil, errors.Join(problems...)
	}
	return s, errors.Join(append(problems, err)...)
}

// testNode runs the seeds of a test, and reports the first that does not pass, or else the last.
func (c *command) testNode(s *scenario.Scenario, m maelstromFlags) error {
	first, repeatable := m.seed, s.Unrepeatable() == ""
	for ; ; m.seed++ {
		if passed := m.seed - first; passed > 0 {
			m.earlier = fmt.Sprintf("; seeds %d..%d passed", first, m.seed-1)
		}
		c.IfInterrupted(c.Undecided(fmt.Sprintf("seed %d of %s was interrupted before it had a verdict%s", m.seed, s.Name, m.earlier)))
		p, err := s.Plan(m.seed)
		if err != nil {
			return err
		}
		last := m.seed == first+uint64(m.count-1)
		if !last && repeatable { // recording and drawing a run take longer than running it
			watch := c.MonitorOne()
			o, err := p.Execute(scenario.Execution{Quick: true, Watch: watch})
			watch.End()
			if err == nil && cli.ExitCode(o.Overall()) == cli.ExitPass {
				continue
			}
			if p, err = p.Again(); err != nil {
				return err
			}
		}
		if m.logSend || m.logRecv {
			p.Config.Observers = append(p.Config.Observers, maelstrom.MessageLog(c.Err, m.logSend, m.logRecv))
		}
		f := m.runFlags
		if f.out, err = c.Destination(f.out, filepath.Join("out", fmt.Sprint(s.Name, "-", m.seed)), resultdir.Run); err != nil {
			return err
		}
		o, err := c.runPlan(p, nil, filepath.Join(f.out, "scenario.yaml"), choice{seed: m.seed}, f)
		if err != nil {
			return err
		}
		for _, file := range o.Files {
			if node, ok := strings.CutSuffix(file.Name, ".log"); ok && m.logStderr {
				for line := range strings.Lines(string(file.Data)) {
					fmt.Fprintf(c.Err, "%s: %s\n", node, strings.TrimRight(line, "\n"))
				}
			}
		}
		if last || c.Code != cli.ExitPass {
			if passed := m.seed - first; m.count > 1 && !m.json {
				if c.Code == cli.ExitPass {
					passed++
				}
				fmt.Fprintf(c.Out, "%d of %d seeds passed\n", passed, m.seed-first+1)
			}
			return nil
		}
	}
}
