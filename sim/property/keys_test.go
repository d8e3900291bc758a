package property_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
	"lightcone/sim/property"
)

// ruling makes one incarnation of a node decide a key, some milliseconds after its start.
type ruling struct {
	node        sim.NodeID
	incarnation int
	after       int
	key, value  string
}

// table follows its rulings, and stores each decision. It has no protocol, so a test can make the nodes disagree.
type table struct {
	rulings []ruling `explore:"-"`
	isBusy  bool     // it starts a write every millisecond
	forgets bool     // a bug: it does not read its decisions back
	window  int      // it lists only so many keys; 0 means all

	keys   []string
	values map[string]string
}

func (p *table) Init(env *sim.Env) {
	p.values = map[string]string{}
	if stored, ok := env.Recall("values"); ok && !p.forgets {
		maps.Copy(p.values, stored.(map[string]string))
		p.keys = slices.Sorted(maps.Keys(p.values))
	}
	for _, r := range p.rulings {
		_, isDecided := p.values[r.key]
		if r.node == env.ID() && r.incarnation == env.Incarnation() && !isDecided {
			env.After(time.Duration(r.after)*time.Millisecond, r)
		}
	}
	if p.isBusy {
		env.After(0, nil)
	}
}

func (p *table) Timeout(env *sim.Env, tag any) {
	r, ok := tag.(ruling)
	if !ok {
		env.Persist("other", true)
		env.After(time.Millisecond, nil)
		return
	}
	p.keys = append(p.keys, r.key)
	if p.window > 0 {
		p.keys = p.keys[max(len(p.keys)-p.window, 0):]
	}
	p.values[r.key] = r.value
	env.Persist("values", maps.Clone(p.values))
}

func (p *table) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (p *table) Clone() sim.Process {
	c := *p
	c.keys = slices.Clone(p.keys)
	c.values = maps.Clone(p.values)
	return &c
}

func (p *table) Decided() ([]string, func(string) string) {
	return p.keys, func(key string) string { return p.values[key] }
}

// tables returns two nodes whose writes take 5 ms.
func tables(model table, rulings ...ruling) sim.Config {
	model.rulings = rulings
	return sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return new(model) },
		Disk:       sim.LatentDisk{Min: 5 * time.Millisecond},
		Until:      100 * ms,
		Properties: []sim.Property{property.KeysAgree("keys agree", (*table).Decided)},
	}
}

// restartingAt crashes n0 at a time, and restarts it at once.
func restartingAt(at sim.Time, cfg sim.Config) sim.Config {
	cfg.Faults = []sim.Fault{sim.Schedule{{Time: at, Action: sim.Crash{Node: 0}}, {Time: at, Action: sim.Recover{Node: 0}}}}
	return cfg
}

func TestKeysAgreeComparesEachKeyInAnyOrder(t *testing.T) {
	rulings := []ruling{{0, 0, 1, "x", "a"}, {0, 0, 2, "y", "b"}, {1, 0, 3, "y", "b"}, {1, 0, 4, "x", "a"}}
	require.NoError(t, run(tables(table{}, rulings...)).Err)

	rulings[3].value = "c"
	r := run(tables(table{}, rulings...))
	require.Equal(t, `n1 decided "c" for "x" at 4ms, but n0 decided "a" at 1ms`, r.Properties[0].Detail)
	require.Equal(t, 9*ms, r.Now, "the second decision is durable then")
}

// The decision of 10 ms is durable at 15 ms. A busy node has a later write in flight then, and at any other time.
func TestKeysAgreeLetsACrashUndoOnlyADecisionThatIsNotDurable(t *testing.T) {
	for _, isBusy := range []bool{false, true} {
		for name, second := range map[string]ruling{"another node": {1, 0, 30, "x", "b"}, "the same node": {0, 1, 1, "x", "b"}} {
			t.Run(fmt.Sprintf("%s, busy %v", name, isBusy), func(t *testing.T) {
				cfg := tables(table{isBusy: isBusy, forgets: true}, ruling{0, 0, 10, "x", "a"}, second)
				require.NoError(t, run(restartingAt(15*ms-1, cfg)).Err)
				require.ErrorContains(t, run(restartingAt(15*ms+1, cfg)).Err, `but n0 decided "a" at 10ms`)
			})
		}
	}
}

func TestKeysAgreeCountsADecisionThatACrashHasKept(t *testing.T) {
	cfg := tables(table{}, ruling{0, 0, 10, "x", "a"}, ruling{1, 0, 30, "x", "b"})
	cfg.Disk = sim.LatentDisk{Min: 5 * time.Millisecond, Kept: 1}
	require.ErrorContains(t, run(restartingAt(12*ms, cfg)).Err, `but n0 decided "a" at 12ms`)
}

func TestKeysAgreeSeesAKeyThatIsListedAgain(t *testing.T) {
	cfg := tables(table{}, ruling{0, 0, 1, "x", "a"}, ruling{0, 0, 2, "x", "b"})
	require.ErrorContains(t, run(cfg).Err, `n0 decided "b" for "x" at 2ms, but n0 decided "a" at 1ms`)
}

func TestKeysAgreeFollowsAListThatDropsOldKeys(t *testing.T) {
	cfg := tables(table{window: 2}, ruling{0, 0, 1, "x", "a"}, ruling{0, 0, 2, "y", "a"}, ruling{0, 0, 3, "z", "a"}, ruling{1, 0, 4, "z", "b"})
	require.ErrorContains(t, run(cfg).Err, `n1 decided "b" for "z"`)
}

func TestKeysAgreeLooksUpEachDecisionOnce(t *testing.T) {
	lookups := 0
	cfg := tables(table{isBusy: true}, ruling{0, 0, 1, "x", "a"}, ruling{0, 0, 2, "y", "b"}, ruling{1, 0, 3, "x", "a"})
	cfg.Properties[0] = property.KeysAgree("keys agree", func(p *table) ([]string, func(string) string) {
		return p.keys, func(key string) string {
			lookups++
			return p.values[key]
		}
	})
	require.NoError(t, run(cfg).Err)
	require.Equal(t, 3, lookups)
}

func TestKeysAgreeComparesValuesByContent(t *testing.T) {
	agree := property.KeysAgree("keys agree", func(p *table) ([]string, func(string) []*string) {
		return p.keys, func(key string) []*string { return []*string{new(p.values[key])} }
	})
	for second, want := range map[string]sim.Verdict{"a": sim.Pass, "b": sim.Violation} {
		cfg := tables(table{}, ruling{0, 0, 1, "x", "a"}, ruling{1, 0, 2, "x", second})
		cfg.Properties[0] = agree
		require.Equal(t, want, run(cfg).Verdict)
	}
}

// wrapped hides a process from a type assertion, as a layer for clients or for reliable links does.
type wrapped struct{ sim.Process }

func (w wrapped) Inner() sim.Process { return w.Process }

func TestKeysAgreeSeesThroughAWrapper(t *testing.T) {
	cfg := tables(table{}, ruling{0, 0, 1, "x", "a"}, ruling{1, 0, 2, "x", "b"})
	inner := cfg.New
	cfg.New = func(id sim.NodeID) sim.Process { return wrapped{inner(id)} }
	require.Equal(t, sim.Violation, run(cfg).Verdict)
}

func TestKeysAgreeWithinEachGroup(t *testing.T) {
	agreeOn := func(value func(*shardReplica) int) sim.Property {
		return property.KeysAgree("keys agree", func(r *shardReplica) ([]string, func(string) int) {
			return []string{"x"}[:min(r.count, 1)], func(string) int { return value(r) }
		})
	}
	byGroup := agreeOn(func(r *shardReplica) int { return r.group })
	require.NoError(t, runShards(t, shards(shardReplica{}, byGroup)).Err)

	lastDiffers := agreeOn(func(r *shardReplica) int { return int(r.id) / 5 })
	require.ErrorContains(t, runShards(t, shards(shardReplica{}, lastDiffers)).Err, `n5 decided 1 for "x" at 11ms, but n3 decided 0`)
}

func TestKeysAgreeIsUndecidedIfNoKeyWasCompared(t *testing.T) {
	const undecided = `undecided: "keys agree" checked nothing`
	first := ruling{0, 0, 1, "x", "a"}
	require.Contains(t, huntedWithoutCrashes(t, tables(table{}, first, ruling{1, 0, 2, "y", "a"})), undecided)
	require.NotContains(t, huntedWithoutCrashes(t, tables(table{}, first, ruling{1, 0, 2, "x", "a"})), "checked nothing")
}

func TestKeysAgreeInASearch(t *testing.T) {
	for _, untimed := range []bool{false, true} {
		for _, forgets := range []bool{false, true} {
			cfg := tables(table{forgets: forgets}, ruling{0, 0, 1, "x", "a"}, ruling{0, 1, 1, "x", "b"})
			options := explore.Options{Untimed: untimed, Budget: explore.Budget{Crashes: 1}}
			if untimed { // that search cannot show a property the writes in flight
				cfg.Disk = nil
				options.Write = &explore.Window{}
			}
			r, err := explore.Search(cfg, options)
			require.NoError(t, err)
			if forgets {
				require.ErrorContains(t, r.Err(), `n0 decided "b" for "x"`, "untimed: %v", untimed)
			} else {
				require.NoError(t, r.Err(), "untimed: %v", untimed)
			}
		}
	}
}
