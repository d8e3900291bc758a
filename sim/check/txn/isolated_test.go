package txn

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/explore"
	"lightcone/sim/simtest"
)

type (
	get    struct{ ID int }
	value  struct{ ID, Value int }
	commit struct{ ID, Read, Value int }
	done   struct {
		ID      int
		Outcome check.Outcome
	}
)

// register is a server with one key. It commits a write only if the key still has the value that was read.
type register struct {
	value       int
	outcomes    map[int]check.Outcome // by the written value
	lenientFrom int                   // the number of the first commit that skips that comparison; 0 means none
}

func (r *register) Init(*sim.Env)         { r.outcomes = map[int]check.Outcome{} }
func (r *register) Timeout(*sim.Env, any) {}

func (r *register) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case get:
		env.Send(from, value{m.ID, r.value})
	case commit:
		isLenient := r.lenientFrom > 0 && len(r.outcomes)+1 >= r.lenientFrom
		switch _, isRepeated := r.outcomes[m.Value]; {
		case isRepeated:
		case m.Read == r.value || isLenient:
			r.value = m.Value
			r.outcomes[m.Value] = check.OK
		default:
			r.outcomes[m.Value] = check.Failed
		}
		env.Send(from, done{m.ID, r.outcomes[m.Value]})
	default:
		panic(m)
	}
}

func (r *register) Clone() sim.Process {
	c := *r
	c.outcomes = maps.Clone(r.outcomes)
	return &c
}

// updater reads the key and writes it, in a number of transactions. The first begins in Init.
type updater struct {
	log     Log
	left    int
	id      int // of the transaction, and also its value
	hasRead bool
	isOpen  bool
}

func (u *updater) Init(env *sim.Env) {
	u.id = 10_000 * (2*env.Incarnation() + int(env.ID())) // there are two clients
	u.begin(env)
}

func (u *updater) begin(env *sim.Env) {
	if u.isOpen = u.left > 0; !u.isOpen {
		return
	}
	u.left--
	u.id++
	u.hasRead = false
	u.log.Begin(env)
	env.Send(0, get{u.id})
	env.After(50*time.Millisecond, u.id)
}

func (u *updater) Timeout(env *sim.Env, tag any) {
	if u.isOpen && tag == u.id {
		u.log.End(env, check.Unknown)
		u.begin(env)
	}
}

func (u *updater) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case value:
		if !u.isOpen || m.ID != u.id || u.hasRead {
			return
		}
		u.hasRead = true
		var read any
		if m.Value != 0 {
			read = m.Value
		}
		u.log.Read(env, "x", read)
		u.log.Write(env, "x", u.id)
		env.Send(0, commit{u.id, m.Value, u.id})
	case done:
		if u.isOpen && m.ID == u.id {
			u.log.End(env, m.Outcome)
			u.begin(env)
		}
	default:
		panic(m)
	}
}

func (u *updater) Clone() sim.Process { return new(*u) }

// updaters has two clients in lockstep, so the first two commits that skip the comparison are a lost update.
func updaters(txns, lenientFrom int) sim.Config {
	return sim.Config{Nodes: 3, Servers: 1, Properties: []sim.Property{Isolated(Options{StartsEmpty: true})},
		New: func(id sim.NodeID) sim.Process {
			if id == 0 {
				return &register{lenientFrom: lenientFrom}
			}
			return &updater{left: txns}
		}}
}

func newWorld(t *testing.T, cfg sim.Config) *sim.World {
	w, err := sim.New(cfg)
	require.NoError(t, err)
	return w
}

func TestIsolatedFindsALostUpdateAtItsStep(t *testing.T) {
	require.Equal(t, sim.Pass, newWorld(t, updaters(10, 0)).Run().Verdict)

	r := newWorld(t, updaters(10, 1)).Run()
	require.Equal(t, sim.Violation, r.Verdict)
	require.Regexp(t, `lost-update: T1\.1 and T2\.1`, r.Properties[0].Detail)
	require.Equal(t, sim.Time(4*time.Millisecond), r.Now, "two round trips")
}

func TestAnomalyAtTheEndOfALongHistoryIsFound(t *testing.T) {
	const txns = 150 // of each client, so the history has not doubled again
	cfg := updaters(txns, 2*txns-1)
	require.Equal(t, sim.Violation, newWorld(t, cfg).Run().Verdict)

	stepped := newWorld(t, cfg)
	require.NoError(t, stepped.RunUntil(sim.Time(time.Minute)))
	require.Contains(t, stepped.Result().Properties[0].Detail, fmt.Sprint("T1.", txns))

	limited := cfg
	limited.Limits.Events = newWorld(t, cfg).Run().Events - 1 // only timers are left by then
	require.Equal(t, sim.Violation, newWorld(t, limited).Run().Verdict)

	long.Only(t, "explains a long run")
	require.Contains(t, reportOf(t, func(t testing.TB) { simtest.Run(t, cfg, simtest.Options{Runs: 1}) }), "lost-update")
}

func TestWorkOfIsolatedIsAboutLinear(t *testing.T) {
	allocations := func(txns int) float64 {
		return testing.AllocsPerRun(1, func() { require.Equal(t, sim.Pass, newWorld(t, updaters(txns, 0)).Run().Verdict) })
	}
	// Checking each response would take 64 times as much.
	require.Less(t, allocations(2400), 10*allocations(300))
}

func TestForkKeepsItsOwnHistory(t *testing.T) {
	w := newWorld(t, updaters(5, 5))
	require.NoError(t, w.RunUntil(sim.Time(9*time.Millisecond))) // the third transactions are open
	calm, err := w.Fork()
	require.NoError(t, err)
	same, err := w.Fork()
	require.NoError(t, err)

	original := w.Run()
	require.Equal(t, sim.Violation, original.Verdict)
	require.Equal(t, original.Properties, same.Run().Properties)

	// Without the earlier writes, the values that n1 goes on to read would be garbage.
	require.NoError(t, calm.Act(sim.Crash{Node: 2}))
	require.Equal(t, sim.Pass, calm.Run().Verdict)
}

func TestWriteOfAnInterruptedHandlerCounts(t *testing.T) {
	for effects := range 4 { // the read, the write and the send
		cfg := updaters(5, 0)
		cfg.Strict = true
		cfg.Faults = []sim.Fault{sim.Schedule{
			{Time: 1, Action: sim.CrashDuring{Node: 1, After: effects}},
			{Time: sim.Time(5 * time.Millisecond), Action: sim.Recover{Node: 1}},
		}}
		r := newWorld(t, cfg).Run()
		require.Equal(t, sim.Pass, r.Verdict, "after %d effects: %v", effects, r.Err)
		require.EqualValues(t, 1, r.Stats.Crashes)
	}
}

// scripted makes some calls in Init.
type scripted func(*sim.Env)

func (s scripted) Init(env *sim.Env)                       { s(env) }
func (scripted) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (scripted) Timeout(*sim.Env, any)                     {}

func scriptedConfig(o Options, calls func(*Log, *sim.Env)) sim.Config {
	process := func(sim.NodeID) sim.Process { return scripted(func(env *sim.Env) { calls(&Log{}, env) }) }
	return sim.Config{Nodes: 1, New: process, Properties: []sim.Property{Isolated(o)}}
}

// update records a transaction that reads one value of x, and then writes some.
func update(l *Log, env *sim.Env, outcome check.Outcome, read any, writes ...any) {
	l.Begin(env)
	l.Read(env, "x", read)
	for _, w := range writes {
		l.Write(env, "x", w)
	}
	l.End(env, outcome)
}

// perform records a transaction that commits. w1 writes 1 to x, and r0 finds no value there.
func perform(l *Log, env *sim.Env, calls string) {
	l.Begin(env)
	for call := range strings.FieldsSeq(calls) {
		switch {
		case call == "r0":
			l.Read(env, "x", nil)
		case call[0] == 'r':
			l.Read(env, "x", call[1:])
		default:
			l.Write(env, "x", call[1:])
		}
	}
	l.End(env, check.OK)
}

func TestVerdictsOnRecordedHistories(t *testing.T) {
	type number uint8
	for name, test := range map[string]struct {
		calls func(*Log, *sim.Env)
		want  sim.Verdict
	}{
		"a retry repeats a write": {func(l *Log, env *sim.Env) { update(l, env, check.OK, nil, 1, 1) }, sim.Pass},
		"integers of any type": {func(l *Log, env *sim.Env) {
			update(l, env, check.OK, nil, number(1))
			update(l, env, check.OK, int64(1))
		}, sim.Pass},
		"an unknown write is read": {func(l *Log, env *sim.Env) {
			update(l, env, check.Unknown, nil, 1)
			update(l, env, check.OK, 1, 2)
		}, sim.Pass},
		"a write that never ended is read": {func(l *Log, env *sim.Env) {
			l.Begin(env)
			l.Write(env, "x", 1)
			update(l, env, check.OK, 1, 2)
		}, sim.Pass},
		"a failed write is read": {func(l *Log, env *sim.Env) {
			update(l, env, check.Failed, nil, 1)
			update(l, env, check.OK, 1)
		}, sim.Violation},
		"a stale read at the same instant": {func(l *Log, env *sim.Env) {
			update(l, env, check.OK, nil, 1)
			update(l, env, check.OK, nil)
		}, sim.Violation},
		"a value returns after it was read":   {func(l *Log, env *sim.Env) { perform(l, env, "r0 w1 r1 w2 w1") }, sim.Undecided},
		"one request reads and writes":        {func(l *Log, env *sim.Env) { perform(l, env, "w1 r0 w1") }, sim.Pass},
		"one request writes twice":            {func(l *Log, env *sim.Env) { perform(l, env, "w1 w2 r0 w1 r1 w2") }, sim.Pass},
		"a retry follows a read of its write": {func(l *Log, env *sim.Env) { perform(l, env, "w1 r1 w1") }, sim.Pass},
		"a read misses its own write":         {func(l *Log, env *sim.Env) { perform(l, env, "w1 r0") }, sim.Violation},
		"two transactions write one value": {func(l *Log, env *sim.Env) {
			update(l, env, check.OK, nil, 1)
			update(l, env, check.OK, 1, 1)
		}, sim.Undecided},
		"two logs": {func(l *Log, env *sim.Env) {
			update(l, env, check.OK, nil, 1)
			update(&Log{}, env, check.OK, 1, 2)
		}, sim.Undecided},
		"nothing is recorded": {func(*Log, *sim.Env) {}, sim.Undecided},
		"nothing commits":     {func(l *Log, env *sim.Env) { update(l, env, check.Failed, nil, 1) }, sim.Undecided},
		"nothing is written":  {func(l *Log, env *sim.Env) { update(l, env, check.OK, nil) }, sim.Undecided},
		"no Begin":            {func(l *Log, env *sim.Env) { l.Read(env, "x", nil) }, sim.Panicked},
		"a float":             {func(l *Log, env *sim.Env) { update(l, env, check.OK, 0.5) }, sim.Panicked},
	} {
		r := newWorld(t, scriptedConfig(Options{StartsEmpty: true}, test.calls)).Run()
		require.Equal(t, test.want, r.Verdict, "%s: %v", name, r.Err)
	}
}

func TestEarlyResultDoesNotEndTheCheck(t *testing.T) {
	w := newWorld(t, updaters(5, 5))
	require.NoError(t, w.RunUntil(1))
	require.Equal(t, sim.Undecided, w.Result().Verdict, "nothing has committed yet")
	require.Equal(t, sim.Violation, w.Run().Verdict)
}

// recordingT collects the errors of a test.
type recordingT struct {
	testing.TB
	errors []string
}

func (r *recordingT) Errorf(format string, args ...any) {
	r.errors = append(r.errors, fmt.Sprintf(format, args...))
}

func reportOf(t *testing.T, test func(testing.TB)) string {
	harness.MovePackage(t, t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())
	r := &recordingT{TB: t}
	test(r)
	return strings.Join(r.errors, "\n")
}

func TestIsolatedUnderSimtest(t *testing.T) {
	o := simtest.HuntOptions{NeverCrash: []sim.NodeID{0}, CrashClients: true, Events: long.Size[uint64](20_000, 400_000)}
	for name, verdictOn := range map[string]func(testing.TB, sim.Config){
		"Hunt": func(t testing.TB, cfg sim.Config) { simtest.Hunt(t, cfg, o) },
		"Run":  func(t testing.TB, cfg sim.Config) { simtest.Run(t, cfg, simtest.Options{Runs: 2}) },
	} {
		report := func(cfg sim.Config) string { return reportOf(t, func(t testing.TB) { verdictOn(t, cfg) }) }
		require.Empty(t, report(updaters(5, 0)), name)
		require.Contains(t, report(updaters(5, 1)), `invariant "isolated" violated`, name)

		unknownModel := updaters(5, 0)
		unknownModel.Properties = []sim.Property{Isolated(Options{Models: []Model{"unheard-of"}})}
		require.Contains(t, report(unknownModel), "unheard-of", name)

		silent := updaters(5, 0)
		silent.New = func(id sim.NodeID) sim.Process {
			if id == 0 {
				return scripted(func(*sim.Env) {})
			}
			return &updater{left: 5}
		}
		require.Contains(t, report(silent), "undecided: no committed transaction", name)
	}
	simtest.TestProcess(t, updaters(5, 0))
}

func TestModelCheckersFindAnAnomalyButProveNothing(t *testing.T) {
	for _, o := range []explore.Options{{}, {Untimed: true}} {
		for lenientFrom, want := range []sim.Verdict{sim.Undecided, sim.Violation} {
			r, err := explore.Search(updaters(1, lenientFrom), o)
			require.NoError(t, err)
			require.Equal(t, want, r.Verdict)
		}
	}
}
