package tests

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/sweep/runs"
	"lightcone/protocols/quorum"
	"lightcone/sim"
	"lightcone/sim/check"
)

// everyState returns faults under which three nodes spend one second in each of their eight states of up and down.
// That is the distribution of independent nodes that are up half of the time, without sampling error.
func everyState() string {
	var faults []string
	for second := range 8 {
		for node := range 3 {
			if second>>node&1 == 1 {
				faults = append(faults, fmt.Sprintf("{kind: crash, node: %d, at: %ds, for: 1s}", node, 2*second+1))
			}
		}
	}
	return "faults=[" + strings.Join(faults, ", ") + "]"
}

func TestQuorumAvailabilityFollowsTheWorkload(t *testing.T) {
	const (
		store = "{protocol: quorum, params: {replicas: 3, votes: [2, 1, 1], read: 2, write: 3}, nodes: 3, duration: 17s, availability: {}}"
		p     = 0.5
		write = p * (1 - (1-p)*(1-p)) // the heavy node, and one other
		read  = 1 - (1-p)*(1-p*p)     // the heavy node, or both others
		all   = p * p * p
		limit = all + 3*p*p*(1-p)
		any   = 1 - (1-p)*(1-p)*(1-p)
	)
	clients := func(workload string) string {
		return "clients={count: 1, timeout: 100ms, workload: {think: 1s, " + workload + "}}"
	}
	abd := []string{"protocol=abd", "params={quorums: read-one-write-all}"}
	for name, c := range map[string]struct {
		sets                []string
		byTime, byOperation float64
	}{
		"no clients":              {nil, write, (read + write) / 2},
		"no clients, equal votes": {[]string{"params={read: 2, write: 2}"}, limit, limit},
		"one key":                 {[]string{clients("keys: {count: 1}, mix: {get: 3, put: 1}")}, write, (3*read + write) / 4},
		"one key, gets":           {[]string{clients("keys: {count: 1}, mix: {get: 1}")}, read, read},
		"one hot key":             {[]string{clients("keys: {count: 50, distribution: hot, share: 1}, mix: {put: 1}")}, write, write},
		"many keys, puts":         {[]string{clients("keys: {count: 1000000}, mix: {put: 1}")}, write, write},
		"many keys, gets":         {[]string{clients("keys: {count: 100}, mix: {get: 1}")}, read, read},
		"puts need no reads":      {[]string{"params={read: 3, write: 1}", clients("mix: {put: 1}")}, any, any},
		"deletes read first":      {[]string{"params={read: 3, write: 1}", clients("mix: {delete: 1}")}, all, all},
		"a single request":        {[]string{clients("loop: none"), "clients.workload.think=null", "clients.requests=[{at: 1s, to: 0, operation: get, key: x}]"}, read, read},
		"abd, gets":               {append(abd[:2:2], clients("mix: {get: 1}")), any, any},
		"abd, puts":               {append(abd[:2:2], clients("mix: {put: 1}")), all, all},
	} {
		t.Run(name, func(t *testing.T) {
			o := notedRun(t, store, append(c.sets, everyState())...)
			overRun := func(availability float64) float64 { return 1 - 8*(1-availability)/17 }
			require.InDelta(t, overRun(c.byTime), metricOf(o, result.ByTimeName).Value, 1e-9)
			require.InDelta(t, overRun(c.byOperation), metricOf(o, result.ByOperationName).Value, 1e-9)
			require.InDelta(t, 3*(1-p)*8/17, metricOf(o, result.NodesDownName).Value, 1e-9)
		})
	}
}

func TestServersWithoutTheKeyCauseNoOutage(t *testing.T) {
	holder := quorum.Config{Servers: 4, Quorums: quorum.Threshold{N: 1, R: 1, W: 1}}.Replicas("k0")[0]
	for node := range sim.NodeID(4) {
		o := notedRun(t, `
protocol: quorum
params: {replicas: 1, read: 1, write: 1}
nodes: 4
duration: 4s
clients: {count: 1, timeout: 100ms, workload: {think: 100ms, keys: {count: 1}}}
availability: {}`, fmt.Sprintf("faults=[{kind: crash, node: %d, at: 1s, for: 1s}]", node))
		require.Equal(t, node == holder, metricOf(o, result.ByTimeName).Value < 1, node)
	}
}

func TestSlowStartIsAnOutage(t *testing.T) {
	const raft = "{protocol: raft, nodes: 3, duration: 20s, availability: {}}"
	// A round trip outlasts every election timeout until GST. After it, one or two timeouts elect a leader.
	const election = 0.6
	for _, gst := range []float64{1, 19} {
		o := notedRun(t, raft, fmt.Sprintf("network={latency: 400ms, timing: {model: partially-synchronous, delta: 10ms, gst: %vs}}", gst))
		down := 20 * (1 - metricOf(o, result.ByTimeName).Value)
		require.InDelta(t, gst+election/2, down, election/2)
	}

	o := notedRun(t, raft, "params={election-min: 5s, election-max: 6s}")
	require.Equal(t, 1.0, metricOf(o, result.ByTimeName).Value, "the first election is no outage, however long its timeout")
	require.Contains(t, allNotes(o), "leaves out the time until the service first came up")

	o = notedRun(t, raft, "network.latency=400ms")
	require.Zero(t, metricOf(o, result.ByTimeName).Value, "no election ever ends")

	require.Equal(t, 1.0, metricOf(notedRun(t, raft), result.ByTimeName).Value, "a normal start is no outage")
}

func TestOverallQueryAccuracy(t *testing.T) {
	o := notedRun(t, `
protocol: detector
params: {pairs: star, interval: 100ms, timeout: 300ms, phase: aligned}
nodes: 2
duration: 20s
network: {latency: 1ms}
faults: [{kind: isolate, node: 1, at: 2s, for: 10s}, {kind: stop, node: 1, at: 5s}]`)
	const (
		lastHeartbeat = 1.9 + 0.001
		wrong         = 5 - (lastHeartbeat + 0.3)
		initial       = 0.1 + 0.3
	)
	require.InDelta(t, 1-wrong/20, metricOf(o, "overall query accuracy").Value, 1e-9)
	require.InDelta(t, 1-wrong/(5-initial), metricOf(o, "query accuracy").Value, 1e-9)
	require.True(t, runs.RefersTo("mistake recurrence time", "mistake recurrence"), "the former label is still accepted")
}

func TestDowntimeLeavesOutThinkTime(t *testing.T) {
	const failover = `
protocol: primary-backup
nodes: 3
duration: 16s
clients: {count: 1, timeout: 200ms, tokens: true, retry: {policy: fixed, base: 20ms}, workload: {think: 5s, mix: {put: 1}}}
faults: [{kind: crash, node: primary, at: 6s, for: 1s}]`
	for name, sets := range map[string][]string{
		"idle":                      nil,
		"idle until the end":        {"duration=9s"},
		"finished":                  {"clients.workload.operations=1"},
		"two failures in one pause": {"faults=[{kind: crash, node: primary, at: 6s, for: 1s}, {kind: crash, node: primary, at: 8s, for: 1s}]"},
	} {
		t.Run(name, func(t *testing.T) {
			o := notedRun(t, failover, sets...)
			takeover := metricOf(o, "takeover")
			downtime := metricOf(o, "downtime")
			require.Positive(t, takeover.Value)
			require.Equal(t, takeover.Value, downtime.Value)
			require.False(t, downtime.Above)
		})
	}

	// A client that waits through the outage needs its timeout and its backoff to try again.
	o := notedRun(t, failover, "clients.workload.think=1ms", "clients.timeout=2s", "clients.sticky=true", "duration=9s")
	require.InDelta(t, 2.02, metricOf(o, "downtime").Value, 0.1)
}

func TestOutageWithoutElectionIsNoFailover(t *testing.T) {
	const cluster = "{protocol: raft, nodes: 3, duration: 10s, availability: {}}"
	for name, c := range map[string]struct {
		sets     []string
		impaired float64 // in seconds
	}{
		"deaf":        {[]string{"faults=[{kind: deafen, node: leader, at: 2s, for: 5s}]"}, 5},
		"full disk":   {[]string{"protocol=etcdraft", "faults=[{kind: disk-full, node: leader, at: 2s, for: 5s}]"}, 5},
		"short pause": {[]string{"faults=[{kind: pause, node: leader, at: 2s, for: 30ms}]"}, 0.03},
		"long pause":  {[]string{"faults=[{kind: pause, node: leader, at: 2s, for: 5s}]"}, 0},
		"crash":       {[]string{"faults=[{kind: crash, node: leader, at: 2s, for: 5s}]"}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			o := notedRun(t, cluster, c.sets...)
			length := o.Served.Length().Seconds()
			require.InDelta(t, c.impaired, length*metricOf(o, "downtime by impaired leader").Value, 1e-9)
			reelected := metricOf(o, "elections won").Value > 1
			require.Equal(t, reelected, metricOf(o, "downtime by failover").Value > 0)
		})
	}
}

func TestAllMessagesAreCounted(t *testing.T) {
	p := notedPlan(t, "{protocol: chain-replication, nodes: 4, duration: 2s, faults: [{kind: stop, node: 2, at: 1s}]}")
	sent := 0.0
	p.Config.Observers = append(p.Config.Observers, sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.Send && e.From != e.To {
			sent++
		}
	}))
	o, err := p.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	require.Positive(t, sent)
	require.Equal(t, sent, metricOf(o, "all messages").Value)
	require.Contains(t, strings.Join(o.Notes(), "\n"), "counts only updates")
}

const probedDiagram = `
protocol: idle
nodes: 3
duration: 1h
availability: {works: "series(n0, parallel(n1, n2))"}
faults: [{kind: crash, up: exponential(mean=100s), down: exponential(mean=10s)}]`

func TestIntervalOfProbesCoversTheLongRun(t *testing.T) {
	const (
		truth = 10.0 / 11 * (1 - 1.0/11/11)
		seeds = 100
	)
	for rate, probes := range map[string]float64{"1/s": 3600, "1/min": 60} {
		s, err := experiments.Catalog().Read("probed.yaml", []byte(probedDiagram), "availability.probes="+rate)
		require.NoError(t, err)
		covered := 0.0
		sampled := 0.0
		for seed := range uint64(seeds) {
			p, err := s.Plan(seed)
			require.NoError(t, err)
			o, err := p.Execute(scenario.Execution{Lean: true})
			require.NoError(t, err)
			m := metricOf(o, result.ByProbesName)
			require.InDelta(t, truth, m.Expected, 1e-9)
			sampled += m.Whole
			if m.Low <= truth && truth <= m.High {
				covered++
			}
		}
		require.Greater(t, covered, 0.95*seeds-4*math.Sqrt(0.95*0.05*seeds), rate)
		require.InDelta(t, probes*seeds, sampled, 4*math.Sqrt(probes*seeds), rate)
	}
}

func TestRatesPerMinuteHourAndDay(t *testing.T) {
	for rate, period := range map[string]time.Duration{"1/min": time.Minute, "1/h": time.Hour, "1 / hour": time.Hour, "1/d": 24 * time.Hour} {
		p := notedPlan(t, probedDiagram, "availability.probes="+rate)
		require.InEpsilon(t, 1/period.Seconds(), float64(*p.Scenario.Availability.Probes), 1e-12, rate)
	}
}

func TestNodesDownInRealTimeAfterTheWarmUp(t *testing.T) {
	const idle = `
protocol: idle
nodes: 3
duration: 100s
faults: [{kind: crash, node: 0, at: 5s, for: 30s}, {kind: stop, node: 1, at: 80s}, {kind: pause, node: 2, at: 50s, for: 10s}]`
	require.InDelta(t, (30+20)/100.0, metricOf(notedRun(t, idle), result.NodesDownName).Value, 1e-12)
	require.InDelta(t, (25+20)/90.0, metricOf(notedRun(t, idle, "warm-up=10s"), result.NodesDownName).Value, 1e-12)
	require.InDelta(t, (30+20)/100.0, metricOf(notedRun(t, idle, "availability={works: n0, window: 1s}"), result.NodesDownName).Value, 1e-12)
}

func TestSuccessLatencyLeavesOutUnansweredOperations(t *testing.T) {
	o := notedRun(t, `
protocol: kv
nodes: 1
duration: 10s
network: {latency: "uniform(1ms, 5ms)"}
clients: {count: 2, timeout: 100ms, workload: {think: 20ms}}
faults: [{kind: pause, node: 0, at: 2s, for: 5s}]`)
	var latencies []float64
	sum := 0.0
	for _, op := range o.History {
		if op.Outcome == check.OK {
			latency := meter.Milliseconds(op.Return.Sub(op.Invoke))
			latencies = append(latencies, latency)
			sum += latency
		}
	}
	slices.Sort(latencies)
	n := float64(len(latencies))
	require.InDelta(t, sum/n, metricOf(o, meter.OKMeanName).Value, 1e-9)
	for name, p := range map[string]float64{meter.OKMedianName: 0.5, meter.OKP95Name: 0.95, meter.OKTailName: 0.99, meter.OKP999Name: 0.999} {
		require.Equal(t, latencies[int(p*n)], metricOf(o, name).Value, name)
		require.False(t, metricOf(o, name).Above, name)
	}
	require.Equal(t, 100.0, metricOf(o, meter.P95Name).Value, "the latency of all operations includes the timeouts")
}

func TestSkewOnceSynchronizedLeavesOutInitialOffsets(t *testing.T) {
	o := notedRun(t, `
protocol: idle
nodes: 2
duration: 100s
network: {latency: 1ms}
clocks: {sync: {method: cristian, server: 0, every: 10s}}
faults: [{kind: wall-step, node: 1, at: 0s, by: 2s}, {kind: wall-step, node: 1, at: 55s, by: 7ms}]`)
	// With equal delays in both directions and no drift, each correction is exact.
	require.InDelta(t, 2000, metricOf(o, "max clock skew").Value, 1e-6)
	require.InDelta(t, 7, metricOf(o, result.SyncedSkewName).Value, 1e-6)
	require.InDelta(t, 7, metricOf(o, "max clock error once synchronized").Value, 1e-6)
}
