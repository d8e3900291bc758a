package explore_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// tickingBackup counts ticks. Node 0 sends a heartbeat at every second tick, and node 1 takes over after a silence.
type tickingBackup struct {
	timeout   int // in ticks
	ticks     int
	takeovers int
}

func (p *tickingBackup) Init(env *sim.Env)                         { env.After(time.Second, "tick") }
func (p *tickingBackup) Receive(*sim.Env, sim.NodeID, sim.Message) { p.ticks = 0 }

func (p *tickingBackup) Timeout(env *sim.Env, tag any) {
	env.After(time.Second, tag)
	p.ticks++
	switch {
	case env.ID() == 0 && p.ticks == 2:
		p.ticks = 0
		env.Broadcast("heartbeat")
	case p.ticks == p.timeout:
		p.ticks = 0
		p.takeovers++
		env.Persist("takeovers", p.takeovers)
	}
}

func TestTicksExplore(t *testing.T) {
	search := func(timeout, maxTakeovers int, timers map[string]int) *explore.Result {
		cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &tickingBackup{timeout: timeout} }}
		cfg.Properties = []sim.Property{{Name: "few takeovers", Check: func(v sim.View) error {
			if p, up := v.Process(1).(*tickingBackup); up && p.takeovers > maxTakeovers {
				return errors.New("n1 has taken over")
			}
			return nil
		}}}
		r, err := explore.Search(cfg, explore.Options{Untimed: true, Bounds: explore.Bounds{Timeouts: 3}, Timers: timers})
		require.NoError(t, err)
		return r
	}

	const beyondEveryRun = 1000
	r := search(beyondEveryRun, 0, nil)
	require.Equal(t, sim.Undecided, r.Verdict)
	require.ErrorContains(t, r.Err(), `the bound went to ticks: timer "tick" fired 3 times in a row`)

	// Both fixes in that message find the bug.
	require.Equal(t, sim.Violation, search(2, 0, nil).Verdict)
	require.Equal(t, sim.Violation, search(10, 0, map[string]int{"tick": 10}).Verdict)

	r = search(3, beyondEveryRun, nil)
	require.NoError(t, r.Err(), "the timeout has expired within the bound")
	require.Contains(t, r.Fixed, `each tick of timer "tick" costs a timeout, even if it only counts`)
}
