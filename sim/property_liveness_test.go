package sim_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

var errNotYet = errors.New("not yet")

// restartingRun runs three nodes that stay busy for 1,000 units, and returns the result of one liveness property.
func restartingRun(t *testing.T, p sim.Property, faults ...sim.At) sim.PropertyResult {
	t.Helper()
	p.Name = "goal"
	p.Mode = sim.Eventually
	busy := ticking(10*unit, 1000, func(*sim.Env, int) {})
	cfg := sim.Config{Nodes: 3, New: each(busy), Until: at(1000), Properties: []sim.Property{p}, Faults: []sim.Fault{sim.Schedule(faults)}}
	return run(t, cfg).Properties[0]
}

func TestLateRestartLeavesLivenessUndecidedOnlyIfItCanBeTheCause(t *testing.T) {
	never := func(sim.View) error { return errNotYet }
	blocking := func(stuck sim.NodeID) func(sim.View, sim.NodeID) error {
		return func(_ sim.View, id sim.NodeID) error {
			if id == stuck {
				return errNotYet
			}
			return nil
		}
	}
	for name, c := range map[string]struct {
		catchUp   time.Duration
		eachNode  func(sim.View, sim.NodeID) error
		restartAt int // of n1
		want      sim.Verdict
	}{
		"no time is allowed for catching up":  {restartAt: 990, want: sim.Liveness},
		"within CatchUp":                      {catchUp: 300 * unit, restartAt: 701, want: sim.Undecided},
		"exactly CatchUp before the end":      {catchUp: 300 * unit, restartAt: 700, want: sim.Liveness},
		"within the last tenth":               {catchUp: unit, restartAt: 901, want: sim.Undecided},
		"the blocked node restarted late":     {eachNode: blocking(1), restartAt: 990, want: sim.Undecided},
		"the blocked node restarted in time":  {eachNode: blocking(1), restartAt: 500, want: sim.Liveness},
		"another node than the blocked one":   {eachNode: blocking(2), restartAt: 990, want: sim.Liveness},
		"no node is blocked, but the goal is": {eachNode: blocking(sim.Nobody), restartAt: 990, want: sim.Liveness},
	} {
		p := sim.Property{Check: never, CatchUp: c.catchUp, EachNode: c.eachNode}
		r := restartingRun(t, p, after(100, sim.Crash{Node: 1}), after(c.restartAt, sim.Recover{Node: 1}))
		require.Equal(t, c.want, r.Verdict, name)
	}
}

func TestLivenessCountsTheNodesThatItExemptsAndSaysWhenItHeld(t *testing.T) {
	from := func(result error) func(sim.View) error {
		return func(v sim.View) error {
			if v.Now() < at(200) {
				return errNotYet
			}
			return result
		}
	}
	reached := func(sim.View, sim.NodeID) error { return nil }
	crashes := []sim.At{after(100, sim.Crash{Node: 1}), after(300, sim.Crash{Node: 2})}

	decided := restartingRun(t, sim.Property{Check: from(nil), EachNode: reached}, crashes...)
	require.Equal(t, 1, decided.Exempt, "n2 crashed after it had reached the goal")
	forNow := restartingRun(t, sim.Property{Check: from(sim.ErrHoldsForNow), EachNode: reached}, crashes...)
	require.Equal(t, 2, forNow.Exempt)
	require.Equal(t, at(200), forNow.Time)
	require.Equal(t, decided.Event, forNow.Event)
}

// tooHard is the error of a check that gives up.
type tooHard struct{}

func (tooHard) Error() string   { return "too hard" }
func (tooHard) Undecided() bool { return true }

func TestLivenessIsUndecidedIfItsLastCheckGivesUp(t *testing.T) {
	require.Equal(t, sim.Undecided, restartingRun(t, sim.Property{Check: func(sim.View) error { return tooHard{} }}).Verdict)
}

func TestOnlyAViolationEndsARunAndLeavesLivenessUndecided(t *testing.T) {
	for err, want := range map[error][]sim.Verdict{errNotYet: {sim.Violation, sim.Undecided}, tooHard{}: {sim.Undecided, sim.Liveness}} {
		r := run(t, sim.Config{Nodes: 1, New: cast(), Properties: []sim.Property{
			{Name: "invariant", Check: func(sim.View) error { return err }},
			{Name: "goal", Mode: sim.Eventually, Check: func(sim.View) error { return errNotYet }},
		}})
		require.Equal(t, want, []sim.Verdict{r.Properties[0].Verdict, r.Properties[1].Verdict}, err)
	}
}

func TestEachStepHasOneRoundOfChecks(t *testing.T) {
	var rounds []uint64
	var unsynced []int
	record := sim.Property{Name: "record", Check: func(v sim.View) error {
		rounds = append(rounds, v.Round())
		unsynced = append(unsynced, v.Unsynced(0))
		return nil
	}}
	run(t, sim.Config{Nodes: 1, New: cast(ticking(unit, 1, persistTick)), Disk: sim.LatentDisk{Min: unit}, Properties: []sim.Property{record}})
	require.Equal(t, []int{0, 1, 0}, unsynced, "after Init, the timer and the completion of the write")
	require.IsIncreasing(t, rounds)
}

func TestJointCheckCoversOnlyInvariantsThatDependOnChanges(t *testing.T) {
	allHold := func() func(sim.View) bool { return func(sim.View) bool { return true } }
	failing := func() func(sim.View) error { return func(sim.View) error { return errNotYet } }
	holding := func() func(sim.View) error { return func(sim.View) error { return nil } }
	verdictOf := func(p sim.Property) sim.Verdict {
		p.Name = "p"
		return run(t, sim.Config{Nodes: 1, Until: at(1), New: cast(&evenTicks{}), Properties: sim.Jointly(allHold, p)}).Properties[0].Verdict
	}
	require.Equal(t, sim.Pass, verdictOf(sim.Property{Fresh: failing, OnChange: true}), "its own check is skipped")
	require.Equal(t, sim.Violation, verdictOf(sim.Property{Fresh: failing}))
	require.Equal(t, sim.Pass, verdictOf(sim.Property{Fresh: holding, OnChange: true, Mode: sim.Sometimes}))
}

// member is a process with a fixed membership.
type member struct {
	acts
	members []sim.NodeID
}

func (p member) Membership() (uint64, []sim.NodeID) { return 1, p.members }

func TestOnlyNodesOutsideTheMembershipAreExcused(t *testing.T) {
	w := newWorld(t, sim.Config{Nodes: 3, New: each(member{members: []sim.NodeID{0, 2}})})
	w.Run()
	require.Equal(t, []bool{false, true, false}, []bool{w.View().Excused(0), w.View().Excused(1), w.View().Excused(2)})
}
