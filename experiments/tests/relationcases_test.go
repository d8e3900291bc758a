package tests

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// The runs of TestMetricRelations.
const (
	relationWarmUp   = time.Second
	relationDuration = 4 * time.Second
	busyTimeout      = 60 * time.Millisecond
)

var relationCatalog = sync.OnceValue(experiments.Catalog)

// measuredSystem is a scenario without faults or a duration.
type measuredSystem struct {
	name       string
	text       string
	targets    []string // the nodes that faults can name
	hasClients bool
}

// measuredSystems returns a scenario for each protocol in the catalog, and some for other modes and for services.
func measuredSystems(t *testing.T) []measuredSystem {
	var list []measuredSystem
	for _, p := range relationCatalog().Protocols() {
		if !slices.Contains([]string{"services", "programs", "maelstrom"}, p.Name) {
			list = append(list, smallSystemOf(t, p))
		}
	}
	const api = "services:\n  api: {workers: 100, time: 1ms, calls: [{to: db, timeout: 20ms}]}\n"
	return append(list,
		systemOf("election", "protocol: raft\nnodes: 2\nuntil: a leader is elected", 2, false),
		systemOf("one backup", "protocol: primary-backup\nnodes: 3\nparams: {replication: async}", 3, true),
		systemOf("lease", "protocol: primary-backup\nnodes: 4\nparams: {replication: semi-sync, lease: 150ms}", 4, true),
		systemOf("write all", "protocol: quorum\nnodes: 3\nparams: {read: 1, write: 3}", 3, true),
		systemOf("nfd-e", "protocol: detector\nnodes: 2\nparams: {algorithm: nfd-e}", 2, false),
		systemOf("services", api+"  db: {workers: 100, time: 1ms, store: true}", 2, true),
	)
}

// smallSystemOf returns a scenario with a number of nodes that the protocol accepts.
func smallSystemOf(t *testing.T, p declare.Protocol) measuredSystem {
	sizes := []int{3, 5, 2}
	i := slices.IndexFunc(sizes, func(nodes int) bool {
		_, err := p.Build(p.Params(), nodes)
		return err == nil
	})
	require.NotEqual(t, -1, i, p.Name)
	text := fmt.Sprintf("protocol: %s\nnodes: %d", p.Name, sizes[i])
	if p.Name == "overload" {
		text += "\nparams: {service: 100us, good: 60ms}" // fast enough for the busy client
	}
	return systemOf(p.Name, text, sizes[i], p.Serves)
}

func systemOf(name, text string, nodes int, serves bool) measuredSystem {
	s := measuredSystem{name: name, hasClients: serves}
	for id := range nodes {
		s.targets = append(s.targets, strconv.Itoa(id))
	}
	s.text = fmt.Sprintf("%s\nwarm-up: %v\nchecks: []\n", text, relationWarmUp)
	if !serves {
		s.text += "availability: {works: 'series(n0, n1)'}\n"
		return s
	}
	s.text += fmt.Sprintf(`availability: {}
network: {latency: 10us}
clients: {count: 1, timeout: %v, workload: {loop: open, rate: 200/s, arrivals: constant, mix: {put: 1}}}
`, busyTimeout)
	return s
}

// faultKind is a fault without its time. NODE stands for its target, and OTHERS for all other nodes and the client.
type faultKind struct {
	keys    string
	total   bool   // its effect does not depend on chance or timeouts, so the state of the world settles it
	instant bool   // it has no duration
	sameAs  string // another fault that drops the same messages
}

var relationFaults = []faultKind{
	{keys: "kind: crash, node: NODE", total: true},
	{keys: "kind: crash, nodes: [0, 1]", total: true},
	{keys: "kind: stop, node: NODE", total: true, instant: true},
	{keys: "kind: pause, node: NODE", total: true},
	{keys: "kind: isolate, node: NODE", total: true},
	{keys: "kind: mute, node: NODE", total: true},
	{keys: "kind: deafen, node: NODE", total: true},
	{keys: "kind: partition, nodes: [0, 1]", total: true},
	{keys: "kind: partition, from: [NODE], to: [CLIENT]", total: true},
	{keys: "kind: omit-send, p: 1, node: NODE", total: true, sameAs: "kind: partition, from: [NODE], to: [OTHERS], one-way: true"},
	{keys: "kind: omit-receive, p: 1, node: NODE", total: true, sameAs: "kind: partition, from: [OTHERS], to: [NODE], one-way: true"},
	{keys: "kind: disturb, loss: 1, from: [NODE]", total: true, sameAs: "kind: partition, from: [NODE], to: [OTHERS]"},
	{keys: "kind: disturb, loss: 1", total: true},
	{keys: "kind: lie, how: silent, node: NODE", total: true, sameAs: "kind: partition, from: [NODE], to: [OTHERS], one-way: true"},
	{keys: "kind: disk-full, node: NODE", total: true},
	{keys: "kind: errors, node: NODE", total: true},
	{keys: "kind: drift, ppm: 20000, node: NODE", total: true},
	{keys: "kind: clock-step, by: 200ms, node: NODE", total: true, instant: true},
	{keys: "kind: wall-step, by: -2s, node: NODE", total: true, instant: true},
	{keys: "kind: lose-writes, p: 1, node: NODE", total: true},
	{keys: "kind: tear-writes, p: 1, node: NODE", total: true},
	{keys: "kind: errors, p: 0.5, node: NODE"},
	{keys: "kind: omit-send, p: 0.9, node: NODE"},
	{keys: "kind: omit-receive, p: 0.9, node: NODE"},
	{keys: "kind: disturb, loss: 0.7"},
	{keys: "kind: disturb, delay: 300ms, from: [NODE]"},
	{keys: "kind: slow, factor: 100, work: 1ms, node: NODE"},
	{keys: "kind: disk-slow, factor: 10000, node: NODE"},
	{keys: "kind: disk-lost, node: NODE"},
	{keys: "kind: disk-old, node: NODE"},
	{keys: "kind: rot, node: NODE", instant: true},
	{keys: "kind: lie, how: delay, node: NODE"},
	{keys: "kind: ask, operation: transfer, node: NODE", instant: true},
}

// placement is when a fault lasts. The odd times avoid the protocols' timers.
type placement struct{ from, until time.Duration }

var placements = []placement{
	{412_700 * time.Microsecond, 703_700 * time.Microsecond},     // before the end of the warm-up
	{612_700 * time.Microsecond, 1_903_700 * time.Microsecond},   // across it
	{1_512_700 * time.Microsecond, 2_703_700 * time.Microsecond}, // after it
	{2_512_700 * time.Microsecond, time.Minute},                  // across the end of the run
	{1_500 * time.Microsecond, time.Minute},                      // across both, for protocols that finish early
}

// faultCase is one run of a system with one fault.
type faultCase struct {
	system   measuredSystem
	fault    faultKind
	place    placement
	node     string
	seed     uint64
	duration time.Duration
}

// cases returns every fault at every placement, the given number of times with random targets and seeds. They are in
// random order, so any prefix is a sample.
func (s measuredSystem) cases(times int) []faultCase {
	r := rand.New(rand.NewPCG(sim.Fingerprint(s.name), uint64(tier.Offset())))
	var list []faultCase
	for range times {
		for _, f := range relationFaults {
			// With one seed the leader stays the same, so a rotating target is sure to hit it.
			seed := r.Uint64N(1000)
			first := r.IntN(len(s.targets))
			for i, place := range placements {
				node := s.targets[(first+i)%len(s.targets)]
				list = append(list, faultCase{system: s, fault: f, place: place, node: node, seed: seed, duration: relationDuration})
			}
		}
	}
	r.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

func (c faultCase) faultText() string {
	client := strconv.Itoa(len(c.system.targets))
	others := slices.DeleteFunc(slices.Clone(c.system.targets), func(node string) bool { return node == c.node })
	if c.system.hasClients {
		others = append(others, client)
	}
	keys := strings.NewReplacer("NODE", c.node, "OTHERS", strings.Join(others, ", "), "CLIENT", client).Replace(c.fault.keys)
	if c.fault.instant {
		return fmt.Sprintf("{%s, at: %v}", keys, c.place.from)
	}
	return fmt.Sprintf("{%s, at: %v, for: %v}", keys, c.place.from, c.place.until-c.place.from)
}

func (c faultCase) String() string {
	return fmt.Sprintf("%s, seed %d, %s", c.system.name, c.seed, c.faultText())
}

// run returns the outcome of the case with further settings, or nil if its faults do not apply to the system.
func (c faultCase) run(t *testing.T, more ...string) *scenario.Outcome {
	t.Helper()
	sets := []string{fmt.Sprint("duration=", c.duration), "faults=[" + c.faultText() + "]"}
	if strings.Contains(c.fault.keys, "disk-slow") {
		sets = append(sets, "disk.latency=10us")
	}
	s, err := relationCatalog().Read("case.yaml", []byte(c.system.text), append(sets, more...)...)
	if err != nil {
		require.ErrorContains(t, err, "faults", c)
		return nil
	}
	p, err := s.Plan(c.seed)
	require.NoError(t, err, c)
	o, err := p.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err, c)
	return o
}

// A misspelled fault would be skipped everywhere, as if it did not apply.
func TestEveryFaultOfTheRelationsApplies(t *testing.T) {
	systems := measuredSystems(t)
	for _, f := range relationFaults {
		applies := slices.ContainsFunc(systems, func(s measuredSystem) bool {
			return faultCase{system: s, fault: f, place: placements[0], node: "0", duration: 2 * relationWarmUp}.run(t) != nil
		})
		require.True(t, applies, f.keys)
	}
}
