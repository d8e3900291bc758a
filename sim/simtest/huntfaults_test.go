package simtest

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// Beat is the message of a sensor.
type Beat struct{ False bool }

func (Beat) Falsify(sim.NodeID, *sim.Rand) sim.Message { return Beat{False: true} }

const beatInterval = 10 * time.Millisecond

// sensor is a protocol that every kind of fault can affect. It reads its wall clock, writes and broadcasts on each tick.
type sensor struct {
	wall     sim.Local
	wentBack bool
	deceived bool
	torn     bool
	heard    map[sim.NodeID]bool // since the last tick
	peers    int                 // that were heard between the last two ticks
}

func (s *sensor) Init(env *sim.Env) {
	stored, _ := env.Recall("wall")
	_, s.torn = stored.(sim.Torn)
	s.wall = env.Wall()
	s.Timeout(env, nil)
}

func (s *sensor) Timeout(env *sim.Env, _ any) {
	s.wentBack = env.Wall() < s.wall
	s.wall = env.Wall()
	s.peers = len(s.heard)
	s.heard = map[sim.NodeID]bool{}
	env.Persist("wall", s.wall)
	env.Broadcast(Beat{})
	env.After(beatInterval, nil)
}

func (s *sensor) Receive(_ *sim.Env, from sim.NodeID, m sim.Message) {
	s.heard[from] = true
	s.deceived = m.(Beat).False
}

func sensors(nodes int, properties ...sim.Property) sim.Config {
	return sim.Config{Nodes: nodes, New: func(sim.NodeID) sim.Process { return &sensor{} }, Properties: orNoPanics(properties)}
}

// noSensor returns the invariant that no node that is up has a symptom.
func noSensor(symptom func(sim.View, sim.NodeID, *sensor) bool) sim.Property {
	return sim.Property{Name: "no symptom", Check: func(v sim.View) error {
		for id := range sim.NodeID(v.Nodes()) {
			if s, up := v.Process(id).(*sensor); up && symptom(v, id, s) {
				return fmt.Errorf("%v has the symptom", id)
			}
		}
		return nil
	}}
}

// someSeedFails reports whether one of the first seeds of a hunt fails. It is much cheaper than a hunt with a report.
func someSeedFails(t *testing.T, seeds uint64, cfg sim.Config, o HuntOptions) bool {
	t.Helper()
	h, err := newHunter(cfg, o)
	require.NoError(t, err)
	for seed := range seeds {
		a, err := h.execute(h.trialOf(seed), watch{})
		require.NoError(t, err)
		if a.failed() {
			t.Log(a.failure())
			return true
		}
	}
	return false
}

// The seeds in which a test expects a failure, and those in which it expects none.
const seedsToFail = 1000

func seedsToPass() uint64 { return long.Size[uint64](39, 1000) }

// only returns the options that allow some faults of FaultSet, and no others.
func only(faults FaultSet) HuntOptions {
	return HuntOptions{
		Also:         faults &^ Everyday,
		NoPauses:     faults&Pauses == 0,
		NoWallSteps:  faults&WallSteps == 0,
		NoSlowWrites: faults&SlowWrites == 0,
	}
}

func TestHuntInjectsEachFaultOnlyIfAllowed(t *testing.T) {
	for _, c := range []struct {
		fault, similar FaultSet // similar faults have the same symptom
		symptom        func(sim.View, sim.NodeID, *sensor) bool
	}{
		{Pauses, 0, func(v sim.View, id sim.NodeID, _ *sensor) bool { return v.Paused(id) }},
		{WallSteps, 0, func(_ sim.View, _ sim.NodeID, s *sensor) bool { return s.wentBack }},
		{SlowWrites, TornWrites, func(v sim.View, id sim.NodeID, _ *sensor) bool { return v.Unsynced(id) > 2 }},
		{TornWrites, 0, func(v sim.View, id sim.NodeID, s *sensor) bool { return s.torn && !v.LostData(id) }},
		{LostDisks, CorruptDisks, func(v sim.View, id sim.NodeID, _ *sensor) bool { return v.LostData(id) }},
		{CorruptDisks, TornWrites, func(_ sim.View, _ sim.NodeID, s *sensor) bool { return s.torn }},
		{Lies, 0, func(_ sim.View, _ sim.NodeID, s *sensor) bool { return s.deceived }},
	} {
		t.Run(c.fault.String(), func(t *testing.T) {
			cfg := sensors(3, noSensor(c.symptom))
			require.True(t, someSeedFails(t, seedsToFail, cfg, only(c.fault)))
			require.False(t, someSeedFails(t, seedsToPass(), cfg, only(allFaults&^c.fault&^c.similar)))
			if long.Size(false, true) {
				o := only(c.fault)
				replayed, _ := huntWith(cfg, o, reproOf(t, quickHunt(cfg, o)))
				require.Regexp(t, "^still failing", replayed)
			}
		})
	}
}

func TestWallStepsLeaveBoundedClocksAlone(t *testing.T) {
	o := HuntOptions{BoundedClocks: true, NoReboots: true}
	wentBack := noSensor(func(_ sim.View, _ sim.NodeID, s *sensor) bool { return s.wentBack })
	jumped := noSensor(func(v sim.View, id sim.NodeID, _ *sensor) bool { return v.Local(id) != sim.Local(v.Now()) })
	require.True(t, someSeedFails(t, seedsToFail, sensors(3, wentBack), o))
	require.False(t, someSeedFails(t, seedsToPass(), sensors(3, jumped), o))
}

func atMostFaulty(most int) sim.Property {
	return sim.Property{Name: "few are faulty", Check: func(v sim.View) error {
		count := 0
		for id := range sim.NodeID(v.Nodes()) {
			if v.Lied(id) || v.LostData(id) {
				count++
			}
		}
		if count > most {
			return fmt.Errorf("%d nodes are faulty", count)
		}
		return nil
	}}
}

func TestMaxFaultyBoundsLiarsAndLostDataTogether(t *testing.T) {
	require.False(t, someSeedFails(t, seedsToPass(), sensors(3, atMostFaulty(1)), HuntOptions{Also: allFaults}))
	two := HuntOptions{Also: allFaults, MaxFaulty: 2}
	require.True(t, someSeedFails(t, seedsToFail, sensors(3, atMostFaulty(1)), two))
	require.False(t, someSeedFails(t, seedsToPass(), sensors(3, atMostFaulty(2)), two))

	own := sensors(3, atMostFaulty(1))
	own.Faults = []sim.Fault{sim.Schedule{{Time: 5e6, Action: sim.LoseDisk{Node: 0}}, {Time: 6e6, Action: sim.Rot{Node: 1}}}}
	require.True(t, someSeedFails(t, 10, own, HuntOptions{Also: LostDisks}), "the default does not limit Config.Faults")
	require.False(t, someSeedFails(t, 10, own, HuntOptions{Also: LostDisks, MaxFaulty: 1}))
}

// hearsQuorum is the goal that each node hears a quorum, which includes itself. It goes on holding for a while after a fault.
func hearsQuorum(size int) sim.Property {
	return sim.Property{Name: "quorum", Mode: sim.Eventually, Check: func(v sim.View) error {
		for id := range sim.NodeID(v.Nodes()) {
			if s, up := v.Process(id).(*sensor); up && !v.Excused(id) && s.peers+1 < size {
				return errors.New("a node hears no quorum")
			}
		}
		return nil
	}}
}

func TestLastingFaultsRequireProgressOfAMajority(t *testing.T) {
	for name, c := range map[string]struct {
		quorum  int
		options HuntOptions
		fails   bool
	}{
		"four of five":       {4, HuntOptions{Also: LastingFaults}, true},
		"only by cuts":       {4, HuntOptions{Also: LastingFaults, NoCrashes: true}, true},
		"only by crashes":    {4, HuntOptions{Also: LastingFaults, ReliableLinks: true}, true},
		"only by lies":       {5, HuntOptions{Also: LastingFaults | Lies, ReliableLinks: true, NoCrashes: true}, true},
		"a majority":         {3, HuntOptions{Also: allFaults &^ Lies}, false},
		"crash-stop":         {3, HuntOptions{Also: LastingFaults, NoRestarts: true, MaxDown: 2}, false},
		"within MaxDown":     {4, HuntOptions{Also: LastingFaults, MaxDown: 1}, false},
		"a Byzantine quorum": {4, HuntOptions{Also: LastingFaults | Lies}, false},
		"not requested":      {5, HuntOptions{Also: allFaults &^ LastingFaults}, false},
	} {
		t.Run(name, func(t *testing.T) {
			seeds := seedsToPass()
			if c.fails {
				seeds = seedsToFail
			}
			require.Equal(t, c.fails, someSeedFails(t, seeds, sensors(5, hearsQuorum(c.quorum)), c.options))
		})
	}
}

func TestReportNamesTheLastingFault(t *testing.T) {
	o := HuntOptions{Also: LastingFaults, ReliableLinks: true, Settle: 5 * beatInterval}
	cfg := sensors(3, hearsQuorum(3))
	report := quickHunt(cfg, o)
	require.Regexp(t, `n\d stays down; all other faults end`, report)
	down, _, _ := strings.Cut(report, " stays down")
	require.Contains(t, report, "View.Excused reports "+down[len(down)-len("n0"):]+";")
	replayed, _ := huntWith(cfg, o, reproOf(t, report))
	require.Regexp(t, "^still failing", replayed)
}

func TestSomeOutagesLastForMostOfALongRun(t *testing.T) {
	const early, long = sim.Time(15 * beatInterval), sim.Time(300 * beatInterval)
	returnsSoon := sim.Property{Name: "returns soon", Fresh: func() func(sim.View) error {
		var lastUp [3]sim.Time
		return func(v sim.View) error {
			for id := range sim.NodeID(len(lastUp)) {
				if !v.Up(id) {
					continue
				}
				if lastUp[id] < early && v.Now() > long {
					return fmt.Errorf("%v was away", id)
				}
				lastUp[id] = v.Now()
			}
			return nil
		}
	}}
	require.True(t, someSeedFails(t, seedsToFail, sensors(3, returnsSoon), HuntOptions{}))
}

func TestPassNamesWhatItLeftOut(t *testing.T) {
	logOf := func(cfg sim.Config, o HuntOptions) string {
		report, log := huntWith(cfg, o, harness.Request{Runs: 39})
		require.Empty(t, report)
		return log
	}
	cfg := sensors(3, hearsQuorum(2))
	log := logOf(cfg, HuntOptions{})
	require.Contains(t, log, "Also: TornWrites | Lies | LastingFaults")
	require.Contains(t, log, "no disk was lost")
	log = logOf(cfg, HuntOptions{Also: allFaults})
	require.Regexp(t, `(?m)^not tested: no wall clock stepped by more than \S+$`, log)
	require.NotContains(t, log, "no effect")
	require.Contains(t, logOf(cfg, HuntOptions{Also: LostDisks, NoCrashes: true}), "LostDisks had no effect")
	require.NotContains(t, logOf(counters(), HuntOptions{}), "not tested", "it has no disk, wall clock or goal")

	bounded := HuntOptions{MaxDelay: time.Millisecond}
	log = logOf(sensors(3), bounded)
	require.Contains(t, log, "sets timers, but no node was paused")
	require.NotContains(t, log, "SlowWrites")
}

func TestRequestedFaultsRepeatAsAFixedList(t *testing.T) {
	for _, o := range []HuntOptions{
		{Also: allFaults},
		{Also: allFaults, MaxFaulty: 2, MaxDelay: beatInterval, ReliableLinks: true, FIFOLinks: true, MaxDrift: 1000},
		{Also: allFaults, MaxDelay: beatInterval / 3, Stabilizes: true},
	} {
		h, err := newHunter(sensors(3, hearsQuorum(1)), o)
		require.NoError(t, err)
		var differing []uint64
		for seed := range long.Size[uint64](15, 1000) {
			trial := h.trialOf(seed)
			live, err := h.execute(trial, watch{})
			require.NoError(t, err)
			require.NoError(t, live.res.Err)

			trial.Edited = true
			trial.Faults = live.faults
			trial.Until = live.end
			replayed, err := h.execute(trial, watch{describe: true})
			require.NoError(t, err)
			if live.res.Digest != replayed.res.Digest {
				differing = append(differing, seed)
			}
		}
		// With latencies of microseconds, a fault can fall on the very nanosecond of an event, and the list may swap the two.
		require.LessOrEqual(t, len(differing), long.Size(0, 2), "seeds %v, %+v", differing, o)
	}
}

func TestHuntReportsAllInvalidBounds(t *testing.T) {
	report := quickHunt(counters(), HuntOptions{Also: 1 << 31, MaxFaulty: -1, MaxDrift: 1e6, MaxDelay: 10})
	for _, option := range []string{"Also", "MaxFaulty", "MaxDrift", "MaxDelay"} {
		require.Contains(t, report, "HuntOptions."+option+" is")
	}
	require.Contains(t, quickHunt(counters(), HuntOptions{Stabilizes: true}), "MaxDelay is 0")
}
