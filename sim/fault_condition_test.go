package sim_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// pulse sends a message to every peer once per unit of its own clock, and notes each message that it receives.
type pulse struct{ sent int }

func (p *pulse) Init(env *sim.Env) { env.After(unit, nil) }
func (p *pulse) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	env.Notef("%v from %v", m, from)
}
func (p *pulse) Timeout(env *sim.Env, _ any) {
	p.sent++
	env.Broadcast(p.sent)
	env.After(unit, nil)
}
func (p *pulse) Clone() sim.Process { c := *p; return &c }

func pulses(tb testing.TB, nodes int, until sim.Time, faults ...sim.At) (*recording, *sim.Result) {
	rec := &recording{}
	r := run(tb, sim.Config{Seed: 3, Nodes: nodes, New: func(sim.NodeID) sim.Process { return &pulse{} }, Until: until, Faults: []sim.Fault{sim.Schedule(faults)}, Observers: []sim.Observer{rec}})
	return rec, r
}

func ends(rec *recording) map[sim.MessageName]sim.Cause {
	m := map[sim.MessageName]sim.Cause{}
	for _, e := range rec.of(sim.Deliver, sim.Drop) {
		m[e.Name()] = e.Cause
	}
	return m
}

// jobQueue notes each message when it handles it.
var jobQueue = acts{receive: func(env *sim.Env, _ sim.NodeID, m sim.Message) { env.Note(m) }}

// writer persists each message that it receives and then acknowledges it.
type writer struct{}

func (writer) Init(env *sim.Env) {
	v, ok := env.Recall("x")
	env.Notef("start with %v %v", v, ok)
}
func (writer) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m == "ack" {
		env.Note(m)
		return
	}
	env.Persist("x", m)
	env.Send(from, "ack")
}
func (writer) Timeout(*sim.Env, any) {}
func (writer) Clone() sim.Process    { return writer{} }

func writing(t *testing.T, disk sim.Disk) (*sim.World, *recording) {
	rec := &recording{}
	return newWorld(t, sim.Config{Nodes: 2, New: each(writer{}), Disk: disk, Strict: true, Observers: []sim.Observer{rec}}), rec
}

func write(t *testing.T, w *sim.World, v any) {
	t.Helper()
	require.NoError(t, w.Inject(0, 1, v))
	require.NoError(t, w.RunUntil(w.Now().Add(4*unit)))
}

func reboot(t *testing.T, w *sim.World, rec *recording) string {
	t.Helper()
	if w.View().Up(1) {
		require.NoError(t, w.Act(sim.Crash{Node: 1}))
	}
	require.NoError(t, w.Act(sim.Recover{Node: 1}))
	notes := rec.of(sim.Note)
	return fmt.Sprint(notes[len(notes)-1].Value)
}

func TestConditionsThatCannotBe(t *testing.T) {
	for _, c := range []struct {
		act  sim.Action
		want string
	}{
		{sim.OmitSends{Node: 7, P: 2, Max: -1, Peers: []sim.NodeID{}}, "OmitSends.Node is n7, want n0 to n1\nsim: OmitSends.P is 2, want more than 0, at most 1\nsim: OmitSends.Max is -1, want at least 1, or 0 for no limit\nsim: OmitSends.Peers is empty, want at least 1 node, or nil for all"},
		{sim.OmitReceives{P: 0}, "OmitReceives.P is 0"},
		{sim.Slow{Factor: .5, Work: -1}, "Slow.Factor is 0.5, want 1 to 1e+09\nsim: Slow.Work is -1ns"},
		{sim.SlowDisk{Factor: 0}, "SlowDisk.Factor is 0"},
		{sim.Drift{PPM: 0}, "Drift.PPM is 0"},
		{sim.Disturb{Loss: 2, Delay: -1}, "Disturb.Loss is 2, want 0 to 1\nsim: Disturb.Delay is -1ns"},
		{sim.Disturb{}, "Disturb does nothing"},
		{sim.Disturb{Loss: 1, OneWay: true}, "OneWay is set but From and To are both nil"},
		{sim.Hold{To: []sim.NodeID{2}, For: -1}, "Hold.To[0] is n2, want n0 to n1\nsim: Hold.For is -1ns"},
		{sim.Block{OneWay: true}, "Block.OneWay is set but From and To are both nil"},
		{sim.LoseWrites{P: 1.5}, "LoseWrites.P is 1.5"},
		{sim.TearWrites{P: -1}, "TearWrites.P is -1"},
		{sim.FullDisk{Node: -3}, "FullDisk.Node is n-3"},
	} {
		w := newWorld(t, sim.Config{Nodes: 2, New: each(jobQueue)})
		require.ErrorContains(t, w.Act(c.act), c.want)
	}
}

// With any mix of conditions and either queue, runs are repeatable, forks match, and every message is accounted for.
func TestConditionsCompose(t *testing.T) {
	all := []sim.Action{
		sim.OmitSends{Name: "1", Node: 0, P: .2}, sim.OmitReceives{Name: "2", Node: 1, P: .2, Max: 40}, sim.Slow{Name: "3", Node: 2, Factor: 5, Work: unit / 7},
		sim.Drift{Name: "4", Node: 0, PPM: -200_000}, sim.StepClock{Node: 1, By: unit / 2}, sim.Disturb{Name: "5", Loss: .1, Delay: unit, Jitter: unit},
		sim.Pause{Node: 2}, sim.Heal{Name: "3"}, sim.Resume{Node: 2}, sim.Slow{Name: "6", Node: 2, Factor: 2, Work: unit}, sim.Crash{Node: 2}, sim.Recover{Node: 2},
		sim.Hold{Name: "7", Type: "int", From: []sim.NodeID{1}}, sim.Block{Name: "8", To: []sim.NodeID{0}, OneWay: true},
		sim.Heal{Name: "5"}, sim.Heal{Name: "7"}, sim.Heal{},
	}
	for seed := range uint64(20) {
		plan := sim.Schedule{}
		r := sim.NewRand(seed, sim.ForStudy)
		for i, a := range all {
			plan = append(plan, sim.At{Time: at(20*i) + sim.Time(r.IntN(int(20*unit))), Action: a})
		}
		cfg := sim.Config{Seed: seed, Nodes: 3, New: func(sim.NodeID) sim.Process { return &pulse{} }, Until: at(400), Faults: []sim.Fault{plan}, Strict: true, Shuffle: seed%2 == 1}
		want := run(t, cfg)
		require.NoError(t, want.Err)
		require.Equal(t, want.Digest, run(t, cfg).Digest)
		require.Equal(t, want.Stats.Sent+want.Stats.Duplicated, want.Stats.Delivered+want.Stats.Lost()+want.Stats.InFlight)
		w := newWorld(t, cfg)
		require.NoError(t, w.RunUntil(at(int(7*seed))))
		f, err := w.Fork()
		require.NoError(t, err)
		require.Equal(t, want.Digest, w.Run().Digest)
		require.Equal(t, want.Digest, f.Run().Digest)
		x := newWorld(t, cfg)
		sim.UseRadix(x)
		require.Equal(t, want.Digest, x.Run().Digest, "seed %d, the other queue", seed)
	}
}

type monitor struct{ acts }

func (monitor) Monitors(id sim.NodeID) bool { return id == 1 }

func TestObserversSeeWhatWordsMean(t *testing.T) {
	var seen []any
	p := acts{init: func(env *sim.Env) { env.SendWords(0, sim.Words{A: 7}) }, receive: func(_ *sim.Env, _ sim.NodeID, m sim.Message) { seen = append(seen, m) }}
	newWorld(t, sim.Config{Nodes: 1, New: each(p), Words: func(w sim.Words) sim.Message { return int(w.A) },
		Observers: []sim.Observer{sim.ObserverFunc(func(e *sim.Event) { seen = append(seen, e.Value) })}}).Run()
	require.Equal(t, []any{nil, 7, 7, sim.Words{A: 7}}, seen)
}
