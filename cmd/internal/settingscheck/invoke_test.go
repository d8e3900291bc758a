package settingscheck

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/command"
	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/chart"
	"lightcone/sim"
)

func TestMain(m *testing.M) {
	// A sweep's plots cost far more than its runs.
	blank := func(*chart.Figure) ([]byte, error) { return []byte("<svg></svg>"), nil }
	chart.Draw(chart.Pen{SVG: blank, PNG: blank, PDF: blank, Alt: func(*chart.Figure) string { return "" }})
	os.Exit(m.Run())
}

const exitRefused = 2

// An outcome is what one command did, or several in a row.
type outcome struct {
	args           []string // of the last command
	code           int      // of the last command
	stdout, stderr string   // of the last command
	warnings       []string
	plans          []*scenario.Plan // the runs that the last command executed
}

func (o outcome) refused() bool { return o.code == exitRefused }

type noObserver struct{}

func (noObserver) Observe(*sim.Event) {}

// invoke executes a command line in the current directory.
func invoke(args ...string) outcome {
	o := outcome{args: args}
	var mu sync.Mutex
	isOver := false
	catalog := experiments.Catalog().For(scenario.Lightcone) // a copy, since Intercept changes it
	catalog.Intercept(func(p *scenario.Plan, execute func(sim.Observer)) {
		mu.Lock()
		if !isOver { // digests executes the plans again
			o.plans = append(o.plans, p)
		}
		mu.Unlock()
		execute(noObserver{})
	})
	var stdout, stderr bytes.Buffer
	o.code = command.Run(catalog, args, &stdout, &stderr)
	isOver = true
	o.stdout = stdout.String()
	o.stderr = stderr.String()
	o.warnings = slices.Concat(warningsIn(o.stdout), warningsIn(o.stderr))
	return o
}

// then executes a further command line, unless the last one was refused. The warnings add up.
func (o outcome) then(args ...string) outcome {
	if o.refused() {
		return o
	}
	next := invoke(args...)
	next.warnings = slices.Concat(o.warnings, next.warnings)
	return next
}

// labeled matches a warning or a note, with its indented further lines.
var labeled = regexp.MustCompile(`(?m)^(?:warning|note): .*(?:\n +\S.*)*`)

// warningsIn returns the warnings and notes of an output, which is text or JSON.
func warningsIn(output string) []string {
	var summary struct{ Notes []string }
	if json.Unmarshal([]byte(output), &summary) == nil {
		return summary.Notes
	}
	return labeled.FindAllString(output, -1)
}

// quietFlags returns the flags that make a command line cheap, and make it write to the folder out.
func (c combination) quietFlags(args []string, out string) []string {
	metric := "--metric=" + c.metric() // summing up all metrics takes longer than the runs
	switch args[0] {
	case "run":
		return []string{"--data-only", "-o", out}
	case "sweep", "compare":
		return []string{metric, "--yes", "--workers", "1", "--verbose", "-o", out}
	case "hunt":
		return []string{"--shrink", "0", "--reruns", "0", "--why=false", "--workers", "1", "--verbose", "-o", out}
	case "trace":
		return []string{"--events", "1"}
	case "plan":
		if slices.Contains(args, "--hunt") {
			return []string{"-o", out}
		}
		return []string{metric, "-o", out}
	}
	return nil
}

// metric returns a metric that every run of the combination measures.
func (c combination) metric() string {
	switch c.protocol {
	case "idle":
		return "nodes_up"
	case "pingpong":
		return "rounds"
	}
	return "operations"
}

// quietly returns a command line with its quietFlags.
func (c combination) quietly(out string, args ...string) []string {
	return slices.Concat(args, c.quietFlags(args, out))
}

// execute executes a combination, with the results in the folder out. If the command only prepares runs, as show and plan
// do, execute also makes those runs.
func execute(t *testing.T, c combination, out string) outcome {
	o := invoke(c.quietly(out, c.args()...)...)
	switch c.command {
	case "plan", planHunt:
		shard := o.then("run", out, "--shard", "0/1")
		if c.command == planHunt { // merging would minimize a failure
			return shard
		}
		merged := shard.then("merge", out, "--verbose", "-o", out+"-merged")
		merged.plans = shard.plans
		return merged
	case "show":
		shown := out + ".yaml"
		require.NoError(t, os.WriteFile(shown, []byte(o.stdout), 0o644))
		return o.then(c.onFile(shown, out)...)
	}
	return o
}

// onFile returns the command line that makes the combination's runs from a file that has all of its settings.
func (c combination) onFile(file, out string) []string {
	subcommand := "run"
	if c.sweeps() {
		subcommand = "sweep"
	}
	return c.quietly(out, append([]string{subcommand, file}, c.as(subcommand).seedArgs()...)...)
}

// runsIn returns the runs that the combination describes. Of a hunt, that is the first run of each seed, since its further
// runs only examine a failure.
func (c combination) runsIn(o outcome) (plans []*scenario.Plan) {
	if !c.hunts() {
		return o.plans
	}
	for seed := c.seed; seed < c.seed+c.seeds; seed++ {
		if i := slices.IndexFunc(o.plans, func(p *scenario.Plan) bool { return p.Seed == uint64(seed) }); i >= 0 {
			plans = append(plans, o.plans[i])
		}
	}
	return plans
}

// digests returns the seeds and digests of runs, sorted and without repeats. Not every command prints them, so the runs are
// executed again.
func digests(t *testing.T, plans []*scenario.Plan) []string {
	var list []string
	for _, p := range plans {
		again, err := p.Again()
		require.NoError(t, err)
		o, err := again.Execute(scenario.Execution{Quick: true})
		require.NoError(t, err)
		list = append(list, fmt.Sprintf("seed %d: %s", p.Seed, scenario.Hex(o.Result.Digest)))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// word matches a word of a command line, which may be in double or single quotes.
var word = regexp.MustCompile(`"([^"]*)"|'([^']*)'|(\S+)`)

// argsOf splits a printed command line, and leaves out the program.
func argsOf(line string) (args []string) {
	for _, m := range word.FindAllStringSubmatch(strings.TrimPrefix(line, scenario.Lightcone+" "), -1) {
		args = append(args, m[1]+m[2]+m[3])
	}
	return args
}
