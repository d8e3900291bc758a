package explore_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/network"
	"lightcone/sim"
	"lightcone/sim/explore"
)

// scribe runs one part of a script at n0 in each handler. An upper-case letter is a write, and a lower-case letter is a
// message to n1.
type scribe struct {
	Script []string `explore:"-"`
	Next   int
	Got    string
}

func (s *scribe) Clone() sim.Process { return new(*s) }

func (s *scribe) Init(env *sim.Env) {
	if env.ID() == 0 && env.Incarnation() == 0 {
		env.After(time.Millisecond, nil)
	}
}

func (s *scribe) Timeout(env *sim.Env, _ any) {
	for _, letter := range s.Script[s.Next] {
		if letter < 'a' {
			env.Persist(string(letter), true)
		} else {
			env.Send(1, string(letter))
		}
	}
	s.Next++
	if s.Next < len(s.Script) {
		env.After(time.Millisecond, nil)
	}
}

func (s *scribe) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { s.Got += m.(string) }

// scribes returns a world whose writes outlast its script, and which fails once isBad is true for what n1 has received.
func scribes(isBad func(v sim.View, got string) bool, script ...string) sim.Config {
	check := func(v sim.View) error {
		if s, ok := v.Process(1).(*scribe); ok && isBad(v, s.Got) {
			return errBadOrder(s.Got)
		}
		return nil
	}
	return sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &scribe{Script: script} },
		Disk:       sim.LatentDisk{Min: 5 * time.Millisecond, Max: 9 * time.Millisecond},
		Properties: []sim.Property{{Name: "good", Check: check}},
	}
}

type errBadOrder string

func (e errBadOrder) Error() string { return "n1 got " + string(e) }

func isUnsorted(_ sim.View, got string) bool { return !slices.IsSorted([]byte(got)) }

func TestMessageWaitsBehindOneThatWaitsForAWrite(t *testing.T) {
	for name, c := range map[string]struct {
		set  func(*sim.Config, *explore.Options)
		want sim.Verdict
	}{
		"no order":     {func(*sim.Config, *explore.Options) {}, sim.Violation},
		"Config.FIFO":  {func(c *sim.Config, _ *explore.Options) { c.FIFO = true }, sim.Pass},
		"Options.FIFO": {func(_ *sim.Config, o *explore.Options) { o.FIFO = true }, sim.Pass},
		"network.FIFO": {func(c *sim.Config, _ *explore.Options) { c.Network = network.Loss{Inner: &network.FIFO{}} }, sim.Pass},
	} {
		t.Run(name, func(t *testing.T) {
			inBothSearches(t, func(t *testing.T, o explore.Options) {
				cfg := scribes(isUnsorted, "Aa", "b", "Bc", "d")
				o.Budget.Crashes = 1
				c.set(&cfg, &o)
				require.Equal(t, c.want, search(t, cfg, o).Verdict)
			})
		})
	}
}

// The message b waits behind a, and so for the write A, but not for the write B.
func TestFIFODoesNotHideAMissingBarrier(t *testing.T) {
	precedes := func(key string) func(sim.View, string) bool {
		return func(v sim.View, got string) bool {
			_, isDurable := v.Durable(0, key)
			return got == "ab" && !isDurable
		}
	}
	for key, want := range map[string]sim.Verdict{"A": sim.Pass, "B": sim.Violation} {
		inBothSearches(t, func(t *testing.T, o explore.Options) {
			cfg := scribes(precedes(key), "Aa", "B", "b")
			cfg.FIFO = true
			require.Equal(t, want, search(t, cfg, o).Verdict, key)
		})
	}
}
