package simtest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/models/network"
	"lightcone/protocols/detector"
	"lightcone/sim"
)

func TestCertifierConfirmsTheBoundOnDelay(t *testing.T) {
	const bound = beatInterval / 2
	goesOn := sim.Property{Name: "a handler runs", Mode: sim.Eventually, Check: func(v sim.View) error {
		if v.Touched() == sim.Nobody {
			return errors.New("the step was a fault")
		}
		return nil
	}}
	hostile := sensors(3, goesOn)
	hostile.Network = sim.ConstantDelay(3 * bound)
	hostile.Faults = []sim.Fault{sim.Schedule{
		{Time: 1e6, Action: sim.Disturb{Name: "a", Loss: 0.2, Delay: time.Second}},
		{Time: 2e6, Action: sim.Hold{Name: "b"}},
		{Time: 3e6, Action: sim.Cut{Name: "c", From: []sim.NodeID{0}, To: []sim.NodeID{1}}},
	}}
	for name, o := range map[string]HuntOptions{
		"synchronous":        {ReliableLinks: true},
		"synchronous, FIFO":  {ReliableLinks: true, FIFOLinks: true, NoDuplicates: true, Also: Everyday},
		"stabilizes":         {Stabilizes: true, Also: LastingFaults},
		"stabilizes, as TCP": {Stabilizes: true, ReliableLinks: true, FIFOLinks: true, NoDuplicates: true},
	} {
		t.Run(name, func(t *testing.T) {
			o.MaxDelay = bound
			certify(t, sensors(3, goesOn), o)
			certify(t, hostile, o)
		})
	}
}

// certify requires that the runs of a hunt keep its timing model, and no stricter one.
func certify(t *testing.T, cfg sim.Config, o HuntOptions) {
	h, err := newHunter(cfg, o)
	require.NoError(t, err)
	var reachedEdge, wasUnstable bool
	for seed := range long.Size[uint64](15, 600) {
		claim := network.Claim{Delta: o.MaxDelay, GST: h.styleOf(seed).Stable, EarlyLoss: !o.ReliableLinks, FIFO: o.FIFOLinks}
		exact := network.NewCertifier(claim)
		claim.Delta = o.MaxDelay * 99 / 100
		tighter := network.NewCertifier(claim)
		fromStart := network.NewCertifier(network.Claim{Delta: o.MaxDelay})
		a, err := h.execute(h.trialOf(seed), watch{observers: []sim.Observer{exact, tighter, fromStart}})
		require.NoError(t, err)
		require.NoError(t, a.res.Err)
		require.NoError(t, exact.Err(a.res.Now), "seed %d", seed)
		reachedEdge = reachedEdge || tighter.Err(a.res.Now) != nil
		wasUnstable = wasUnstable || fromStart.Err(a.res.Now) != nil
	}
	require.True(t, reachedEdge)
	require.Equal(t, o.Stabilizes, wasUnstable)
}

func TestHuntDriftsToItsBound(t *testing.T) {
	within := func(ppm int64) sim.Config {
		cfg := sensors(3, noSensor(func(v sim.View, id sim.NodeID, _ *sensor) bool {
			const rounding = time.Microsecond
			return time.Duration(int64(v.Local(id))-int64(v.Now())).Abs() > time.Duration(int64(v.Now())*ppm/1e6)+rounding
		}))
		cfg.Faults = []sim.Fault{sim.Schedule{{Time: 1e6, Action: sim.Drift{Name: "own", PPM: 6000}}}}
		return cfg
	}
	require.False(t, someSeedFails(t, seedsToPass(), within(10_000), HuntOptions{MaxDrift: 10_000, NoReboots: true}))
	require.True(t, someSeedFails(t, seedsToFail, within(9_900), HuntOptions{MaxDrift: 10_000, NoReboots: true}))
}

func TestDetectorNeedsItsSafeTimeout(t *testing.T) {
	long.Only(t, "whole hunts")
	const interval = 100 * time.Millisecond
	for _, o := range []HuntOptions{
		{MaxDelay: 50 * time.Millisecond, BoundedClocks: true},
		{MaxDelay: 4 * time.Millisecond, MaxDrift: 10_000}, // neither the delay nor the drift is enough alone
		{MaxDelay: 300 * time.Millisecond, MaxDrift: 100_000},
	} {
		t.Run(fmt.Sprint(o.MaxDelay), func(t *testing.T) {
			o.ReliableLinks = true
			// A slow clock sends a fast heartbeat and then a slow one, and a fast clock measures the gap.
			drift := float64(o.MaxDrift) / 1e6
			safe := time.Duration((float64(interval)/(1-drift)+float64(o.MaxDelay))*(1+drift)) + 2
			withTimeout := func(timeout time.Duration) sim.Config {
				c := detector.Config{Algorithm: detector.Timeout, Pairs: detector.All, Interval: interval, Timeout: timeout}
				return sim.Config{
					Nodes:      3,
					New:        func(sim.NodeID) sim.Process { return detector.New(c) },
					Properties: []sim.Property{detector.StrongAccuracy(0, safe)},
				}
			}
			require.True(t, someSeedFails(t, seedsToFail, withTimeout(safe*95/100), o))
			require.False(t, someSeedFails(t, seedsToPass(), withTimeout(safe), o))
		})
	}
}

func TestPropertyCanReadTheStabilizationTime(t *testing.T) {
	connectedFrom := func(start func(sim.View) sim.Time) sim.Config {
		return sensors(2, sim.Property{Name: "connected", Check: func(v sim.View) error {
			if v.Now() >= start(v) && !v.Linked(0, 1) {
				return errors.New("the link is down")
			}
			return nil
		}})
	}
	o := HuntOptions{MaxDelay: time.Millisecond, Stabilizes: true}
	require.False(t, someSeedFails(t, seedsToPass(), connectedFrom(StabilizationTime), o))
	require.True(t, someSeedFails(t, seedsToFail, connectedFrom(func(v sim.View) sim.Time { return StabilizationTime(v) / 2 }), o))
}

func TestPausesEndAtTheStabilizationTime(t *testing.T) {
	runningFrom := func(start func(sim.View) sim.Time) sim.Config {
		return sensors(2, sim.Property{Name: "running", Check: func(v sim.View) error {
			if v.Now() >= start(v) && (v.Paused(0) || v.Paused(1)) {
				return errors.New("a node is paused")
			}
			return nil
		}})
	}
	atOnce := func(sim.View) sim.Time { return 0 }
	o := HuntOptions{MaxDelay: time.Millisecond, Stabilizes: true}
	require.True(t, someSeedFails(t, seedsToFail, runningFrom(atOnce), o))
	require.False(t, someSeedFails(t, seedsToPass(), runningFrom(StabilizationTime), o))
	o.Also = Pauses
	require.True(t, someSeedFails(t, seedsToFail, runningFrom(StabilizationTime), o))
}
