package scenario

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	_ "lightcone/internal/input/formula" // evaluates the closed forms
	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// runServed runs a scenario and returns its outcome.
func runServed(t testing.TB, seed uint64, yaml string, sets ...string) *Outcome {
	t.Helper()
	s, err := known.Read("served.yaml", []byte(yaml), sets...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(Execution{})
	require.NoError(t, err)
	require.NoError(t, o.Result.Err)
	return o
}

func measured(t testing.TB, o *Outcome, name string) result.Measure {
	t.Helper()
	for _, m := range o.Measures {
		if m.Name == name {
			return m
		}
	}
	t.Fatalf("no measure %q", name)
	return result.Measure{}
}

func fileOf(t testing.TB, o *Outcome, name string) string {
	t.Helper()
	for _, f := range o.Files {
		if f.Name == name {
			return string(f.Data)
		}
	}
	t.Fatalf("no file %q", name)
	return ""
}

const statedFaults = `
protocol: idle
nodes: 3
duration: 100s
availability: {works: "kofn(2, n0, n1, n2)", budget: 1}
faults:
  - {kind: crash, node: 0, at: 10s, for: 30s}
  - {kind: crash, node: 1, at: 20s, for: 5s}
  - {kind: pause, node: 2, at: 50s, for: 10s}
  - {kind: crash, node: 1, at: 55s, for: 2s}
  - {kind: crash, node: 0, at: 98s}
  - {kind: crash, node: 2, at: 99s}
`

// If all faults are scheduled, every measured value is exact.
func TestAvailabilityOfStatedFaults(t *testing.T) {
	o := runServed(t, 1, statedFaults)
	require.InDelta(t, 1-8.0/100, measured(t, o, result.ByTimeName).Value, 1e-12)
	require.Equal(t, 3.0, measured(t, o, result.OutagesName).Value)
	require.Equal(t, 5.0, measured(t, o, result.LongestName).Value)
	require.Equal(t, 1.0, measured(t, o, result.ExcusedName).Value, "two of three are down in each")
	require.InDelta(t, -math.Log10(8.0/100), measured(t, o, result.NinesName).Value, 1e-9)
	probed := measured(t, o, result.ByProbesName)
	require.InDelta(t, 0.92, probed.Value, 4*math.Sqrt(0.92*0.08/probed.Whole))
	require.True(t, math.IsNaN(probed.Low), "three outages say nothing about the long run")
	require.Equal(t, `from_s,to_s,length_s,begun_before,open,blame,after,terms,excused_s
20,25,5,false,false,crash n0; crash n1,crash n1,,5
55,57,2,false,false,pause n2; crash n1,crash n1,,2
99,100,1,false,true,crash n0; crash n2,crash n2,,1
`, fileOf(t, o, "outages.csv"))
	require.NotContains(t, fmt.Sprint(o.Verdicts), measure.PropertyName)

	o = runServed(t, 1, statedFaults, "availability.works=series(n0, n1, n2)")
	require.InDelta(t, 1-42.0/100, measured(t, o, result.ByTimeName).Value, 1e-12)
	require.InDelta(t, 8.0/42, measured(t, o, result.ExcusedName).Value, 1e-12)

	o = runServed(t, 1, statedFaults, "availability={works: n1, warm-up: 30s}")
	require.InDelta(t, 1-2.0/70, measured(t, o, result.ByTimeName).Value, 1e-12, "from the warm-up on, although n0 is down until 40s")

	o = runServed(t, 1, statedFaults, "faults=[]")
	require.Equal(t, 1.0, measured(t, o, result.ByTimeName).Value)
	require.True(t, math.IsNaN(measured(t, o, result.NinesName).Value), "without an outage nobody knows how many nines")
	require.Equal(t, "from_s,to_s,length_s,begun_before,open,blame,after,terms,excused_s\n", fileOf(t, o, "outages.csv"))
}

// A diagram over nodes with random crashes has a closed form, which the simulation must match.
func TestAvailabilityOfDrawnFaults(t *testing.T) {
	const yaml = `
protocol: idle
nodes: 4
duration: 20000h
availability: {works: "series(parallel(n0, n1), n2)", probes: 0.001/s}
faults:
  - {kind: crash, nodes: [0, 1], up: "weibull(scale=9h, shape=0.7)", down: "exponential(mean=1h)"}
  - {kind: crash, nodes: [2], up: "exponential(mean=99h)", down: "lognormal(median=1h, sigma=0.5)"}
`
	m := measured(t, runServed(t, 1, yaml), result.ByTimeName)
	shape := math.Gamma(1 + 1/0.7)
	q := 1 / (1 + 9*shape)
	r := math.Exp(0.125) / (99 + math.Exp(0.125))
	require.InDelta(t, (1-q*q)*(1-r), m.Expected, 1e-12)
	require.Equal(t, result.Agrees, result.Agree(m))
	for _, set := range []string{`faults[0].effect=1`, `faults[1].nodes=[0, 2]`, `faults[1]={kind: pause, up: 99h, down: 1h}`, `faults[1]={kind: crash, node: 2, at: 1h}`} {
		require.True(t, math.IsNaN(measured(t, runServed(t, 1, yaml, set, "duration=100h"), result.ByTimeName).Expected), set)
	}
}

// Poisson arrivals see the time-based availability. Each request is sent once to a single server. Given the run, the
// requests are independent, except for the few that are in flight during a crash.
func TestRequestsSeeTheAvailabilityByTime(t *testing.T) {
	o := runServed(t, 1, `
protocol: kv
nodes: 1
duration: 2h
availability: {}
faults: [{kind: crash, up: "exponential(mean=60s)", down: "exponential(mean=20s)"}]
clients: {count: 2, timeout: 20ms, workload: {loop: open, rate: 4/s, keys: {count: 4}}}
checks: []
`)
	byTime, byRequests := measured(t, o, result.ByTimeName), measured(t, o, result.ByRequestName)
	a, n := byTime.Value, float64(byRequests.N)
	require.Greater(t, n, 50_000.0)
	require.InDelta(t, a, byRequests.Value, 4*math.Sqrt(a*(1-a)/n)+0.02/80)
	require.LessOrEqual(t, byRequests.Low, a)
	require.GreaterOrEqual(t, byRequests.High, a)
	rows := strings.Split(strings.TrimSpace(fileOf(t, o, "requests.csv")), "\n")
	require.Len(t, rows, 1+result.RequestPieces)
	require.Equal(t, "from_s,to_s,ok,failed,unknown,by_requests,by_time", rows[0])
}

// The terms of an outage add up to its length.
func TestDowntimeByTerm(t *testing.T) {
	o := runServed(t, 3, raftUnderFaults)
	sum := 0.0
	for _, term := range measure.Terms() {
		sum += measured(t, o, "downtime by "+term.String()).Value
	}
	require.InDelta(t, o.Served.Unavailability(), sum, 1e-12)
	require.Positive(t, measured(t, o, "downtime by failover").Value)
}

// Measuring availability does not change the run.
func TestMeasuringChangesNothing(t *testing.T) {
	with := runServed(t, 3, raftUnderFaults)
	plan, err := with.Plan.Scenario.Plan(3)
	require.NoError(t, err)
	without, err := plan.Execute(Execution{Quick: true})
	require.NoError(t, err)
	require.Equal(t, without.Result.Digest, with.Result.Digest)
	require.Nil(t, without.Served)
	require.NotEmpty(t, with.Served.Outages)
	require.Equal(t, with.Served.Outages, runServed(t, 3, raftUnderFaults, "availability=null").Served.Outages, "faults are enough to have it measured")
}

// For idle nodes, windows do not change any measured value.
func TestWindowsOfIdleNodes(t *testing.T) {
	const yaml = `
protocol: idle
nodes: 3
duration: 100h
availability: {works: "majority(n0, n1, n2)", budget: 1, probes: 0.01/s}
faults: [{kind: crash, up: "exponential(mean=1h)", down: "weibull(scale=10m, shape=0.7)"}]
`
	full, short := runServed(t, 1, yaml), runServed(t, 1, yaml, "availability.window=1s")
	require.True(t, reflect.DeepEqual(full.Served, short.Served))
	require.Equal(t, fileOf(t, full, "outages.csv"), fileOf(t, short, "outages.csv"))
	require.Equal(t, measured(t, full, result.ExcusedName).Value, measured(t, short, result.ExcusedName).Value)
	require.Less(t, 100*short.Result.Now, full.Result.Now)
	require.NotEmpty(t, full.Served.Outages)
}

// A fault that is removed from a plan no longer affects the measurements, with or without windows.
func TestMeasuringWithoutAFault(t *testing.T) {
	for _, c := range []struct{ set, line string }{{"availability.window=3s", "6s crash n1"}, {"availability.warm-up=0s", "20s crash n1"}} {
		s, err := known.Read("a.yaml", []byte(statedFaults), c.set)
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		require.NoError(t, p.Without(c.line))
		o, err := p.Execute(Execution{Record: true})
		require.NoError(t, err)
		require.Len(t, o.Served.Outages, 2)
		require.Equal(t, 3*time.Second, o.Served.Down())
		require.Equal(t, 1.0, measured(t, o, result.ExcusedName).Value)
	}
}

func TestAvailabilitySectionIsChecked(t *testing.T) {
	const head = "protocol: idle\nnodes: 3\nduration: 1m\n"
	for _, c := range []struct{ yaml, path, got, want string }{
		{head + "availability: {}", "$.availability.works", "nothing with idle, which has no service to measure", "a diagram over the nodes"},
		{head + "availability: {works: \"kofn(2, n0, n1, n3)\"}", "$.availability.works", `"n3"`, "one of the nodes n0 to n2"},
		{head + "availability: {works: \"kofn(4, n0, n1, n2)\"}", "$.availability.works", "4", ""},
		{head + "availability: {works: \"parallel(n0, 0.99)\"}", "$.availability.works", "not a node", "a diagram over the nodes"},
		{head + "availability: {works: \"\"}", "$.availability.works", "", ""},
		{head + "availability: {works: n0, warm-up: 1m}", "$.availability.warm-up", "1m", "less than the scenario's duration"},
		{head + "availability: {works: n0, budget: 3}", "$.availability.budget", "3", "less than the number of nodes, 3"},
		{head + "availability: {works: n0, budget: -1}", "$.availability.budget", "-1", "at least 0"},
		{head + "availability: {works: n0, probes: 10}", "$.availability.probes", "10, a number without a unit", "a rate per s, min, h or d"},
		{head + "availability: {works: n0, window: 0s}", "$.availability.window", "0s", "more than 0s"},
		{head + "availability: {works: n0, window: 1s}", "$.availability.window", "a window without faults", "faults"},
		{"protocol: idle\nnodes: 3\navailability: {works: n0, window: 1s}", "$.availability.window", "a window without a duration", "duration"},
		{head + "availability: {works: n0, what: 1}", "$.availability", "what", ""},
		{head + "availability: {works: n0, window: 5s, warm-up: 6s}\nfaults: [{kind: crash, node: 0, at: 1s}]", "$.availability.window", "5s", "more than warm-up, 6s"},
		{"protocol: raft\nnodes: 3\nduration: 1m\nclients: {count: 1, timeout: 1s, workload: {think: 1s, keys: {count: 1}, mix: {get: 1}}}\navailability: {window: 5s}\n" +
			"faults: [{kind: crash, node: 0, at: 1s}]", "$.availability.window", "a window with clients", "no clients"},
	} {
		_, err := known.Read("a.yaml", []byte(c.yaml))
		require.Error(t, err, c.yaml)
		require.Contains(t, err.Error(), c.path, c.yaml)
		require.Contains(t, err.Error(), c.got, c.yaml)
		require.Contains(t, err.Error(), c.want, c.yaml)
	}
}

const raftUnderFaults = `
protocol: raft
nodes: 3
duration: 3m
availability: {warm-up: 2s}
faults:
  - {kind: crash, up: "exponential(mean=60s)", down: "exponential(mean=12s)"}
  - {kind: partition, shapes: [one, one-way], up: "exponential(mean=60s)", down: "exponential(mean=10s)"}
  - {kind: pause, up: "exponential(mean=100s)", down: "exponential(mean=5s)"}
clients: {count: 4, timeout: 250ms, deadline: 2s, repeat: true, retry: {policy: fixed, base: 20ms}, workload: {think: "exponential(mean=100ms)", keys: {count: 4}, mix: {get: 0.5, put: 0.5}}}
checks: []
`

// Each protocol's definition of serving matches what its clients see. An operation that begins and ends within an
// outage gets no response. An operation succeeds if the service has been up for a while and stays up.
func TestServingIsWhatClientsSee(t *testing.T) {
	for _, c := range []struct {
		protocol string
		sets     []string
	}{
		{"raft", nil},
		{"raft", []string{"nodes=5", "params.check-quorum=true", "params.pre-vote=true", "params.reads=read-index"}},
		{"etcdraft", nil},
		{"kv", []string{"nodes=1", "faults[1]=null"}},
		{"quorum", []string{"params.timeout=400ms"}},
		{"quorum", []string{"nodes=5", "params.replicas=5", "params.read=2", "params.write=4", "params.timeout=400ms"}},
		{"abd", []string{"params.timeout=400ms"}},
		{"abd", []string{"nodes=4", "params.quorums=grid", "params.columns=2", "params.timeout=400ms"}},
		{"primary-backup", []string{"nodes=4"}},
		{"primary-backup", []string{"nodes=4", "params.replication=semi-sync", "params.lease=300ms"}},
	} {
		t.Run(strings.Join(append([]string{c.protocol}, c.sets...), " "), func(t *testing.T) {
			sets := append([]string{"protocol=" + c.protocol}, c.sets...)
			if c.protocol == "kv" {
				sets = append(sets[:len(sets)-1], "faults=[{kind: crash, up: \"exponential(mean=60s)\", down: \"exponential(mean=12s)\"}]")
			}
			if long.Brief() && (c.protocol == "etcdraft" || len(c.sets) > 1) {
				t.Skip("one of each kind is enough")
			}
			within, steady, answered := 0, 0, 0
			for seed := range uint64(2) {
				o := runServed(t, seed, raftUnderFaults, sets...)
				require.NotEmpty(t, o.Served.Outages)
				a, b, ok := beside(t, o)
				within, steady, answered = within+a, steady+b, answered+ok
			}
			require.Greater(t, within, 10, "some operations fall into outages")
			require.Greater(t, steady, 1000)
			require.Greater(t, float64(answered)/float64(steady), 0.99, "%d of %d operations of a steady service are answered", answered, steady)
		})
	}
}

// beside compares a run's history with its outages.
func beside(t testing.TB, o *Outcome) (within, steady, answered int) {
	const patience, calm = 2 * time.Second, 3 * time.Second
	r := o.Served
	for _, op := range o.History {
		if op.Invoke < r.From || op.Invoke.Add(patience) > r.To {
			continue
		}
		end := min(op.Return, op.Invoke.Add(patience))
		up, down := true, false
		// A write can collect its quorum from servers that never work at the same time.
		spansAFault := slices.ContainsFunc(o.Plan.Faults, func(f sim.At) bool { return op.Invoke < f.Time && f.Time < end })
		for _, out := range r.Outages {
			down = down || out.From < op.Invoke && op.Invoke.Add(patience) < out.To
			up = up && (out.To.Add(calm) < op.Invoke || out.From > op.Invoke.Add(patience))
			if op.Outcome == check.OK && op.Op.Kind.Writes() && out.From < op.Invoke && end < out.To && !spansAFault {
				t.Errorf("an operation asked for at %v and answered at %v is within the outage from %v to %v (%v)", op.Invoke, op.Return, out.From, out.To, out.Blame)
			}
		}
		if down {
			within++
		}
		if up {
			steady++
			if op.Outcome == check.OK {
				answered++
			}
		}
	}
	return within, steady, answered
}
