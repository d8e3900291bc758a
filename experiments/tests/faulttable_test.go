package tests

import (
	"fmt"
	"hash/fnv"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/models/fault"
	"lightcone/sim"
)

// faultCases has a case for every kind of fault: its keys, and the other faults that it needs in order to show.
var faultCases = map[string]struct{ keys, with string }{
	"crash":        {keys: "node: 0, for: 200ms"},
	"recover":      {keys: "node: 0", with: "{kind: crash, node: 0, at: 300ms}"},
	"stop":         {keys: "node: 0"},
	"pause":        {keys: "node: 0, for: 200ms"},
	"resume":       {keys: "node: 0", with: "{kind: pause, node: 0, at: 300ms}"},
	"isolate":      {keys: "node: 0"},
	"mute":         {keys: "node: 0"},
	"deafen":       {keys: "node: 0"},
	"partition":    {keys: "nodes: [0]"},
	"heal":         {with: "{kind: drift, node: 0, ppm: 10000, at: 300ms}"},
	"omit-send":    {keys: "node: 0, p: 0.5"},
	"omit-receive": {keys: "node: 0, p: 0.5"},
	"slow":         {keys: "node: 0, factor: 10"},
	"drift":        {keys: "node: 0, ppm: 10000"},
	"clock-step":   {keys: "node: 0, by: 100ms"},
	"wall-step":    {keys: "node: 0, by: 100ms"},
	"disk-slow":    {keys: "node: 0, factor: 10"},
	"disk-full":    {keys: "node: 0"},
	"disk-lost":    {keys: "node: 0, for: 200ms", with: "{kind: crash, node: 0, at: 500ms, for: 200ms}"},
	"disk-old":     {keys: "node: 0, for: 200ms", with: "{kind: crash, node: 0, at: 500ms, for: 200ms}"},
	"backup":       {keys: "node: 0", with: "{kind: disk-old, node: 0, at: 800ms, for: 100ms}"},
	"lose-writes":  {keys: "node: 0, p: 1", with: "{kind: crash, node: 0, at: 800ms, for: 100ms}"},
	"tear-writes":  {keys: "node: 0, p: 1", with: "{kind: crash, node: 0, at: 800ms, for: 100ms}"},
	"rot":          {keys: "node: 0", with: "{kind: crash, node: 0, at: 500001us, for: 100ms}"},
	"disturb":      {keys: "delay: 5ms"},
	"lie":          {keys: "node: 0, how: silent"},
	"errors":       {keys: "node: 0"},
	"ask":          {keys: "node: leader, operation: transfer"},
	"kill":         {keys: "node: 0, for: 200ms"},
	"terminate":    {keys: "node: 0, for: 200ms"},
	"failpoint":    {keys: "node: 0, action: crash, for: 200ms"},
	"upgrade":      {keys: "node: 0, version: v2"},
}

// Each fault changes what the nodes observe, or its scenario is refused, or the run is undecided. Package clustertest
// has the same test for real Go.
func TestEveryFaultHasAnEffectOrIsRefused(t *testing.T) {
	const (
		common = "duration: 1500ms\nnetwork: {latency: 2ms}\n"
		raft   = common + "protocol: raft\nnodes: 3\nclients: {count: 2, timeout: 100ms, workload: {}}\n"
		users  = "clients: {to: api, timeout: 100ms, workload: {loop: open, rate: 100/s}}\n"
		disks  = "disk-slow disk-full lose-writes tear-writes rot"
	)
	for _, way := range []struct {
		name, text string
		rejected   string // the kinds that are refused or undecided
		stateless  bool   // losing a disk is the same as a crash
	}{
		{name: "handlers", text: raft + "disk: {latency: 1ms}\n", rejected: "errors"},
		{name: "handlers with instant disks", text: raft, rejected: "errors slow disk-slow"},
		{name: "handlers without a disk", text: common + "protocol: detector\nnodes: 3\n", rejected: "errors ask slow " + disks, stateless: true},
		{name: "services", text: common + users + "services: {api: {time: 5ms, calls: [db]}, db: {time: 1ms}}\n",
			rejected: "ask " + disks, stateless: true},
		{name: "one tier of services", text: common + users + "services: {api: {time: 5ms, instances: 2}}\n",
			rejected: "ask isolate mute deafen partition " + disks, stateless: true},
		{name: "maelstrom", text: common + "nodes: 2\nmaelstrom: {bin: testdata/probe.py, workload: echo, rate: 40, concurrency: 40}\n",
			rejected: "errors ask slow " + disks},
	} {
		t.Run(way.name, func(t *testing.T) {
			if way.name == "maelstrom" {
				long.Only(t, "it starts Python")
				if _, err := exec.LookPath("python3"); err != nil {
					t.Skip(err)
				}
			}
			baselines := map[string]uint64{}
			for _, form := range fault.Forms() {
				c, known := faultCases[form.Name]
				require.True(t, known, "add the new kind %s to faultCases", form.Name)
				if way.stateless && slices.Contains([]string{"disk-lost", "disk-old"}, form.Name) {
					c.with = ""
				}
				if way.stateless && form.Name == "backup" {
					continue // it is no fault, and there is nothing to back up
				}
				entry := fmt.Sprintf("{kind: %s, at: 500ms, %s}", form.Name, c.keys)
				seen, rejection := observedWith(t, way.text, entry, c.with)
				if slices.Contains(strings.Fields(way.rejected), form.Name) || form.NeedsProgram() { // only programs get signals
					require.Contains(t, rejection, "faults[0]", form.Name)
					continue
				}
				require.Empty(t, rejection, form.Name)
				if _, ok := baselines[c.with]; !ok {
					baselines[c.with], _ = observedWith(t, way.text, c.with)
				}
				require.NotEqual(t, baselines[c.with], seen, "%s changes nothing", form.Name)
			}
		})
	}
}

// observedWith runs a scenario with some faults, and returns a hash of all that its processes saw and did. The second
// result says why the scenario was refused or the faults left the run undecided.
func observedWith(t *testing.T, text string, faults ...string) (seen uint64, rejection string) {
	t.Helper()
	faults = slices.DeleteFunc(faults, func(f string) bool { return f == "" })
	s, err := experiments.Catalog().Read("test.yaml", []byte(text+"faults: ["+strings.Join(faults, ", ")+"]"))
	if err != nil {
		return 0, err.Error()
	}
	p, err := s.Plan(1)
	require.NoError(t, err)
	h := fnv.New64a()
	p.Config.Observers = append(p.Config.Observers, sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind.Handler() || e.Kind == sim.Send {
			fmt.Fprintln(h, e.Kind, e.Time, e.Node, e.Local, e.Wall)
		}
		if e.Kind == sim.Send && s.System() == nil {
			fmt.Fprintln(h, sim.Fingerprint(e.Value))
		} else if m, ok := e.Value.(fmt.Stringer); ok && e.Kind == sim.Send {
			fmt.Fprintln(h, m.String())
		}
	}))
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	for _, v := range o.Verdicts {
		if v.Name == "faults" {
			require.Equal(t, sim.Undecided, v.Verdict)
			rejection = v.Detail
		}
	}
	return h.Sum64(), rejection
}

func TestFaultsThatCannotShowAreUndecided(t *testing.T) {
	const raft = "protocol: raft\nnodes: 3\nduration: 1s\nnetwork: {latency: 2ms}\n"
	_, why := observedWith(t, raft, "{kind: lose-writes, node: 0, p: 1, at: 0s}")
	require.Contains(t, why, "only after a crash")
	_, why = observedWith(t, raft, "{kind: stop, nodes: [0, 1], at: 0s}", "{kind: pause, node: leader, at: 500ms}")
	require.Contains(t, why, "faults[1] (pause) had no effect: no node had the role leader from 500ms on")
}

func TestAnErrorAboutTheNumberOfNodesPointsAtNodes(t *testing.T) {
	_, err := experiments.Catalog().Read("test.yaml", []byte("protocol: raft\nnodes: 65\nduration: 1s\n"))
	require.ErrorContains(t, err, "test.yaml:2:8: $.nodes")
}
