package services_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	model "lightcone/internal/services/model"
	"lightcone/models/dist"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
)

var catalog, _ = scenario.NewCatalog(services.Beside([]declare.Protocol{kv.Protocol()}), nil)

const asked = "\nduration: 4s\nclients: {count: 1, timeout: 1s, workload: {loop: open, arrivals: constant, rate: 20/s}}\n"

func read(t *testing.T, text string, sets ...string) *scenario.Scenario {
	t.Helper()
	s, err := catalog.Read("x.yaml", []byte(text), sets...)
	require.NoError(t, err)
	return s
}

const everyKey = `services:
  web:
    instances: 2
    workers: 3
    time: 4ms
    split: true
    errors: 5%
    silent: true
    pre-empt: true
    own: 600ms
    queue: {limit: 0, order: codel, target: 7ms, interval: 8ms}
    balancer: two-choices
    reports: 900ms
    health: {every: 100ms, out: 4, in: 5, waiting: 11ms}
    scale: {min: 1, max: 6, metric: backlog, target: 7, every: 120ms, warm-up: 13ms, cool-down: 14ms}
    calls:
      - {to: memo, probability: 0.5, on: reads, urgent: true, times: 3, need: 2, merge: 1ms, timeout: 20ms, deadline: 30ms, propagate: true,
         retry: {policy: fixed, base: 2ms, attempts: 3, budget: {tokens: 9, ratio: 0.5}}, hedge: 3ms, limit: 8, fallback: old,
         breaker: {window: 5, failures: 25%, open: 4ms, probes: 2}}
      - at-once: [inbox, {to: copy, each: true, wait: false}]
      - one-of: [train]
  memo: {async: true, cache: {ttl: 1ms, size: 2, single-flight: true, invalidate: true}, calls: [db]}
  inbox: {messages: {delivery: at-most-once, visibility: 50ms, deliveries: 1, limit: 3}, calls: [db]}
  train: {job: {steps: 4, every: 2, checkpoint: db, restart: 3ms}, calls: [db]}
  db: {store: true, effects: once, queue: 7}
  copy: {replica: {of: db, lag: 5ms}}
network: {latency: 3ms}
duration: 2s
clients: {count: 1, to: web, timeout: 90ms, deadline: 95ms, hedge: 80ms, propagate: true, surges: [{at: 1ms, for: 2ms, factor: 3}]}
`

func TestEveryKeyReachesTheModel(t *testing.T) {
	const ms = time.Millisecond
	distribution := func(ms float64) model.Law { return dist.Constant{Value: ms * 1e6} }
	db := []model.Step{{Calls: []model.Call{{To: "db"}}}}
	require.Equal(t, &model.System{
		Refusal: 6 * ms,
		Users: model.Users{Call: model.Call{To: "web", Timeout: 90 * ms, Deadline: 95 * ms, Hedge: 80 * ms, Propagate: true},
			Surges: []model.Surge{{At: ms, For: 2 * ms, Factor: 3}}},
		Services: []model.Service{
			{Name: "web", Instances: 2, Workers: 3, Time: distribution(4), Split: true, Errors: 0.05, Silent: true, PreEmpt: true, Own: distribution(600),
				Queue: model.Queue{Limit: new(0), Order: model.CoDel, Target: 7 * ms, Interval: 8 * ms}, Balancer: model.TwoChoices, Reports: 900 * ms,
				Health: &model.Health{Every: 100 * ms, Out: 4, In: 5, Waiting: 11 * ms},
				Scale:  &model.Scale{Min: 1, Max: 6, Metric: model.Backlog, Target: 7, Every: 120 * ms, WarmUp: 13 * ms, CoolDown: 14 * ms},
				Calls: []model.Step{
					{Calls: []model.Call{{To: "memo", Chance: new(0.5), On: model.Reads, Urgent: true, Times: 3, Need: 2, Merge: ms, Timeout: 20 * ms, Deadline: 30 * ms,
						Propagate: true, Retry: kv.Fixed{Wait: 2 * ms, Attempts: 3}, Budget: kv.Budget{Max: 9, Ratio: 0.5}, Hedge: 3 * ms, Limit: 8,
						Fallback: model.OldValue, Breaker: &model.Breaker{Window: 5, Failures: 0.25, Open: 4 * ms, Probes: 2}}}},
					{Calls: []model.Call{{To: "inbox"}, {To: "copy", Each: true, NoWait: true}}},
					{Calls: []model.Call{{To: "train"}}, OneOf: true},
				}},
			{Name: "memo", Async: true, Cache: &model.Cache{TTL: ms, Size: 2, SingleFlight: true, Invalidate: true}, Calls: db},
			{Name: "inbox", Messages: &model.Messages{AtMostOnce: true, Visibility: 50 * ms, Deliveries: 1, Limit: 3}, Calls: db},
			{Name: "train", Job: &model.Job{Steps: 4, Every: 2, Checkpoint: &model.Call{To: "db"}, Restart: 3 * ms}, Calls: db},
			{Name: "db", Store: true, Effects: model.EffectsOnce, Queue: model.Queue{Limit: new(7)}},
			{Name: "copy", Replica: &model.Replica{Of: "db", Lag: distribution(5)}},
		},
	}, services.SystemOf(read(t, everyKey)))
}

func TestOverridesFindAnyNameAndShortForms(t *testing.T) {
	s := read(t, `services: {web: {calls: [db]}, db: {queue: 5}, "a.b [=]": {}}`+asked,
		"services.web.calls[db].timeout=2s", "services.web.calls[db].limit=3", "services.db.queue.order=lifo", `services["a.b [=]"].workers=4`)
	all := services.SystemOf(s).Services
	require.Equal(t, model.Call{To: "db", Timeout: 2 * time.Second, Limit: 3}, all[0].Calls[0].Calls[0])
	require.Equal(t, model.Queue{Limit: new(5), Order: model.LIFO}, all[1].Queue)
	require.Equal(t, 4, all[2].Workers)
	require.Contains(t, s.Names()["services"], "web", "formulas see the section")
}

func TestAProtocolOfOnesOwnKeepsItsName(t *testing.T) {
	own := kv.Protocol()
	own.Name = "services"
	c, err := scenario.NewCatalog(services.Beside([]declare.Protocol{own}), nil)
	require.NoError(t, err)
	_, err = c.Read("x.yaml", []byte("protocol: services\nnodes: 1"+asked))
	require.NoError(t, err)
}
