package clock

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// berkeleyRun returns the clocks' errors at the end of a run that starts with the given offsets, and the number of messages.
func berkeleyRun(t *testing.T, s Sync, cfg sim.Config, offsets ...time.Duration) (errors []time.Duration, messages int) {
	t.Helper()
	s.Method = Berkeley
	cfg.Nodes = len(offsets)
	cfg.New = synced(s, 0)
	cfg.Strict = true
	if cfg.Clock == nil {
		cfg.Clock = func(id sim.NodeID, _ *sim.Rand) sim.Clock { return Offset(offsets[id]) }
	}
	if cfg.Until == 0 {
		cfg.Until = sim.Time(10 * time.Second) // one round
	}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	r := w.Run()
	require.NoError(t, r.Err)
	for id := range sim.NodeID(cfg.Nodes) {
		errors = append(errors, time.Duration(w.View().Wall(id))-time.Duration(r.Now))
	}
	return errors, int(r.Stats.Sent)
}

func all(n int, d time.Duration) []time.Duration { return slices.Repeat([]time.Duration{d}, n) }

func TestBerkeleyAveragesWithoutOutliers(t *testing.T) {
	const m = time.Minute
	for name, c := range map[string]struct {
		tolerance time.Duration
		offsets   []time.Duration
		want      time.Duration
	}{
		"Tanenbaum and van Steen: 3:00, 3:25 and 2:50 become 3:05": {0, []time.Duration{0, 25 * m, -10 * m}, 5 * m},

		"a faulty clock is left out":      {0, []time.Duration{0, 25 * m, -10 * m, 545 * m}, 5 * m},
		"it would spoil the plain mean":   {1000 * m, []time.Duration{0, 25 * m, -10 * m, 545 * m}, (25 - 10 + 545) * m / 4},
		"the master is the outlier":       {0, []time.Duration{-600 * m, 2 * m, 4 * m}, 3 * m},
		"exactly the tolerance is enough": {10 * m, []time.Duration{0, 10 * m}, 5 * m},
		"a tie moves the master least":    {m, []time.Duration{0, -10 * m, 10 * m}, 0},
		"a chain is not one set":          {10 * m, []time.Duration{0, 8 * m, 16 * m, 18 * m}, 14 * m},
		"one node":                        {0, []time.Duration{m}, m},
	} {
		t.Run(name, func(t *testing.T) {
			n := len(c.offsets)
			errors, messages := berkeleyRun(t, Sync{Tolerance: c.tolerance}, sim.Config{Network: ways(70*ms, 70*ms)}, c.offsets...)
			require.Equal(t, all(n, c.want), errors)
			require.Equal(t, 3*(n-1), messages)
		})
	}
}

// With delays from lo to hi, a reading errs by at most (hi - lo) / 2, so two clocks end up at most hi - lo apart.
func TestBerkeleySkewBoundHoldsAndIsTight(t *testing.T) {
	const lo, hi = 5 * ms, 15 * ms
	skew := func(cfg sim.Config) time.Duration {
		errors, _ := berkeleyRun(t, Sync{Every: time.Minute}, cfg, 0, time.Second, -time.Second, 3*time.Second)
		return slices.Max(errors) - slices.Min(errors)
	}
	for seed := range uint64(100) {
		require.LessOrEqual(t, skew(sim.Config{Seed: seed, Network: uniform(lo, hi)}), hi-lo)
	}
	opposite := route(func(p *sim.Packet, _ *sim.Rand) []time.Duration {
		if p.To == 1 || p.From == 2 {
			return []time.Duration{hi}
		}
		return []time.Duration{lo}
	})
	require.Equal(t, hi-lo, skew(sim.Config{Network: opposite}))

	const rho = 100 * PPM
	drifting := sim.Config{Network: opposite, Until: sim.Time(10*time.Minute - 1)}
	drifting.Clock = clockOf(Drift{By: -rho}, Drift{By: rho}, Perfect{})
	require.InDelta(t, float64(SkewBound(hi-lo, rho, time.Minute)), float64(skew(drifting)), float64(20*time.Microsecond))
}

func TestBerkeleyUnderMessageFaults(t *testing.T) {
	const s = time.Second
	// altered gives one message on the link from n0 to n1 other delays. Without retries, queries and adjustments alternate there.
	altered := func(nth int, delays ...time.Duration) route {
		sent := 0
		return func(p *sim.Packet, _ *sim.Rand) []time.Duration {
			if p.To == 1 {
				sent++
			}
			if p.To == 1 && sent == nth {
				return delays
			}
			return []time.Duration{ms}
		}
	}
	for name, c := range map[string]struct {
		network route
		want    time.Duration
	}{
		"a lost query is repeated":         {altered(1), 3 * s},
		"a duplicate query":                {altered(1, ms, 2*ms), 3 * s},
		"a duplicate adjustment":           {altered(2, ms, 2*ms), 3 * s},
		"a lost adjustment":                {altered(2), (3 + 9 + 3) * s / 3}, // the second round averages 3, 9 and 3
		"an adjustment after the next one": {altered(2, 11*s), (3 + 9 + 3) * s / 3},
		"an adjustment in the next round":  {altered(2, 10*s-ms/2), (3 + 9 + 3) * s / 3},
	} {
		t.Run(name, func(t *testing.T) {
			errors, _ := berkeleyRun(t, Sync{Every: 10 * s}, sim.Config{Network: c.network, Until: sim.Time(15 * s)}, 0, 9*s, 0)
			require.Equal(t, all(3, c.want), errors)
		})
	}
}

func TestBerkeleyUnderCrashes(t *testing.T) {
	const s = time.Second
	errorsWith := func(every time.Duration, faults ...sim.At) []time.Duration {
		cfg := sim.Config{Network: ways(ms, ms), Until: sim.Time(30 * s), Faults: []sim.Fault{sim.Schedule(faults)}}
		errors, _ := berkeleyRun(t, Sync{Every: every}, cfg, 0, 2*s, 10*s)
		return errors
	}
	for _, every := range []time.Duration{300 * ms, 10 * s} {
		require.Equal(t, []time.Duration{s, s, 10 * s}, errorsWith(every, sim.At{Action: sim.Crash{Node: 2}}), "the others go on")
	}
	midRound := sim.At{Time: sim.Time(ms), Action: sim.Crash{Node: 0}}
	require.Equal(t, []time.Duration{0, 2 * s, 10 * s}, errorsWith(10*s, midRound), "nobody replaces the master")
	require.Equal(t, all(3, 4*s), errorsWith(10*s, midRound, sim.At{Time: sim.Time(s), Action: sim.Recover{Node: 0}}))
}

// All clocks are perfect and both directions take equally long, so any reply that is used must give a correction of 0.
func TestReplyThatWaitedForAPauseIsDiscarded(t *testing.T) {
	for method, asker := range map[Method]sim.NodeID{Cristian: 1, NTP: 1, Berkeley: 0} {
		t.Run(method.String(), func(t *testing.T) {
			var corrections []time.Duration
			collect := sim.ObserverFunc(func(e *sim.Event) {
				if c, ok := e.Value.(Correction); ok && e.Node == 1 {
					corrections = append(corrections, c.By)
				}
			})
			pause := sim.Schedule{
				{Time: sim.Time(5 * ms), Action: sim.Pause{Node: asker}},
				{Time: sim.Time(20 * time.Second), Action: sim.Resume{Node: asker}},
			}
			w, err := sim.New(sim.Config{
				Nodes:     2,
				New:       synced(Sync{Method: method, Every: time.Minute, Timeout: 100 * ms}, 0),
				Network:   ways(10*ms, 10*ms),
				Faults:    []sim.Fault{pause},
				Observers: []sim.Observer{collect},
				Until:     sim.Time(30 * time.Second),
			})
			require.NoError(t, err)
			require.NoError(t, w.Run().Err)
			require.Equal(t, []time.Duration{0}, corrections, "only the second try counts")
		})
	}
}

// n2 is down, so every round lasts until its timeout. No message to n1 is lost.
func TestBerkeleyAdjustsInEveryRoundDespiteALongTimeout(t *testing.T) {
	const rounds = 100
	for _, timeout := range []time.Duration{500 * ms, 900 * ms, 999 * ms, time.Second} {
		adjusted := 0
		count := sim.ObserverFunc(func(e *sim.Event) {
			if _, ok := e.Value.(Correction); ok && e.Node == 1 {
				adjusted++
			}
		})
		cfg := sim.Config{
			Network:   uniform(5*ms, 15*ms),
			Faults:    []sim.Fault{sim.Schedule{{Action: sim.Crash{Node: 2}}}},
			Observers: []sim.Observer{count},
			Until:     sim.Time(rounds*time.Second + 100*ms),
		}
		berkeleyRun(t, Sync{Every: time.Second, Timeout: timeout, Tries: 1}, cfg, 0, 0, 0)
		require.Equal(t, rounds, adjusted, "timeout %v", timeout)
	}
}

func TestDistantNodeIsReadAgainAfterALostQuery(t *testing.T) {
	complete := 0
	count := sim.ObserverFunc(func(e *sim.Event) {
		if r, ok := e.Value.(Round); ok && len(r.Readings) == 3 {
			complete++
		}
	})
	net := route(func(p *sim.Packet, _ *sim.Rand) []time.Duration {
		switch {
		case p.To == 2 && p.Now == sim.Time(3*time.Second):
			return []time.Duration{time.Hour}
		case p.To == 2 || p.From == 2:
			return []time.Duration{350 * ms}
		}
		return []time.Duration{100 * ms}
	})
	cfg := sim.Config{Network: net, Observers: []sim.Observer{count}, Until: sim.Time(100 * time.Second)}
	berkeleyRun(t, Sync{Every: time.Second, Timeout: 900 * ms, Tries: 1}, cfg, 0, 0, 0)
	if complete != 99 {
		t.Errorf("%d rounds read every node, want all 100 but the one that lost a query", complete)
	}
}
