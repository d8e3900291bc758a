package simtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/hunted"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/published"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

func TestOnceMakesOnlyTheMinimizedRun(t *testing.T) {
	for _, property := range []sim.Property{atMostOnce(), allArrive()} {
		cfg := counters(property)
		report := quickHunt(cfg, HuntOptions{})
		request := reproOf(t, report)
		request.Once = true

		runs := 0
		cfg.Clock = func(id sim.NodeID, _ *sim.Rand) sim.Clock {
			if id == 0 {
				runs++
			}
			return unitClock{local: 1, real: 1}
		}
		once, _ := huntWith(cfg, HuntOptions{}, request)
		require.Equal(t, 1, runs)
		require.Contains(t, report, capture(t, once, `(violated: .*)`))

		fixed, _ := huntWith(counters(), HuntOptions{}, request)
		require.Contains(t, fixed, "undecided")
	}
}

func TestFailedAssertionIsMinimized(t *testing.T) {
	holds := atMostOnce().Check
	check := Assertions(func(t T, v sim.View) { require.NoError(t, holds(v)) })
	report := quickHunt(counters(sim.Property{Name: "once", Check: check}), HuntOptions{})
	require.Contains(t, report, `invariant "once" violated: Received unexpected error: n`)
	require.Equal(t, 1, remaining(t, report))

	unequal := Assertions(func(t T, _ sim.View) { require.Equal(t, "a", "b", "why") })
	require.EqualError(t, unequal(sim.View{}), `Not equal: expected: "a" actual : "b" Messages: why`)
	require.PanicsWithValue(t, "own", func() { _ = Assertions(func(T, sim.View) { panic("own") })(sim.View{}) })
}

// talkative also sends an ignored message in each timeout.
type talkative struct{ disguised }

func (p *talkative) Timeout(env *sim.Env, tag any) {
	env.Broadcast(keepAlive{})
	p.disguised.Timeout(env, tag)
}

func withIgnoredMessage(cfg *sim.Config) {
	inner := cfg.New
	cfg.New = func(id sim.NodeID) sim.Process { return &talkative{disguised{Process: inner(id)}} }
}

// keptCaseFails reports whether the kept cases, without any seed, fail an edited protocol.
func keptCaseFails(t *testing.T, cfg sim.Config, o HuntOptions, edit func(*sim.Config)) bool {
	edit(&cfg)
	h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, o, harness.Request{})
	require.NoError(t, err)
	files := h.keptCases()[0].Files
	require.Len(t, files, 1)
	k, err := harness.ReadKeptHeader(files[0])
	require.NoError(t, err)
	k.Caller = h.call.Caller() // another helper has kept the case
	require.NoError(t, k.Write(files[0]))
	if err = h.replayKept(t.Context(), files[0]); err != nil {
		require.Regexp(t, "violat|panic", err.Error())
	}
	return err != nil
}

func TestKeptCasesOfPublishedBugsSurviveEdits(t *testing.T) {
	long.Only(t, "hunts published bugs")
	type bug struct {
		name          string
		broken, fixed sim.Config
		options       HuntOptions
	}
	var bugs []bug
	for _, b := range published.Bugs() {
		bugs = append(bugs, bug{b.Name, b.Broken, b.Fixed, assumedBy(b)})
	}
	for _, b := range faultBugs() {
		b.assumes.Also = b.needs
		bugs = append(bugs, bug{b.name, b.config(false), b.config(true), b.assumes})
	}
	edits := []disguise{
		{"message", withIgnoredMessage},
		{"timer", wrappedIn(disguised{every: 70 * time.Millisecond})},
		{"field", wrappedIn(disguised{})},
	}

	var disarmed []string
	for _, b := range bugs[:tier.Size(0, 1, len(bugs))] {
		harness.MovePackage(t, t.TempDir())
		report, _ := huntWith(b.broken, b.options, harness.Request{Keep: true})
		require.Contains(t, report, "kept: testdata")
		require.Regexp(t, keySteps[b.name], report)
		for _, edit := range edits {
			if !keptCaseFails(t, b.broken, b.options, edit.apply) {
				disarmed = append(disarmed, fmt.Sprint(b.name, " with one more ", edit.name))
			}
			require.False(t, keptCaseFails(t, b.fixed, b.options, edit.apply), "a false alarm for %s", b.name)
		}
	}
	t.Log("disarmed:", disarmed)
	require.LessOrEqual(t, len(disarmed), tier.Size(0, 0, 1), disarmed)
}

func TestOnlyItsSavedMessagesKeepACaseArmed(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	// This fails only if one particular message is duplicated.
	cfg := counters(invariant(func(v sim.View) bool {
		c, up := v.Process(1).(*counter)
		isOther := func(m Number) bool { return m.N != 7 }
		return !up || len(slices.DeleteFunc(slices.Clone(c.received[0]), isOther)) < 2
	}))
	o := HuntOptions{Events: smallBudget, NoCrashes: true}
	report, _ := huntWith(cfg, o, harness.Request{Keep: true})
	file := filepath.FromSlash(capture(t, report, `kept: (\S+)`))
	kept, err := harness.ReadKeptHeader(file)
	require.NoError(t, err)
	kept.Recurrence = nil // without it, no similar runs follow
	require.NoError(t, kept.Write(file))
	require.True(t, keptCaseFails(t, cfg, o, withIgnoredMessage))

	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Contains(t, string(text), "lightcone kept 5")
	require.NoError(t, os.WriteFile(file, regexp.MustCompile(`,\s*"messages": \[[^]]*]`).ReplaceAll(text, nil), 0o600))
	require.False(t, keptCaseFails(t, cfg, o, withIgnoredMessage))
}

func TestAdviceNamesOnlyTheOptionsOfTheCall(t *testing.T) {
	for _, setup := range []string{"", "kvtest.Setup"} {
		for _, cfg := range []sim.Config{counters(atMostOnce()), counters(allArrive()), counters()} {
			cfg.Observers = []sim.Observer{hunted.FixedOptions{Setup: setup}}
			report, log := huntWith(cfg, HuntOptions{Events: smallBudget}, harness.Request{})
			require.NotRegexp(t, "HuntOptions|leader", report+log)
			require.Equal(t, setup != "", strings.Contains(report+log, "options of "), report+log)
		}
	}
}

// roster removes a name when its timer fires.
type roster struct {
	counter
	names []string
}

func (r *roster) Init(env *sim.Env) {
	r.names = []string{"ann", "bob", "eve"}
	env.After(time.Millisecond, nil)
}

func (r *roster) Timeout(*sim.Env, any) { r.names = []string{"ann", "eve"} }

func TestStepNamesARemovedElement(t *testing.T) {
	cfg := counters(invariant(func(v sim.View) bool {
		r, up := v.Process(0).(*roster)
		return !up || len(r.names) != 2
	}))
	cfg.New = func(sim.NodeID) sim.Process { return &roster{} }
	require.Contains(t, quickHunt(cfg, HuntOptions{}), `names loses "bob"`)
}
