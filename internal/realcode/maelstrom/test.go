package maelstrom

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/files/repopath"
	"lightcone/internal/input/document"
	"lightcone/internal/realcode/maelstrom/internal/cluster"
	"lightcone/internal/realcode/maelstrom/internal/lockstep"
	"lightcone/sim/check/jepsen"
)

// Test holds the options of maelstrom test. Each field is named after its flag.
type Test struct {
	Bin, Runtime, Workload, Concurrency, LatencyDist, Topology, Availability string
	Args, Nemesis, ConsistencyModels                                         []string
	NodeCount, KeyCount, MaxTxnLength, MaxWritesPerKey                       int
	TimeLimit, NemesisInterval, Rate, Latency                                float64 // Latency is in ms, the other times in s
	StepTimeout                                                              time.Duration
}

// DefaultTest returns the options of a test without flags. It lacks only Bin.
func DefaultTest() Test {
	s := defaults()
	return Test{
		Runtime: s.Runtime, Rate: s.Rate, Concurrency: s.Concurrency.String(), Topology: s.Topology,
		KeyCount: s.Keys, MaxTxnLength: s.Steps, MaxWritesPerKey: s.Writes, NodeCount: defaultNodes, StepTimeout: lockstep.StepTimeout,
		Workload: "lin-kv", TimeLimit: 60, LatencyDist: "constant", NemesisInterval: 10,
	}
}

// Nemeses lists the faults that a Test can inject.
var Nemeses = []string{"partition", "one-way", "crash", "pause", "loss", "duplication", "clock-skew"}

// betweenNodes lists the Nemeses that affect only the links between nodes.
var betweenNodes = []string{"partition", "one-way", "loss", "duplication"}

// Workloads returns the names of the workloads.
func Workloads() []string { return cluster.WorkloadNames() }

// otherNames maps Jepsen's names of faults, and other likely ones, to those in Nemeses.
var otherNames = map[string]string{"kill": "crash", "clock": "clock-skew", "duplicate": "duplication", "one-way-partition": "one-way"}

// Scenario returns the text of the test's scenario. The error lists the options that cannot be translated. Reading the
// scenario checks the others.
func (t Test) Scenario() (string, error) {
	var problems []error
	bad := func(flag string, got any, want string) {
		problems = append(problems, fmt.Errorf("--%s is %s, want %s", flag, jepsen.Text(got), want))
	}
	bin, err := lockstep.Find(t.Bin)
	if t.Bin == "" || err != nil {
		bad("bin", t.Bin, "the path of your node: an executable, a Python or JavaScript file, or a Go file or folder")
	}
	name := Name
	if slices.Contains(Workloads(), t.Workload) {
		name = t.Workload
	}
	const longest = 24 * 60 * 60
	for _, d := range []struct {
		flag  string
		value float64
	}{{"time-limit", t.TimeLimit}, {"nemesis-interval", t.NemesisInterval}} {
		if !(d.value >= 0.001 && d.value <= longest) {
			bad(d.flag, d.value, fmt.Sprint("seconds, from 0.001 to ", longest))
		}
	}
	if !(t.Latency >= 0 && t.Latency <= 60_000) {
		bad("latency", t.Latency, "milliseconds, from 0 to 60000")
	}
	mean := seconds(t.Latency / 1000)
	latency, ok := map[string]string{"constant": mean.String(), "uniform": uniform(2 * mean), "exponential": fmt.Sprintf("exponential(mean=%v)", mean)}[t.LatencyDist]
	if !ok {
		bad("latency-dist", t.LatencyDist, "constant, uniform or exponential")
	} else if mean == 0 {
		latency = "0s"
	}
	var chosen []string
	for _, nemesis := range t.Nemesis {
		nemesis = strings.TrimSpace(nemesis)
		if own, ok := otherNames[nemesis]; ok {
			nemesis = own
		}
		if chosen = append(chosen, nemesis); !slices.Contains(Nemeses, nemesis) && nemesis != "none" {
			bad("nemesis", nemesis, document.OneOf(nemesis, Nemeses))
		}
		if t.NodeCount == 1 && slices.Contains(betweenNodes, nemesis) {
			bad("nemesis", nemesis, "crash, pause or clock-skew, since one node has no links to other nodes")
		}
	}

	var b strings.Builder
	usual := DefaultTest()
	fmt.Fprintf(&b, "name: %s\nnodes: %d\nduration: %v\n%s:\n", name, t.NodeCount, seconds(t.TimeLimit), Name)
	set := func(key string, value any, given bool) {
		if given {
			fmt.Fprintf(&b, "  %s: %s\n", key, jepsen.Text(value))
		}
	}
	set("bin", repopath.Of(bin), true)
	set("args", t.Args, len(t.Args) > 0)
	set("runtime", t.Runtime, t.Runtime != usual.Runtime)
	set("workload", t.Workload, true)
	set("rate", t.Rate, true)
	set("concurrency", t.Concurrency, true)
	set("topology", t.Topology, t.Workload == "broadcast" || t.Topology != usual.Topology)
	set("availability", strings.Replace(t.Availability, "total", "100%", 1), t.Availability != "")
	set("consistency-models", t.ConsistencyModels, len(t.ConsistencyModels) > 0)
	set("key-count", t.KeyCount, t.KeyCount != usual.KeyCount)
	set("max-txn-length", t.MaxTxnLength, t.MaxTxnLength != usual.MaxTxnLength)
	set("max-writes-per-key", t.MaxWritesPerKey, t.MaxWritesPerKey != usual.MaxWritesPerKey)
	set("step-timeout", t.StepTimeout.String(), t.StepTimeout != usual.StepTimeout)
	b.WriteString("network:\n")
	set("latency", latency, true)
	set("duplicate", 0.1, slices.Contains(chosen, "duplication"))
	if slices.Contains(chosen, "clock-skew") {
		b.WriteString("clocks:\n")
		set("drift", "uniform(-10000ppm, 10000ppm)", true)
	}
	if faults := t.faults(chosen); len(faults) > 0 {
		fmt.Fprintf(&b, "faults:\n  - %s\n", strings.Join(faults, "\n  - "))
	}
	b.WriteString("trace: {level: messages}\n")
	return b.String(), errors.Join(problems...)
}

// faults returns the scenario's faults. As in Jepsen, a fault lasts for up to twice the interval, and so does the pause after
// it. That pause is at most half of the test, so that a short test has a fault too.
func (t Test) faults(chosen []string) (faults []string) {
	down := seconds(2 * t.NemesisInterval)
	up := min(down, seconds(t.TimeLimit/2))
	add := func(nemesis, fault string, up, down time.Duration) {
		if slices.Contains(chosen, nemesis) {
			faults = append(faults, fmt.Sprintf("{kind: %s, up: %q, down: %q}", fault, uniform(up), uniform(down)))
		}
	}
	var nodes []int
	for id := range min(t.NodeCount, maxNodes) {
		nodes = append(nodes, id)
	}
	if t.NodeCount > 1 {
		shapes := "[one, halves]"
		if t.NodeCount > 2 {
			shapes = "[one, halves, split, bridge]"
		}
		add("partition", "partition, shapes: "+shapes, up, down)
		add("one-way", "partition, name: one-way, shapes: [one-way]", up, down)
		add("loss", fmt.Sprintf("disturb, from: %[1]s, to: %[1]s, loss: 0.3", jepsen.Text(nodes)), up, down)
	}
	each := up * time.Duration(max(1, t.NodeCount)) // these hit each node independently
	for _, kind := range []string{"crash", "pause"} {
		if limit := seconds(t.TimeLimit); each > limit && len(nodes) > 1 { // all nodes could outlast the test, so one must not
			add(kind, kind+", nodes: [0]", limit, down/2)
			add(kind, kind+", nodes: "+jepsen.Text(nodes[1:]), each, down/2)
		} else {
			add(kind, kind, each, down/2)
		}
	}
	if slices.Contains(chosen, "clock-skew") {
		faults = append(faults, fmt.Sprintf(`{kind: wall-step, up: %q, by: "uniform(-5s, 5s)"}`, uniform(up)))
	}
	return faults
}

func seconds(s float64) time.Duration {
	return time.Duration(s * float64(time.Second)).Round(time.Microsecond)
}

func uniform(most time.Duration) string { return fmt.Sprintf("uniform(0s, %v)", most) }
