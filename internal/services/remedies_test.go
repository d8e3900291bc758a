package services_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	model "lightcone/internal/services/model"
	"lightcone/models/dist"
	"lightcone/protocols/kv"
)

func TestEndpointsAndRemediesReachTheModel(t *testing.T) {
	const s = time.Second
	system := services.SystemOf(read(t, `services:
  web:
    endpoints:
      GET /b: {time: 1s, errors: 2%, calls: [{to: api, times: poisson(mean=3), parallel: 2}]}
      a: {calls: [{to: web, endpoint: GET /b, cancel: true}]}
  api:
    interruptible: true
    rate-limit: {rate: 3/s, burst: 4}
    health: {}
    panic: 5%
    outliers: {consecutive: 6, every: 7s, base: 8s, max: 9s, max-ejected: 10%, always-one: true, ignore-health: true, volume: 11, hosts: 12, deviations: 13}
    scale: {policy: kubernetes, max: 14, metric: cpu, tolerance: 0%, window: 15s}
clients:
  entries: [{to: web, endpoint: a, weight: 16}, {to: api}]
  cancel: true
  retry: {policy: fixed, base: 1s, avoid: true, reselect: 17, rate-limit: {rate: 18/s}}
duration: 1s
`))
	require.Equal(t, model.Users{Entries: []model.Entry{{To: "web", Endpoint: "a", Weight: 16}, {To: "api"}},
		Call: model.Call{Cancel: true, Retry: kv.Fixed{Wait: s}, Avoid: true, Reselect: 17, RetryLimit: &model.RateLimit{Rate: 18}}}, system.Users)
	require.Equal(t, []model.Service{
		{Name: "web", Endpoints: []model.Endpoint{
			{Name: "GET /b", Time: dist.Constant{Value: 1e9}, Errors: 0.02, Calls: []model.Step{{Calls: []model.Call{{To: "api", Count: dist.Poisson{Mean: 3}, Parallel: 2}}}}},
			{Name: "a", Calls: []model.Step{{Calls: []model.Call{{To: "web", Endpoint: "GET /b", Cancel: true}}}}}}},
		{Name: "api", Interruptible: true, RateLimit: &model.RateLimit{Rate: 3, Burst: 4}, Health: &model.Health{}, Panic: new(0.05),
			Outliers: &model.Outliers{Consecutive: 6, Every: 7 * s, Base: 8 * s, Max: 9 * s, MaxEjected: new(0.1), AlwaysOne: true, IgnoreHealth: true,
				Volume: 11, Hosts: 12, Deviations: 13},
			Scale: &model.Scale{Policy: model.Kubernetes, Max: 14, Metric: model.CPU, Tolerance: new(0.0), Window: new(15 * s)}},
	}, system.Services)
}

// The bounds for hedging surround the result of an independent model: a median of 19 ms and a p99 of 66 ms.
func TestRemediesCureTheirProblems(t *testing.T) {
	for _, c := range []struct {
		file, metric string
		least, most  float64
		sets         []string
	}{
		{"hedge-not-cancelled", "latency, median", 18, 21, []string{"services.web.calls[api].cancel=true"}},
		{"hedge-not-cancelled", "latency, 99th percentile", 60, 72, []string{"services.web.calls[api].cancel=true"}},
		{"retry-same-instance", "availability", 0.7, 0.8, nil},
		{"retry-same-instance", "availability", 1, 1, []string{"services.web.calls[api].retry.avoid=true"}},
		{"retry-same-instance", "api: ejections prevented", 100, 6000, []string{"services.api.outliers={}"}},
		{"retry-same-instance", "api: outlier ejections", 1, 1, []string{"services.api.outliers={always-one: true}"}},
		{"retry-same-instance", "api: rate limited", 0.45, 0.52, []string{"faults=null", "services.web.calls[api].retry=null", "services.api.rate-limit={rate: 50/s}"}},
		{"scale-flaps", "api: scaling changes", 20, 120, nil},
		{"scale-flaps", "api: scaling changes", 0, 4, []string{"services.api.scale.policy=kubernetes"}},
		{"scale-flaps", "api: scaling changes", 0, 4, []string{"services.api.scale.metric=utilization", "services.api.scale.tolerance=10%", "services.api.scale.window=5m"}},
		{"scale-in-keeps-dead", "availability", 1, 1, []string{"warm-up=11s"}},
	} {
		text, err := os.ReadFile("testdata/remedies/" + c.file + ".yaml")
		require.NoError(t, err)
		got := valueOf(run(t, read(t, string(text), c.sets...), scenario.Execution{Lean: true}), c.metric)
		require.True(t, got >= c.least && got <= c.most, "%+v: got %v", c, got)
	}
}

func TestEachEntryHasItsOwnMetrics(t *testing.T) {
	o := together(t, "a: {workers: 9, endpoints: {x: {time: 5ms}, y: {time: 1h}}}, b: {time: 20ms, errors: 100%}", "services.a.workers=99",
		"clients.entries=[{to: a, endpoint: x}, {to: a, endpoint: y}, {to: b}]")
	for metric, want := range map[string]float64{"entry a x: latency, median": 7, "entry a x: availability": 1, "entry a y: latency, median": 1000,
		"entry a y: availability": 0, "entry b: latency, 99th percentile": 22, "entry b: availability": 0} {
		require.Equal(t, want, valueOf(o, metric), metric)
	}
}

// The workers could serve 2,000 times as much as the rate limit admits.
func TestHeadroomNamesARateLimit(t *testing.T) {
	o := together(t, "api: {workers: 200, time: 1ms, rate-limit: {rate: 100/s}}", "clients.workload={loop: open, rate: 50/s}")
	require.Contains(t, strings.Join(o.Account.Findings, " "), "its rate limit rejects")
	require.InEpsilon(t, 100, valueOf(o, "capacity"), 0.1)
}

// Calls to db fail because their deadline has passed while they waited at web, which is not the first entry.
func TestHeadroomLooksUpstreamFromTheRightEntry(t *testing.T) {
	o := together(t, "ping: {}, web: {async: true, workers: 4, time: 30ms, calls: [db]}, db: {}", "network.latency=0s",
		"clients={workload: {loop: open, rate: 100/s}, timeout: 50ms, propagate: true, entries: [{to: ping}, {to: web}]}")
	require.Equal(t, 1.0, valueOf(o, "web: bottleneck"))
}
