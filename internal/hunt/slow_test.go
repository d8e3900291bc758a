package hunt

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/search/slow"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// metronome has one periodic timer.
type metronome struct{}

func (metronome) Init(env *sim.Env)                         { env.After(env.Rand().Duration(1, time.Millisecond), nil) }
func (metronome) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (m metronome) Timeout(env *sim.Env, _ any)             { m.Init(env) }

// huntWithSlowSeed hunts five seeds on the fake clock of package synctest. A property is slow in one seed, and fails in another.
func huntWithSlowSeed(t *testing.T, workers int, slowSeed, failingSeed uint64) *Hunted {
	check := func(v sim.View) error {
		switch v.Seed() {
		case slowSeed:
			time.Sleep(time.Second)
		case failingSeed:
			return errors.New("it does not hold")
		}
		return nil
	}
	build := func(struct{}, int) (declare.Instance, error) {
		start := func(sim.NodeID) sim.Process { return metronome{} }
		return declare.Instance{New: start, Properties: []sim.Property{{Name: "steady", Check: check}}}, nil
	}
	catalog, err := scenario.NewCatalog([]declare.Protocol{declare.Of(struct{}{}, build, declare.Protocol{Name: "metronome"})}, nil)
	require.NoError(t, err)
	s, err := catalog.Read("a.yaml", []byte("protocol: metronome\nnodes: 1\nduration: 100ms\n"))
	require.NoError(t, err)

	began := time.Now()
	watch := &slow.Watch{Limit: slow.DefaultLimit, Clock: func() time.Duration { return time.Since(began) }}
	found, err := (&Hunt{Scenario: s, First: 1, Last: 5, Workers: workers, Slow: watch}).Run()
	require.NoError(t, err)
	return found
}

func TestAbandonedSeedIsUndecided(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const noSeed = 0
		found := huntWithSlowSeed(t, 1, 2, noSeed)
		require.Equal(t, sim.Undecided, found.Verdict())
		require.Equal(t, 4, found.Runs[sim.Pass])
		require.Regexp(t, `^seed 2 did not finish, .* abandoned after 3[01]s; property "steady" took 100 % of the time, in \d+ calls$`, found.Notes()[0])
	})
}

func TestFailureAfterASlowSeedIsFound(t *testing.T) {
	for _, workers := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			found := huntWithSlowSeed(t, workers, 1, 4)
			require.Equal(t, uint64(4), found.Failures[0].Seed)
			require.Contains(t, found.Notes()[0], "seed 1 did not finish")
		})
	}
}
