package clockswan

import (
	"bytes"
	"encoding/csv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/protocols/clocks"
	"lightcone/sim"
)

var (
	study   = New(studies.Declare("clocks-wan", "", studies.Text("clocks-wan")))
	catalog = scenariotest.Catalog(study)
)

// watched runs clocks-wan with overrides and returns the observations of its watch.
func watched(t *testing.T, seed uint64, sets ...string) (*scenario.Plan, clocks.Inversions, []*clocks.Message) {
	t.Helper()
	s, _, err := catalog.Open("clocks-wan", sets...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	l, err := linksOf(p)
	require.NoError(t, err)
	p.Config.Observers = append(p.Config.Observers, l.watch)
	end, err := studies.Run(p.Config, nil)
	require.NoError(t, err)
	var all clocks.Inversions
	messages := l.watch.Messages(end)
	for _, m := range messages {
		all.Add(m)
	}
	return p, all, messages
}

func TestInvertedAsExpectedOverManySeeds(t *testing.T) {
	for seed := uint64(1); seed <= 20; seed++ {
		_, all, _ := watched(t, seed, "duration=2m", "clocks.sync.every=40s")
		require.NotZero(t, all.Messages)
		require.LessOrEqual(t, all.Deviation(), 4.0, "seed %d: %d inverted, expected %.1f", seed, all.Inverted, all.Mean)
	}
}

// A network that is faster than the latency matrix inverts more messages than expected, and the check must detect that.
func TestAgreementSeesAWrongNetwork(t *testing.T) {
	long.Only(t, "the whole study")
	s, study, err := catalog.Open("clocks-wan")
	require.NoError(t, err)
	p, err := s.Plan(2)
	require.NoError(t, err)
	m, err := network.AWS().Network(s.Regions, network.Jitter{Extra: dist.Constant{}})
	require.NoError(t, err)
	p.Config.Network = m
	o, err := p.Execute(scenario.Execution{Study: study})
	require.NoError(t, err)
	verdicts := map[string]sim.Verdict{}
	for _, v := range o.Verdicts {
		verdicts[v.Name] = v.Verdict
	}
	require.Equal(t, sim.Violation, verdicts["inverted as expected"])
	require.Equal(t, sim.Pass, verdicts["lamport never inverts"])
}

// Settings that the closed form does not cover are rejected by name.
func TestClocksWANSaysWhatItCannotExpect(t *testing.T) {
	for set, want := range map[string]string{
		"protocol=lamport":                          `protocol is "lamport", want clocks`,
		"network.matrix=null":                       "network.matrix is missing, want aws",
		"network.duplicate=0.1":                     "network.duplicate is set, want none",
		"network.fifo=true":                         "network.fifo is set, want none",
		"network.bandwidth=1Mbit/s":                 "network.bandwidth is set, want none",
		"network.jitter=pareto(min=1ms, alpha=1.1)": "network.jitter is pareto(min=1ms, alpha=1.1), want a distribution that almost never gives a delay of 2s",
		"faults=[{kind: heal, at: 1s}, {kind: crash, node: 1, at: 1s, for: 1s}]": "faults[1] is a crash, want none",
		"faults=[{kind: pause, node: 1, up: 1m, down: 1s}]":                      "faults[0] is a pause, want none",
	} {
		sets := []string{set, "duration=3s"}
		if set == "network.matrix=null" {
			sets = append(sets, "network.jitter=null")
		}
		s, study, err := catalog.Open("clocks-wan", sets...)
		require.NoError(t, err, set)
		p, err := s.Plan(1)
		require.NoError(t, err, set)
		_, err = p.Execute(scenario.Execution{Study: study, Sweep: s})
		require.ErrorContains(t, err, "experiments: study clocks-wan: "+want)
	}
}

// The expected value still holds under lost messages, partitions, clock steps and several nodes per region.
func TestClocksWANExpectsUnderFaults(t *testing.T) {
	for _, set := range []string{
		"network.loss=0.3", "network.corrupt={share: 0.2}", "nodes=8",
		"faults=[{kind: partition, nodes: [1], at: 10s, for: 10s}, {kind: wall-step, node: 2, at: 30s, by: -40ms}]",
	} {
		_, all, _ := watched(t, 5, "duration=2m", "clocks.sync.every=40s", set)
		require.NotZero(t, all.Inverted, set)
		require.LessOrEqual(t, all.Deviation(), 4.0, "%s: %d inverted, expected %.1f", set, all.Inverted, all.Mean)
	}
}

// The diagram of a truncated trace marks a message that the trace contains.
func TestInvertedPairIsOneOfTheTrace(t *testing.T) {
	long.Only(t, "the whole study twice")
	for _, events := range []string{"1", "20000"} {
		s, study, err := catalog.Open("clocks-wan", "trace.events="+events)
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Study: study, Record: true})
		require.NoError(t, err)
		for _, m := range o.Picture.Marks {
			for _, id := range m.Events {
				require.Less(t, id, uint64(20000))
			}
		}
		require.Equal(t, events == "20000", len(o.Picture.Marks) > 0)
		_, err = o.ResultFiles()
		require.NoError(t, err)
	}
}

func TestLinkTableSaysWhetherEachLinkAgrees(t *testing.T) {
	p, _, messages := watched(t, 1)
	links := make([]clocks.Inversions, 25)
	for _, m := range messages {
		links[int(m.From)*5+int(m.To)].Add(m)
	}
	judged := func() ([][]string, result.Verdict) {
		r := &studies.Report{Plan: p}
		checkLinks(r, links)
		rows, err := csv.NewReader(bytes.NewReader(r.Files[0].Data)).ReadAll()
		require.NoError(t, err)
		return rows, r.Verdicts[0]
	}
	rows, v := judged()
	require.Len(t, rows, 21)
	require.Equal(t, []string{"n4", "us-east-2", "n3", "us-east-1"}, rows[20][:4])
	require.Equal(t, "true", rows[20][10])
	require.Equal(t, sim.Pass, v.Verdict)

	links[23].Inverted += 40
	rows, v = judged()
	require.Equal(t, "false", rows[20][10])
	require.Equal(t, sim.Violation, v.Verdict)
	require.Contains(t, v.Detail, "19 of 20 links (links.csv); the largest deviation is on n4 us-east-2 to n3 us-east-1: ")
}

func TestExpectedInvertedHasItsLimits(t *testing.T) {
	l := links{nodes: 2, base: []time.Duration{0, 10 * time.Millisecond, 10 * time.Millisecond, 0}, spread: []float64{0}}
	require.InDelta(t, 0, l.inverted(time.Millisecond), 1e-9)
	require.InDelta(t, 0.5, l.inverted(time.Hour), 1e-4)
	// P(N(0, 2 sd^2) > 10 ms) for sd = 10 ms / sqrt 2 is P(N(0,1) > 1) = 0.158655 (any table of the normal
	// distribution).
	require.InDelta(t, 0.158655, l.inverted(7071068*time.Nanosecond), 1e-6)
}
