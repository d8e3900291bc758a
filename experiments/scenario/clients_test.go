package scenario

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/draw/runreport"
	"lightcone/models/fault"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// served is a scenario with a store on one of three nodes, and four clients.
const served = `protocol: kv
nodes: 3
duration: 2s
network: {latency: "uniform(1ms, 4ms)"}
clients: {count: 4, timeout: 50ms, workload: {think: 20ms}}
`

// Clients are nodes numbered after the servers, and only they issue operations.
func TestClientsAreNodes(t *testing.T) {
	p := planned(t, served)
	require.Equal(t, 3, p.Scenario.NodeCount())
	require.Equal(t, 7, p.Config.Nodes)
	require.Equal(t, []string{"", "", "", "client", "client", "client", "client"}, p.Lanes)
	o := executed(t, p)
	require.Equal(t, sim.Pass, o.Verdict())
	require.Greater(t, len(o.History), 200)
	for _, op := range o.History {
		require.True(t, op.Client >= 3 && op.Client < 7)
	}

	p = planned(t, served, "regions=[eu-west-1, us-east-1]", "network={matrix: aws}", "clients.regions=[us-west-1, us-east-1, eu-west-1]", "clients.near=true")
	require.Equal(t, []string{"eu-west-1", "us-east-1", "eu-west-1", "client us-west-1", "client us-east-1", "client eu-west-1", "client us-west-1"}, p.Lanes)
	s := p.Scenario
	require.Empty(t, s.contacts(0), "no server in its region: it asks all")
	require.Equal(t, []sim.NodeID{1}, s.contacts(1))
	require.Equal(t, []sim.NodeID{0, 2}, s.contacts(2))
}

// Faults that name no nodes apply to the servers. Faults on clients are sampled separately, and do not change the
// servers' faults.
func TestFaultsAndClients(t *testing.T) {
	servers := func(p *Plan) (lines []string) {
		for _, e := range p.Faults {
			if line := fault.Line(e); !slices.ContainsFunc([]string{"n3", "n4", "n5", "n6"}, func(n string) bool { return line[len(line)-2:] == n }) {
				lines = append(lines, line)
			}
		}
		return lines
	}
	const faults = `faults:
- {kind: crash, up: exponential(mean=200ms), down: 50ms}
- {kind: partition, up: 300ms, down: 100ms, shapes: [one, halves]}
`
	alone := planned(t, served+faults)
	for _, e := range alone.Faults {
		require.NotRegexp(t, `n[3-6]`, fault.Line(e))
	}
	more := planned(t, served+faults+"- {kind: crash, nodes: [3, 5], up: exponential(mean=200ms), down: 50ms}\n")
	require.Equal(t, servers(alone), servers(more))
	require.Greater(t, len(more.Faults), len(alone.Faults))

	p := planned(t, served+`faults:
- {kind: partition, nodes: [0], at: 100ms, for: 10ms}
- {kind: partition, nodes: [0, 4], at: 200ms, for: 10ms}
- {kind: partition, from: [5], to: [0], at: 300ms, for: 10ms}
`)
	require.Equal(t, `100ms cut cut-1 {n0} | {n1 n2}
110ms heal cut-1
200ms cut cut-2 {n0 n4} | {n1 n2 n3 n5 n6}
210ms heal cut-2
300ms cut cut-3 {n5} | {n0}
310ms heal cut-3
`, p.Faults.String())
}

// A client's configuration matches the scenario.
func TestClientConfig(t *testing.T) {
	s := scenarioOf(t, served, `clients={count: 1, timeout: 50ms, deadline: 1s, hedge: 10ms, tokens: true, sticky: true, repeat: true, lanes: 3,
		retry: {policy: equal-jitter, base: 5ms, cap: 2s, attempts: 7, budget: {tokens: 10, ratio: 0.1}}, workload: {}}`)
	c := s.client(0)
	require.Equal(t, kv.EqualJitter{Base: 5 * time.Millisecond, Cap: 2 * time.Second, Attempts: 7}, c.Retry)
	require.Equal(t, kv.Budget{Max: 10, Ratio: 0.1}, c.Budget)
	require.True(t, c.Tokens && c.Sticky && c.Repeat && c.NoDuplicates)
	require.Equal(t, []time.Duration{50 * time.Millisecond, time.Second, 10 * time.Millisecond}, []time.Duration{c.Timeout, c.Deadline, c.Hedge})
	require.Equal(t, 3, c.Lanes)
	for policy, want := range map[string]kv.Retrier{
		"{policy: none}":                            nil,
		"{policy: fixed, base: 1s}":                 kv.Fixed{Wait: time.Second},
		"{policy: exponential, base: 1s}":           kv.Exponential{Base: time.Second, Cap: 24 * time.Hour},
		"{policy: full-jitter, base: 1s, cap: 3s}":  kv.FullJitter{Base: time.Second, Cap: 3 * time.Second},
		"{policy: decorrelated, base: 1s, cap: 3s}": kv.DecorrelatedJitter{Base: time.Second, Cap: 3 * time.Second},
	} {
		require.Equal(t, want, scenarioOf(t, served, "clients.retry="+policy).client(0).Retry, policy)
	}
	require.False(t, scenarioOf(t, served, "network.duplicate=0.1").client(0).NoDuplicates)
}

// The operation mix and the key distribution match the scenario, within 4 standard errors.
func TestWorkloadIsAsked(t *testing.T) {
	o := executed(t, planned(t, served, "duration=30s",
		"clients.workload={loop: open, rate: 50/s, keys: {law: hot, count: 5, hot: 2, share: 0.8}, mix: {get: 3, put: 1}, operations: 1000}"))
	require.Len(t, o.History, 4000)
	gets, hot := 0, 0
	for _, op := range o.History {
		if op.Op.Kind == check.Get {
			gets++
		}
		if op.Op.Key == "k0" || op.Op.Key == "k1" {
			hot++
		}
	}
	require.InDelta(t, 3000, gets, 4*sqrt(4000*.75*.25))
	require.InDelta(t, 3200, hot, 4*sqrt(4000*.8*.2))
	last := o.History[len(o.History)-1].Invoke
	require.InDelta(t, 20, runreport.Seconds(last), 4*sqrt(1000)/50+1, "1000 operations at 50 a second")
}

func TestClientMeasures(t *testing.T) {
	p := planned(t, served, "network.loss=0.2", "faults=[{kind: crash, node: 0, at: 500ms, for: 300ms}]")
	o := executed(t, p)
	ok, unknown := 0, 0
	for _, op := range o.History {
		switch op.Outcome {
		case check.OK:
			ok++
		case check.Unknown:
			unknown++
		}
	}
	require.Positive(t, unknown)
	require.Equal(t, float64(len(o.History)), measureNamed(t, o, meter.AskedName).Value)
	underWay := unknown - int(measureNamed(t, o, meter.UnknownName).Value)
	require.True(t, underWay >= 0 && underWay <= 4, "each of 4 clients has at most one request under way")
	longer := executed(t, planned(t, served, "network.loss=0.2", "faults=[{kind: crash, node: 0, at: 500ms, for: 300ms}]", fmt.Sprint("duration=", 2*o.Result.Now)))
	for i, op := range o.History {
		if op.Outcome != check.OK && longer.History[i].Outcome == check.OK {
			ok++
		}
	}
	require.InDelta(t, float64(ok)/float64(len(o.History)), measureNamed(t, o, meter.AvailabilityName).Value, 1e-12)
	require.InDelta(t, float64(o.Result.Stats.Sent)/float64(len(o.History)), measureNamed(t, o, meter.MessagesName).Value, 1e-12)
}

// A read is stale if it misses a write that had already returned. Operations invoked during the warm-up are not
// counted, but their writes still matter.
func TestStaleReads(t *testing.T) {
	op := func(kind check.Kind, value string, invoke, end sim.Time) check.Operation {
		o := check.Operation{Op: check.Op{Kind: kind, Key: "k"}, Invoke: invoke, Return: end, Outcome: check.OK}
		if kind == check.Put {
			o.Op.Value = value
		} else {
			o.Result.Value, o.Result.Found = value, value != ""
		}
		return o
	}
	h := check.History{op(check.Put, "a", 0, 10), op(check.Get, "", 20, 30), op(check.Get, "a", 40, 50), op(check.Put, "b", 60, 70),
		op(check.Get, "a", 80, 90), op(check.Get, "b", 95, 99)}
	require.Equal(t, 0.5, meter.StaleReads(h, 0).Value)
	require.InDelta(t, 1.0/3, meter.StaleReads(h, 40).Value, 1e-12)
	require.True(t, math.IsNaN(meter.StaleReads(h, 100).Value))
}

// A quantile's confidence interval lies between two order statistics. For the values 1..n ms, those are the ranks
// themselves.

// A single request goes to its server at its time, and leaves the run before it unchanged.
func TestSingleRequests(t *testing.T) {
	const at = sim.Time(time.Second)
	plain := executed(t, planned(t, served))
	o := executed(t, planned(t, served, "clients.requests=[{at: 1s, to: 0, operation: put, key: x, value: A}, {at: 1500ms, to: 2, operation: get, key: x}]"))
	require.Equal(t, sim.Pass, o.Verdict())
	earlier := slices.IndexFunc(plain.History, func(op check.Operation) bool { return op.Return >= at })
	require.Equal(t, plain.History[:earlier], o.History[:earlier])
	single := slices.DeleteFunc(slices.Clone(o.History), func(op check.Operation) bool { return op.Op.Key != "x" })
	require.Len(t, single, 2)
	require.Equal(t, []sim.Time{at, at * 3 / 2}, []sim.Time{single[0].Invoke, single[1].Invoke})
	require.Equal(t, "A", single[1].Result.Value)

	// Only n0 has the store, and with a constant latency the redirect from another node takes a second round trip.
	o = executed(t, planned(t, served, "network.latency=1ms", "clients.workload={loop: none}",
		"clients.requests=[{at: 10ms, to: 0, operation: get}, {at: 20ms, to: 1, operation: get}, {at: 3s, to: 0, operation: get}]"))
	require.Len(t, o.History, 2)
	require.Equal(t, []sim.Time{12e6, 24e6}, []sim.Time{o.History[0].Return, o.History[1].Return})
	require.Contains(t, o.Reservations(), "1 request of clients.requests could not be sent: the client was down, or the run had ended")
}

func TestInvalidSingleRequests(t *testing.T) {
	_, err := planned(t, served).Scenario.With("clients.workload={loop: none, think: 1s}", `clients.requests=[{at: 1s, to: 3, operation: get, value: A},
		{at: 1s, to: 0, operation: put, value: B}, {at: 2s, to: 0, operation: put, value: B}]`)
	for _, want := range []string{"think with loop: none", "a server from 0 to 2", "a value for a get", "no other request writes"} {
		require.ErrorContains(t, err, want)
	}
}
