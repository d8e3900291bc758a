package explore_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// A store takes one checkpoint, on request or when its timer fires. The timer's path forgets maps.Clone.
type checkpointer struct{ Data, Checkpoint map[string]int }

func (p *checkpointer) Init(env *sim.Env) {
	p.Data = map[string]int{"x": 0}
	if env.ID() == 0 {
		env.After(500*time.Microsecond, "checkpoint")
	} else {
		env.Send(0, "checkpoint")
	}
}

func (p *checkpointer) Timeout(env *sim.Env, tag any) {
	if p.Checkpoint == nil {
		p.Checkpoint = p.Data // the bug
		env.Send(1, "done")
	}
	env.After(time.Second, tag)
}

func (p *checkpointer) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch {
	case m == "checkpoint" && p.Checkpoint == nil:
		p.Checkpoint = maps.Clone(p.Data)
		env.Send(1, "done")
	case m == "done":
		env.Send(0, "put")
	case m == "put":
		p.Data["x"] = 1
	}
}

func TestAliasedFieldsAreAStateOfTheirOwn(t *testing.T) {
	cfg := world(2, checkpointer{}, forbid("a later write in the checkpoint", func(v sim.View) bool {
		p, up := v.Process(0).(*checkpointer)
		return up && p.Checkpoint["x"] != 0
	}))
	require.True(t, engineFails(t, cfg))
	for _, unreduced := range []bool{false, true} {
		r := search(t, cfg, explore.Options{Untimed: true, Unreduced: unreduced})
		require.Equal(t, sim.Violation, r.Verdict)
		require.NotEqual(t, inSample, r.Untimed.FoundIn)
	}
}

// A leader sends a slice of its log without a copy, and later truncates the log and appends to it.
type appendEntries struct {
	Term    int
	Entries []int // the term of each
}

type logNode struct {
	Term int
	Log  []int
}

func (p *logNode) Init(env *sim.Env) {
	if env.ID() == 0 {
		p.Term, p.Log = 1, []int{1}
		env.Send(1, appendEntries{p.Term, p.Log[0:]}) // the bug
		env.After(500*time.Microsecond, "next term")
	}
}

func (p *logNode) Timeout(*sim.Env, any) { p.Term, p.Log = 2, append(p.Log[:0], 2) }

func (p *logNode) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	p.Term, p.Log = m.(appendEntries).Term, append(p.Log, m.(appendEntries).Entries...)
}

func TestOverwrittenMessageIsReported(t *testing.T) {
	cfg := world(2, logNode{}, forbid("an entry from a future term", func(v sim.View) bool {
		p, up := v.Process(1).(*logNode)
		return up && len(p.Log) > 0 && p.Log[0] > p.Term
	}))
	require.True(t, engineFails(t, cfg))
	require.Equal(t, sim.Violation, search(t, cfg, untimedSearch).Verdict)
	cfg.Strict = true
	r := search(t, cfg, untimedSearch)
	require.ErrorContains(t, r.Err(), "was changed after it was sent")
	require.Len(t, r.Untimed.BlindSpots, 1)
	require.Contains(t, r.Untimed.BlindSpots[0], "logNode.Timeout(next term)")
}

// buffers is a process whose node 0 runs one function at its start, and another when its timer fires.
type buffers struct {
	first, then func(*buffers, *sim.Env) `explore:"-"`

	log    []int
	nested map[string]*[]int
}

func (b *buffers) Init(env *sim.Env) {
	b.log = append(make([]int, 0, 4), 1, 2)
	b.nested = map[string]*[]int{"a": {1}, "b": {2}}
	if env.ID() == 0 {
		b.first(b, env)
		env.After(time.Second, nil)
	}
}

func (b *buffers) Timeout(env *sim.Env, _ any)               { b.then(b, env) }
func (b *buffers) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestChangedValuesPreventAPass(t *testing.T) {
	type handler = func(*buffers, *sim.Env)
	sendLog := func(b *buffers, env *sim.Env) { env.Send(1, b.log) }
	overwrite := func(b *buffers, _ *sim.Env) { b.log[1] = 9 }
	for name, c := range map[string]struct {
		first, then handler
		blindSpot   string // empty for a correct protocol
	}{
		"slice":   {sendLog, overwrite, "after it was sent"},
		"pointer": {func(b *buffers, env *sim.Env) { env.Send(1, &b.log[1]) }, overwrite, "after it was sent"},
		"shallow copy": {
			func(b *buffers, env *sim.Env) { env.Send(1, maps.Clone(b.nested)) },
			func(b *buffers, _ *sim.Env) { (*b.nested["b"])[0] = 9 },
			"after it was sent",
		},
		"in one handler": {
			func(*buffers, *sim.Env) {},
			func(b *buffers, env *sim.Env) {
				sendLog(b, env)
				overwrite(b, env)
			},
			"after it was sent",
		},
		"persisted": {func(b *buffers, env *sim.Env) { env.Persist("log", b.log) }, overwrite, "after it was persisted"},
		"recalled": {
			func(_ *buffers, env *sim.Env) { env.Persist("log", []int{1}) },
			func(_ *buffers, env *sim.Env) {
				log, _ := env.Recall("log")
				log.([]int)[0] = 9
			},
			"after it was persisted",
		},
		"copy":         {func(b *buffers, env *sim.Env) { env.Send(1, slices.Clone(b.log)) }, overwrite, ""},
		"another part": {func(b *buffers, env *sim.Env) { env.Send(1, b.log[:1]) }, overwrite, ""},
		"append":       {sendLog, func(b *buffers, _ *sim.Env) { b.log = append(b.log, 3) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := search(t, world(2, buffers{first: c.first, then: c.then}), untimedSearch)
			if c.blindSpot == "" {
				require.NoError(t, r.Err())
				return
			}
			require.Error(t, r.Err())
			require.Len(t, r.Untimed.BlindSpots, 1)
			require.Contains(t, r.Untimed.BlindSpots[0], c.blindSpot)
		})
	}
}
