package findings_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/services/model"
	"lightcone/models/dist"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

const ms, second = time.Millisecond, time.Second

// open returns open-loop users, whose gaps between requests follow a distribution regardless of the responses.
type open struct{ gaps services.Law }

func (o open) Next(_ uint64, r *sim.Rand) (services.Ask, bool) {
	return services.Ask{Wait: time.Duration(o.gaps.Sample(r)), Open: true}, true
}

func exponential(mean time.Duration) dist.Dist { return dist.Exponential{Mean: float64(mean)} }
func constant(d time.Duration) dist.Dist       { return dist.Constant{Value: float64(d)} }
func calls(c ...services.Call) []services.Step { return []services.Step{{Calls: c}} }
func to(name string) services.Call             { return services.Call{To: name} }

// trial is a run of a system.
type trial struct {
	services.System
	faults               sim.Schedule
	warmUp, until, delay time.Duration
	seed                 uint64
	quick                bool
}

func system(gaps services.Law, list ...services.Service) trial {
	return trial{System: services.System{Services: list, Users: services.Users{Asks: []services.Workload{open{gaps}}}}, until: 40 * second, seed: 1}
}

// with adds a fault that starts at 10 s and, if a second action is given, ends at 15 s.
func (tr trial) with(actions ...sim.Action) trial {
	tr.faults = nil
	for i, a := range actions {
		tr.faults = append(tr.faults, sim.At{Time: sim.Time(10+5*i) * sim.Time(second), Action: a})
	}
	return tr
}

func (tr trial) slow(node sim.NodeID, factor float64) trial {
	return tr.with(sim.Slow{Name: "slow", Node: node, Factor: factor}, sim.Heal{Name: "slow"})
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (tr trial) run() *services.Record {
	m, err := services.New(tr.System)
	must(err)
	cfg := sim.Config{Seed: tr.seed, Until: sim.Time(tr.until), Network: sim.ConstantDelay(tr.delay), Faults: []sim.Fault{&tr.faults}}
	m.Configure(&cfg)
	w, err := sim.New(cfg)
	must(err)
	b := m.Books(w, cfg.Until)
	b.Paths = !tr.quick
	if tr.warmUp > 0 {
		must(w.RunUntil(sim.Time(tr.warmUp) - 1))
		b.Begin()
	}
	w.Run()
	must(w.Err())
	return b.Record()
}

func named(t *testing.T, list []result.Measure, name string) result.Measure {
	t.Helper()
	i := slices.IndexFunc(list, func(m result.Measure) bool { return m.Name == name })
	require.GreaterOrEqual(t, i, 0, name)
	return list[i]
}

// tiers is a system whose database, node 2, is 50 % utilized.
func tiers() trial {
	tr := system(exponential(10*ms),
		services.Service{Name: "web", Workers: 32, Time: exponential(2 * ms), Calls: calls(to("app"))},
		services.Service{Name: "app", Workers: 16, Time: exponential(3 * ms), Calls: calls(to("db"))},
		services.Service{Name: "db", Workers: 2, Time: exponential(10 * ms)})
	tr.Users.Call.Timeout, tr.delay = second, ms
	return tr
}

// storm sends 100 operations per second, with up to three attempts each, to a server that can handle 200.
func storm() trial {
	tr := system(constant(10*ms), services.Service{Name: "db", Time: constant(5 * ms)})
	tr.Users.Call = services.Call{Timeout: 200 * ms, Retry: kv.Fixed{Wait: 50 * ms, Attempts: 3}}
	return tr.slow(0, 10)
}

func hung() trial {
	tr := tiers().with(sim.Crash{Node: 2}, sim.Recover{Node: 2})
	tr.Services[2].Silent, tr.Users.Call.Timeout = true, 0
	return tr
}

func guarded() trial {
	tr := tiers().with(sim.Crash{Node: 2}, sim.Recover{Node: 2})
	tr.Services[1].Calls = calls(services.Call{To: "db", Timeout: 200 * ms, Breaker: &services.Breaker{Open: 4 * second}, Fallback: services.Partial})
	return tr
}

// burst sends 300 messages per second for 5 s, and 100 otherwise, to a worker that can handle 200.
func burst() trial {
	tr := system(constant(10*ms), services.Service{Name: "inbox", Messages: &services.Messages{}, Calls: calls(to("worker"))},
		services.Service{Name: "worker", Time: constant(5 * ms)})
	tr.Users.Surges = []services.Surge{{At: 10 * second, For: 5 * second, Factor: 3}}
	return tr
}

var oddNames = []string{`<b>&"it's"</b>`, "=SUM(A1,B1)", "the-service-with-a-name-that-goes-on-and-on-in-eu-west-1", "注文サービス %d", "users"}

func circles() trial {
	tr := system(exponential(20 * ms))
	for i, name := range oddNames {
		tr.Services = append(tr.Services, services.Service{Name: name, Async: true, Time: exponential(3 * ms), Errors: 0.01,
			Calls: calls(services.Call{To: oddNames[(i+1)%5], Chance: new(0.6)}, services.Call{To: oddNames[i/2], Chance: new(0.1)})})
	}
	return tr
}

// twenty is a tree of services with the given fan-out, in which every other leaf calls the last service.
func twenty(fan int) trial {
	tr := system(exponential(50 * ms))
	for i := range 20 {
		var list []services.Call
		for j := fan*i + 1; j <= fan*(i+1) && j < 19; j++ {
			list = append(list, to(fmt.Sprint("s", j)))
		}
		if list == nil && i%2 == 0 {
			list = append(list, to("s19"))
		}
		tr.Services = append(tr.Services, services.Service{Name: fmt.Sprint("s", i), Workers: 4, Time: exponential(5 * ms)})
		if list != nil {
			tr.Services[i].Calls = calls(list...)
		}
	}
	return tr.slow(19, 20)
}

func gallery() map[string]trial {
	late := tiers()
	late.warmUp = late.until
	return map[string]trial{"calm": tiers(), "slow": tiers().slow(2, 10), "dead": tiers().with(sim.Crash{Node: 2}), "storm": storm(), "hung": hung(),
		"guarded": guarded(), "burst": burst(), "circles": circles(), "tree": twenty(3), "fan": twenty(18), "unmeasured": late,
		"overload": system(exponential(10*ms), services.Service{Name: "db", Time: exponential(12 * ms)}),
		"deadlock": system(exponential(10*ms), services.Service{Name: "a", Time: constant(ms), Calls: calls(to("b"))},
			services.Service{Name: "b", Calls: calls(services.Call{To: "a", Chance: new(0.001)})}),
		"idle": system(constant(time.Hour), services.Service{Name: "db"})}
}
