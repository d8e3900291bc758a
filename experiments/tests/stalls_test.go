package tests

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

var stallingStores = []string{"raft", "etcdraft", "primary-backup", "quorum", "abd", "chain-replication"}

// availabilityRun runs a store's starter for 14 s, and measures its outages.
func availabilityRun(t *testing.T, c *scenario.Catalog, store string, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	s, _, err := c.StartersFirst().Open(store, slices.Concat([]string{"duration=14s", "availability={}"}, sets)...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	return o
}

// longestWithoutWrite returns the longest time after a successful write without another, which needs none of the rules for
// stalls. The chain's run ends with a slow link, since messages then overtake each other.
func longestWithoutWrite(o *scenario.Outcome) (longest time.Duration) {
	returns := []sim.Time{o.Result.Now}
	for _, op := range o.History {
		if op.Outcome == check.OK && op.Op.Kind.Writes() {
			returns = append(returns, op.Return)
		}
	}
	slices.Sort(returns)
	for i := 1; i < len(returns); i++ {
		longest = max(longest, returns[i].Sub(returns[i-1]))
	}
	return longest
}

// Each of these makes a step take 1.2 s on every server, from 3 s to 9 s. The clients' deadline is 1 s.
var slowdowns = map[string][]string{
	"a slow disk":      {"timers=null", "disk.latency=1ms", "faults=[{kind: disk-slow, nodes: SERVERS, factor: 1200, at: 3s, for: 6s}]"},
	"a slow processor": {"processor.receive=100us", "faults=[{kind: slow, nodes: SERVERS, factor: 12000, at: 3s, for: 6s}]"},
	"a slow link":      {"faults=[{kind: disturb, from: SERVERS, one-way: true, delay: 1200ms, at: 3s, for: 6s}]"},
}

func slowdownOf(store, cause string) (sets []string) {
	servers := "[0, 1, 2]"
	if store == "chain-replication" {
		servers = "[0, 1, 2, 3]"
		sets = []string{"params.beat=10s"} // it assumes that no message is later than that allows
	}
	for _, set := range slowdowns[cause] {
		sets = append(sets, strings.ReplaceAll(set, "SERVERS", servers))
	}
	return sets
}

func TestStallIsMeasuredToWithinOneDeadline(t *testing.T) {
	const (
		deadline = time.Second
		fault    = 6 * time.Second
	)
	for _, store := range stallingStores {
		for cause := range slowdowns {
			t.Run(store+"/"+cause, func(t *testing.T) {
				for seed := range uint64(long.Size(1, 10)) {
					o := availabilityRun(t, experiments.Catalog(), store, 1+seed+uint64(tier.Offset()), slowdownOf(store, cause)...)
					if store == "chain-replication" && cause == "a slow disk" { // it never writes
						require.Zero(t, o.Served.Down())
						continue
					}
					require.GreaterOrEqual(t, o.Served.Down(), fault-deadline)
					require.InDelta(t, longestWithoutWrite(o).Seconds(), o.Served.Down().Seconds(), deadline.Seconds())
					// A moment between two declared outages joins them, and is no stall of its own.
					if o.Served.Term(measure.Stall) > deadline/10 {
						require.Contains(t, strings.Join(o.Notes(), "\n"), "the service stalled ("+cause+")")
					}
				}
			})
		}
	}
}

func TestLossElsewhereHidesNoStall(t *testing.T) {
	for _, set := range []string{
		"faults[]={kind: disturb, from: [3], to: [4], loss: 60%, at: 2s}",
		"faults[]={kind: omit-send, node: 3, p: 0.9, at: 2s}",
		"faults[]={kind: omit-send, node: 2, p: 0.4, at: 2s}",
		"network.bursts={loss: 0.01%, length: 10}",
		"network.loss=10%",
	} {
		o := availabilityRun(t, experiments.Catalog(), "raft", 1, append(slowdownOf("raft", "a slow disk"), set)...)
		require.Greater(t, o.Served.Down(), 5*time.Second, set)
	}
}

func TestHealthyStoreHasNoStall(t *testing.T) {
	const closedLoop = "clients={count: 1, start: 1s, timeout: 250ms, workload: {think: 10ms}}"
	const onlyClient = "clients.count=1"
	cases := map[string][]string{
		"as it is":                       nil,
		"loss":                           {"network.loss=10%"},
		"bursts of loss":                 {"network.bursts={loss: 5%, length: 8}"},
		"closed loop":                    {closedLoop},
		"closed loop, loss":              {closedLoop, "network.loss=10%"},
		"no retries, loss":               {"clients.retry=null", "network.loss=10%"},
		"one lane, loss":                 {onlyClient, "clients.lanes=1", "network.loss=10%"},
		"one a second, loss":             {"clients.rate=1/s", "network.loss=10%", "duration=1m"},
		"mostly reads, loss":             {"clients.reads=99%", "network.loss=10%"},
		"a lossy fault":                  {"faults=[{kind: disturb, loss: 10%, at: 3s, for: 8s}]"},
		"a client's crash":               {onlyClient, "faults=[{kind: crash, node: CLIENT, at: 3s, for: 6s}]"},
		"a client's pause":               {onlyClient, "faults=[{kind: pause, node: CLIENT, at: 3s, for: 6s}]"},
		"a client cut off":               {onlyClient, "faults=[{kind: isolate, node: CLIENT, at: 3s, for: 6s}]"},
		"a client's own link":            {onlyClient, "faults=[{kind: disturb, from: [CLIENT], delay: 2s, at: 3s, for: 6s}]", "network.fifo=false"},
		"a client's link to the servers": {onlyClient, "faults=[{kind: disturb, from: [CLIENT], to: [0, 1, 2], delay: 2s, at: 3s, for: 6s}]"},
		"a lossy server":                 {"faults=[{kind: omit-send, node: leader, p: 0.3, at: 3s, for: 8s}]"},
		"idle periods":                   {"clients.workload.arrivals=bursts", "clients.workload.bursts={on: 500ms, off: 4s}", "network.loss=5%"},
		"short timeout":                  {"network=wan", "clients.timeout=100ms", "clients.deadline=100ms"},
		"marginal timeout":               {"network=wan", "clients.timeout=250ms", "clients.deadline=250ms"},
		"a crash":                        {"faults=[{crash: leader, at: 4s}]"},
	}
	for _, store := range stallingStores {
		client := "3"
		if store == "chain-replication" {
			client = "4"
		}
		for name, sets := range cases {
			t.Run(store+"/"+name, func(t *testing.T) {
				if store != "raft" && store != "quorum" {
					long.Only(t, "two stores cover the rules")
				}
				sets = slices.Clone(sets)
				for i := range sets {
					sets[i] = strings.ReplaceAll(sets[i], "CLIENT", client)
				}
				for seed := range uint64(tier.Size(1, 5, 50)) {
					o := availabilityRun(t, experiments.Catalog(), store, 1+seed+uint64(tier.Offset()), sets...)
					require.Zero(t, o.Served.Term(measure.Stall), "seed %d: %v", o.Plan.Seed, o.Notes())
				}
			})
		}
	}
}

// undeclaredCatalog has the store "mine", a Raft cluster that does not say when it can serve.
func undeclaredCatalog(t *testing.T) *scenario.Catalog {
	p := raft.Protocol()
	p.Name = "mine"
	build := p.Build
	p.Build = func(params any, nodes int) (declare.Instance, error) {
		in, err := build(params, nodes)
		in.Serving = nil
		in.ServesAt = nil
		in.Leadership = nil
		in.Majority = 0
		return in, err
	}
	c, err := scenario.NewCatalog([]declare.Protocol{p}, nil)
	require.NoError(t, err)
	return c
}

func TestStoreWithoutServingHasStalls(t *testing.T) {
	c := undeclaredCatalog(t)
	require.Zero(t, availabilityRun(t, c, "mine", 1).Served.Down())
	for _, down := range []string{"[0, 1]", "[0, 1, 2]"} {
		o := availabilityRun(t, c, "mine", 1, fmt.Sprintf("faults=[{crash: %s, at: 3s, for: 6s}]", down))
		require.InDelta(t, 6, o.Served.Down().Seconds(), 1, down)
		require.Contains(t, o.Served.Outages[0].Blame[0].Text, "crash n")
	}
}

func TestOverloadIsAStallOnlyWhileNothingSucceeds(t *testing.T) {
	// The server takes 100 requests a second, and 150 arrive.
	const load = "clients={count: 3, timeout: 500ms, workload: {loop: open, rate: 50/s}}"
	sheds := availabilityRun(t, experiments.Catalog(), "kv", 1, load, "processor={receive: 10ms, queue: 10}")
	require.Zero(t, sheds.Served.Down())

	// The queue grows by half a second each second, so it outlasts the timeout after 1 s.
	queues := availabilityRun(t, experiments.Catalog(), "kv", 1, load, "processor.receive=10ms")
	require.InDelta(t, 13, queues.Served.Term(measure.Stall).Seconds(), 1.5)
	require.Contains(t, strings.Join(queues.Notes(), "\n"), "an overloaded processor")
}

func TestStallAfterAnOutageExtendsIt(t *testing.T) {
	// The server takes 100 requests a second. With their retries, the clients send more than that once it has been paused.
	const load = "clients={count: 3, timeout: 200ms, deadline: 1s, repeat: true, retry: {policy: fixed, base: 1ms}, workload: {loop: open, rate: 20/s}}"
	o := availabilityRun(t, experiments.Catalog(), "kv", 1, load, "processor.receive=10ms", "faults=[{pause: 0, at: 3s, for: 3s}]")
	require.Len(t, o.Served.Outages, 1)
	require.Equal(t, 11*time.Second, o.Served.Down())
	require.Equal(t, 8*time.Second, o.Served.Term(measure.Stall))
}

func TestStallNamesASaturatedDiskOrLink(t *testing.T) {
	const load = "clients={count: 3, timeout: 500ms, workload: {loop: open, rate: 50/s, mix: {put: 1}}}"
	for cause, set := range map[string]string{
		"a saturated disk": "disk={latency: 20ms, sync: serial}",
		"a slow disk":      "disk.latency=2s",
		"a full link":      "network.bandwidth=8kbit/s",
	} {
		o := availabilityRun(t, experiments.Catalog(), "kv", 1, load, set)
		require.Greater(t, o.Served.Term(measure.Stall), 10*time.Second, cause)
		require.Contains(t, strings.Join(o.Notes(), "\n"), cause)
	}
}

func TestSlowDiskOfTheLeaderIsAnOutage(t *testing.T) {
	long.Only(t, "runs etcd's Raft for several minutes")
	const text = `{protocol: etcdraft, nodes: 3, network: lan, clients: 3, disk: {latency: 10ms}, params: {heartbeat: 100ms, election-min: 1s},
  faults: [{kind: disk-slow, node: leader, factor: 267, at: 20s, for: 30s}]}`
	const lastWrite = 267 * 10 * time.Millisecond // it may begin just before the fault ends
	o := notedRun(t, text)
	require.Len(t, o.Served.Outages, 1)
	require.InDelta(t, 20, o.Served.Outages[0].From.Sub(0).Seconds(), 1)
	require.InDelta(t, 30+lastWrite.Seconds()/2, o.Served.Down().Seconds(), 1+lastWrite.Seconds()/2)

	blind := notedRun(t, text, "clients=null", "duration=1m")
	require.Zero(t, blind.Served.Down())
	require.Contains(t, strings.Join(blind.Notes(), "\n"), "cannot see stalls")
}
