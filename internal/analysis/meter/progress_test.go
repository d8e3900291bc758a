package meter_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// bridged is a Raft cluster in which only n4 can reach a majority from 5 s on. With Pre-Vote alone, n4 keeps hearing
// from the old leader, which can commit nothing, and never starts an election.
func bridged(t *testing.T, checkQuorum bool, clients int) (sim.Config, *meter.Progress) {
	p := raft.Protocol()
	params := p.Params().(*raft.Params)
	params.PreVote, params.CheckQuorum = true, checkQuorum
	in, err := p.Build(params, 5)
	require.NoError(t, err)
	cut := func(name string, from sim.NodeID, to ...sim.NodeID) sim.At {
		return sim.At{Time: sim.Time(5 * time.Second), Action: sim.Cut{Name: name, From: []sim.NodeID{from}, To: to}}
	}
	cfg := sim.Config{
		Nodes: 5 + clients, Until: sim.Time(30 * time.Second), Properties: in.Properties,
		Faults: []sim.Fault{sim.Schedule{cut("a", 0, 1, 2, 3), cut("b", 1, 2, 3), cut("c", 2, 3)}},
		New: func(id sim.NodeID) sim.Process {
			if id < 5 {
				return in.New(id)
			}
			return kv.NewClient(kv.ClientConfig{Servers: 5, Timeout: 300 * time.Millisecond, Workload: kv.Plain{Keys: 3, Think: 50 * time.Millisecond, Gets: 1}, Retry: kv.Fixed{Wait: 20 * time.Millisecond}})
		},
	}
	return cfg, meter.NewProgress(in, 5)
}

// If the service stalls when it is required to work, the run ends. That holds for every world created from the
// configuration.
func TestAServiceThatStandsStillIsAViolation(t *testing.T) {
	for _, clients := range []int{0, 1} {
		cfg, progress := bridged(t, false, clients)
		progress.Attach(&cfg)
		for range 2 {
			w, err := sim.New(cfg)
			require.NoError(t, err)
			r := w.Run()
			require.Equal(t, sim.Violation, r.Verdict)
			require.ErrorContains(t, r.Err, "no server could serve from about 5")
			require.Less(t, r.Now, cfg.Until)
		}
		cfg, progress = bridged(t, true, clients)
		progress.Attach(&cfg)
		w, err := sim.New(cfg)
		require.NoError(t, err)
		require.Equal(t, sim.Pass, w.Run().Verdict, "with CheckQuorum the old leader steps down")
	}
}

// With GoesOn, the check reports when the service recovered. A fork is not checked, and does not affect the result.
func TestAStandstillThatEnds(t *testing.T) {
	cfg, progress := bridged(t, false, 1)
	cfg.Faults = append(cfg.Faults, sim.Schedule{{Time: sim.Time(25 * time.Second), Action: sim.Heal{}}})
	progress.GoesOn = true
	progress.Attach(&cfg)
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(sim.Time(10*time.Second)))
	fork, err := w.Fork()
	require.NoError(t, err)
	require.False(t, fork.Run().Failed())
	require.False(t, progress.Judged(), "of the world itself nothing is judged in 10 s")
	require.False(t, w.Run().Failed())
	v, why := progress.Verdict(w.Now(), nil)
	require.Equal(t, sim.Liveness, v)
	require.Regexp(t, `from about 5(\.\d)?s to 25(\.\d)?s, although`, why)
}

// Progress is not required if all messages take longer than the election timeout, or if the protocol makes no such
// guarantee.
func TestNothingIsPromised(t *testing.T) {
	cfg, progress := bridged(t, false, 0)
	cfg.Network, cfg.Faults = sim.ConstantDelay(400*time.Millisecond), nil
	progress.Attach(&cfg)
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.False(t, w.Run().Failed())
	v, why := progress.Verdict(w.Now(), nil)
	require.Equal(t, sim.Unseen, v)
	require.Contains(t, why, "100% of the messages between servers are lost or take longer")

	in, err := raft.Protocol().Build(raft.Protocol().Params(), 3)
	require.NoError(t, err)
	in.Progress = nil
	require.Nil(t, meter.NewProgress(in, 3))
	before := cfg
	meter.NewProgress(in, 3).Attach(&cfg)
	require.Len(t, cfg.Observers, len(before.Observers))
}
