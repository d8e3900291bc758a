package services_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
)

// steady runs services for 4 s, at a constant 20 operations per second.
func steady(t *testing.T, list string, sets ...string) *scenario.Outcome {
	t.Helper()
	const rest = "}\nclients: {timeout: 1s, workload: {loop: open, rate: 20/s, arrivals: constant}}\nduration: 4s"
	return run(t, read(t, "services: {"+list+rest, sets...), scenario.Execution{Lean: true})
}

func totals(o *scenario.Outcome) model.Period { return model.Sum(services.RecordOf(o).Periods) }

func TestReplicaDoesNotForwardCopies(t *testing.T) {
	sum := totals(steady(t, "replica: {replica: {of: db, lag: 50ms}, calls: [{to: db, on: writes}]}, db: {store: true}",
		"clients.workload.mix={put: 1}", "clients.workload.operations=10"))
	require.Equal(t, []int{10 + 10, 10}, []int{sum.Services[0].Arrived, sum.Services[1].Arrived})
}

func TestResponsesBeyondTheQuorumAreWasted(t *testing.T) {
	for need, want := range map[string]int{"1": 20, "2": 10, "3": 0} {
		o := steady(t, "web: {calls: [{to: db, each: true, need: "+need+"}]}, db: {instances: 3, time: 1ms}", "clients.workload.operations=10")
		require.Equal(t, want, totals(o).Services[1].Vain, need)
	}
}

func TestOldValuesCoverOnlyReads(t *testing.T) {
	for _, c := range []struct {
		call, mix string
		want      float64
	}{
		{"fallback: old", "{get: 1, put: 1}", 0.75},
		{"fallback: old", "{get: 1}", 1},
		{"fallback: old, on: reads", "{get: 1, put: 1}", 1},
		{"fallback: partial", "{get: 1, put: 1}", 1},
	} {
		o := steady(t, "web: {calls: [{to: db, "+c.call+"}]}, db: {}", "clients.workload.mix="+c.mix,
			"faults=[{kind: crash, service: db, at: 1s, for: 1s}]", "availability={}")
		require.InDelta(t, c.want, valueOf(o, result.ByTimeName), 1e-6, c)
	}
}

func TestMessagesWaitForAUsableConsumer(t *testing.T) {
	q := totals(steady(t, "q: {messages: {visibility: 200ms}, calls: [w]}, w: {balancer: round-robin, health: {every: 50ms}, panic: 0%}",
		"faults=[{kind: crash, service: w, at: 500ms, for: 1s}]", "clients.workload.operations=40")).Services[0]
	require.Equal(t, []int{40, 0}, []int{q.Acknowledged, q.Dead})
}

func TestOperationsOfCrashedClientsFail(t *testing.T) {
	o := steady(t, "web: {workers: 100, time: 500ms}", "faults=[{kind: crash, nodes: [clients], at: 1s, for: 1s}]")
	failed := totals(o).Users.Ended[model.Crashed]
	require.InDelta(t, 20*0.5, failed, 1)
	require.InDelta(t, float64(failed)/(3*20), valueOf(o, "error rate"), 0.01)
}

func TestPreemptedWaiterLeavesTheOthersTheirFetch(t *testing.T) {
	sum := totals(steady(t, "web: {workers: 99, calls: [{one-of: [{to: c, probability: 0.8}, {to: c, urgent: true, probability: 0.2}]}]}, "+
		"c: {async: false, pre-empt: true, workers: 3, cache: {ttl: 1ms, single-flight: true}, calls: [db]}, db: {time: 300ms}",
		"clients.workload={loop: open, rate: 20/s, operations: 500, mix: {get: 1}, keys: {count: 1}}", "duration=200s"))
	cache := sum.Services[1]
	require.Positive(t, cache.Ended[model.PreEmpted])
	require.Equal(t, cache.Arrived, cache.Ended.All())
}

func TestOnlyCallsThatAreMadeAreMerged(t *testing.T) {
	for need, want := range map[string]float64{"5": 5 * (1 + 3), "10": 10 * (1 + 3)} {
		o := steady(t, "web: {calls: [{to: db, times: 10, need: "+need+", parallel: 1, merge: 3ms}]}, db: {time: 1ms}", "network={latency: 0s}")
		require.InEpsilon(t, want, valueOf(o, "latency, mean"), 1e-6)
	}
}

func TestPeakLeavesOutTheTimeWithoutClients(t *testing.T) {
	o := run(t, read(t, "services: {db: {time: 5ms}}\nclients: {workload: {loop: open, rate: 100/s, arrivals: constant}}\nduration: 8s",
		"faults=[{kind: crash, nodes: [clients], at: 2s}]"), scenario.Execution{})
	require.InEpsilon(t, 2, valueOf(o, "headroom"), 0.05)
}

func TestGrowingBacklogIsNoRecovery(t *testing.T) {
	for factor, want := range map[string]float64{"10": 0, "3.9": 1} { // mail is 250 % or 97.5 % utilized
		o := steady(t, "web: {calls: [{to: mail, wait: false}]}, mail: {time: exponential(mean=12500us)}",
			"faults=[{kind: slow, service: mail, factor: "+factor+", at: 0s}]", "duration=30s")
		require.Equal(t, want, valueOf(o, "recovered"), factor)
	}
}

func TestTimeoutIsBlamedOnTheCallThatTookTheTime(t *testing.T) {
	const system = `services:
  web: {workers: 2000, time: 30ms, calls: [auth, api]}
  auth: {workers: 2000, time: 150ms}
  api: {workers: 2000, time: 1ms, calls: [{to: db, probability: 0.05}]}
  db: {workers: 2000, time: 20ms}
clients: {timeout: 1s, workload: {loop: open, rate: 100/s}}
duration: 14s`
	for _, slow := range []string{"db", "auth", "web"} {
		o := run(t, read(t, system, "faults=[{kind: slow, service: "+slow+", factor: 50, at: 3s, for: 6s}]"), scenario.Execution{Lean: true})
		require.Regexp(t, `The \d+ failures \(timed out\) originated at `+slow, strings.Join(findings.Analyze(services.RecordOf(o)).Findings(), " "))
	}
}
