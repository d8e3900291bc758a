package simtest

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// tickingEcho sends a message at each tick, and may answer every message.
type tickingEcho struct{ answers bool }

func (p *tickingEcho) Init(env *sim.Env) { env.After(10*time.Millisecond, nil) }

func (p *tickingEcho) Timeout(env *sim.Env, _ any) {
	env.Broadcast(0)
	p.Init(env)
}

func (p *tickingEcho) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if p.answers {
		env.Send(from, m)
	}
}

func TestOnlyAStormEndsTheWaitForLivenessEarly(t *testing.T) {
	long.Only(t, "runs several hundred thousand events")
	never := errors.New("never")
	for _, answers := range []bool{false, true} {
		h, err := newHunter(sim.Config{
			Nodes:      2,
			New:        func(sim.NodeID) sim.Process { return &tickingEcho{answers} },
			Properties: []sim.Property{{Name: "done", Mode: sim.Eventually, Check: func(sim.View) error { return never }}},
		}, HuntOptions{TimeScale: 100 * time.Millisecond, Settle: 5 * time.Minute})
		require.NoError(t, err)
		a, err := h.run(h.trialOf(1), watch{})
		require.NoError(t, err)
		require.Equal(t, answers, h.overran(a))
		require.Less(t, a.res.Events, uint64(maxHuntEvents/10))
	}
}

// The messages of a resender.
type (
	backlog struct{ Entries []int }
	refusal struct{}
	receipt struct{}
)

// resender n0 sends its unacknowledged entries at each heartbeat, and again at each refusal. After two restarts, n1 refuses them
// forever. Every heartbeat then starts one more endless exchange, and the messages grow.
type resender struct {
	entries  []int
	Receipts int
}

func (p *resender) Init(env *sim.Env) { p.Timeout(env, nil) }

func (p *resender) Timeout(env *sim.Env, _ any) {
	if env.ID() == 0 {
		p.entries = append(p.entries, len(p.entries))
		env.Send(1, backlog{p.entries})
		env.After(50*time.Millisecond, nil)
	}
}

func (p *resender) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m.(type) {
	case backlog:
		if env.Incarnation() >= 2 {
			env.Send(from, refusal{})
		} else {
			env.Send(from, receipt{})
		}
	case refusal:
		env.Send(from, backlog{p.entries})
	case receipt:
		p.entries = nil
		p.Receipts++
	}
}

var spareTheSender = HuntOptions{NeverCrash: []sim.NodeID{0}}

func resenders() sim.Config {
	newReceipt := sim.Property{Name: "a new receipt", Mode: sim.Eventually, Fresh: func() func(sim.View) error {
		before := 0
		return func(v sim.View) error {
			receipts := v.Process(0).(*resender).Receipts
			if !v.FaultsEnded() {
				before = receipts
			}
			if receipts == before {
				return errors.New("no new receipt")
			}
			return nil
		}
	}}
	return sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &resender{} }, Properties: []sim.Property{newReceipt}}
}

func TestEndlessExchangeIsReportedWithItsMessages(t *testing.T) {
	report, _ := huntWith(resenders(), spareTheSender, harness.Request{})
	require.Regexp(t, `(?s)^undecided: seed \d+ .*go in circles.*gets refusal from n1: sends backlog.*replay: `, report)
}

// An earlier version waited to the end, and found a violation of liveness. Its cases keep that verdict, as do tests with a limit.
func TestOnlyNewRunsWithoutALimitStopAtGrowth(t *testing.T) {
	long.Only(t, "runs several hundred thousand events")
	o := spareTheSender
	o.Settle = 1500 * time.Millisecond
	twoRestarts := sim.Schedule{
		{Time: 1, Action: sim.Crash{Node: 1}}, {Time: 2, Action: sim.Recover{Node: 1}},
		{Time: 3, Action: sim.Crash{Node: 1}}, {Time: 4, Action: sim.Recover{Node: 1}},
	}
	verdict := func(cfg sim.Config, saved *settling) sim.Verdict {
		h, err := newHunter(cfg, o)
		require.NoError(t, err)
		style, _ := h.restore(1, &savedRun{Hunt: &savedHunt{Style: 1, Noise: adversary.Noise{Latency: time.Millisecond}, Settling: saved}})
		a, err := h.run(search.Trial{Seed: 1, Settings: style, Edited: true, Faults: twoRestarts, Until: 5}, watch{})
		require.NoError(t, err)
		return a.res.Verdict
	}
	current := &settling{StormRules: adversary.StormRules{ByGrowth: true}}
	require.Equal(t, sim.LimitReached, verdict(resenders(), current))
	require.Equal(t, sim.Liveness, verdict(resenders(), &settling{}))

	limited := resenders()
	limited.Limits.Events = maxHuntEvents
	require.Equal(t, sim.Liveness, verdict(limited, current))
}

// tokenRing passes a token around forever, and has a timer too. It is busy, but nothing multiplies.
type tokenRing struct{ Ticks int }

func (r *tokenRing) Init(env *sim.Env) {
	if env.Incarnation() == 0 {
		r.Receive(env, env.ID(), "token")
	}
	env.After(50*time.Millisecond, nil)
}

func (r *tokenRing) Timeout(env *sim.Env, _ any) {
	r.Ticks++
	env.After(50*time.Millisecond, nil)
}

func (r *tokenRing) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) { env.Send((env.ID()+1)%3, m) }

// Each run goes on for so long after its faults that the gauges judge it.
func TestBusyProtocolsAreNoStorm(t *testing.T) {
	long.Only(t, "each run has 100,000 events")
	waits := sim.Property{Name: "waits", Mode: sim.Eventually, Fresh: func() func(sim.View) error {
		var ended uint64
		return func(v sim.View) error {
			if !v.FaultsEnded() {
				ended = v.Events()
			}
			if v.Events() < ended+100_000 {
				return errors.New("not yet")
			}
			return nil
		}
	}}
	factory, err := raft.Factory(raft.Config{Servers: 5, PreVote: true, CheckQuorum: true, SnapshotEvery: 20})
	require.NoError(t, err)
	for name, cfg := range map[string]sim.Config{
		"ring": {Nodes: 3, New: func(sim.NodeID) sim.Process { return &tokenRing{} }},
		"raft": kv.WithClients(sim.Config{Nodes: 5, New: factory}, kv.Clients{Model: "none", Config: kv.ClientConfig{Tokens: true}}),
	} {
		cfg.Properties = []sim.Property{waits}
		h, err := newHunter(cfg, HuntOptions{Settle: time.Hour})
		require.NoError(t, err)
		for seed := range uint64(tier.Size(0, 8, 200)) {
			a, err := h.run(h.trialOf(seed+1), watch{})
			require.NoError(t, err)
			require.NotErrorIs(t, a.res.Err, errStorm, "%s, seed %d", name, seed+1)
		}
	}
}
