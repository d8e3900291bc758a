package simtest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

type errorLog struct {
	testing.TB
	text string
}

func (c *errorLog) Errorf(format string, args ...any) { c.text += fmt.Sprintf(format, args...) }

// summaryOf returns the failure of a hunt, or "".
func summaryOf(t *testing.T, cfg sim.Config, o simtest.HuntOptions) string {
	c := &errorLog{TB: t}
	o.Events = 200_000
	simtest.Hunt(c, cfg, o)
	t.Log(c.text)
	return c.text
}

var calm = simtest.HuntOptions{NoCrashes: true, BoundedClocks: true, NoDuplicates: true}

func failingIf[T any, P interface {
	*T
	sim.Process
}](nodes int, mode sim.Mode, bad func(P) bool) sim.Config {
	return sim.Config{Nodes: nodes, New: func(sim.NodeID) sim.Process { return P(new(T)) },
		Properties: []sim.Property{{Name: "p", Mode: mode, Check: func(v sim.View) error {
			if p, up := v.Process(0).(P); up && bad(p) {
				return errors.New("n0 is in a bad state")
			}
			return nil
		}}}}
}

// A member's session expires once, and nothing renews it.
type member struct{ expired bool }

func (m *member) Init(env *sim.Env) {
	env.After(50*time.Millisecond, "expiry")
	m.Timeout(env, nil)
}
func (m *member) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (m *member) Timeout(env *sim.Env, tag any) {
	if tag != nil {
		m.expired = true
		return
	}
	env.Broadcast("beat")
	env.After(20*time.Millisecond, nil)
}

func TestAVariableThatATimerSetsOnceIsShown(t *testing.T) {
	long.Only(t, "minimizes a failure")
	for _, nodes := range []int{2, 3} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			cfg := failingIf(nodes, sim.Eventually, func(m *member) bool { return m.expired })
			if !strings.Contains(summaryOf(t, cfg, calm), "expired false→true") {
				t.Error("the only variable of the protocol is missing")
			}
		})
	}
}

type (
	ballot struct{ Round int }
	notes  struct {
		_     sim.InspectOnly
		shown int
	}
	voter struct {
		votes              [3]ballot
		promised, accepted *ballot
		log                []int
		hashes             []uint64
		notes              notes
		done               bool
	}
)

func (v *voter) Init(env *sim.Env) {
	v.promised = &ballot{1}
	v.accepted = &ballot{2}
	v.log = make([]int, 7)
	env.Send(0, 0)
}
func (v *voter) Timeout(*sim.Env, any) {}
func (v *voter) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m {
	case 0:
		v.votes[1].Round = 77
	case 1:
		v.promised.Round, v.accepted.Round = 5, 6
	case 2:
		v.log = append(v.log, 0)
	case 3:
		v.hashes = []uint64{18000000000000000001}
	case 4:
		v.notes.shown++
	default:
		v.done = true
		return
	}
	env.Send(0, m.(int)+1)
}

func TestChangesCanBeRead(t *testing.T) {
	text := summaryOf(t, failingIf(1, sim.Always, func(v *voter) bool { return v.done }), calm)
	for _, want := range []string{"votes[1].Round 0→77", "accepted.Round 2→6", "promised.Round 1→5", "log gains 0"} {
		if !strings.Contains(text, want) {
			t.Errorf("the summary lacks %q", want)
		}
	}
	for _, unwanted := range []string{"votes changes", " Round 1→5", "]→8", "18000000000000000001", "notes.shown"} {
		if strings.Contains(text, unwanted) {
			t.Errorf("the summary has %q", unwanted)
		}
	}
}

// Node 1 retries a deposit that is not idempotent. A late reply causes that as well as a lost one does.
type account struct {
	balance int
	retry   sim.Timer
}

func (a *account) Init(env *sim.Env) { a.Timeout(env, nil) }
func (a *account) Timeout(env *sim.Env, _ any) {
	if env.ID() == 1 {
		env.Send(0, "deposit")
		a.retry = env.After(100*time.Millisecond, nil)
	}
}
func (a *account) Receive(env *sim.Env, from sim.NodeID, _ sim.Message) {
	if env.ID() == 1 {
		env.Cancel(a.retry)
		return
	}
	a.balance++
	env.Send(from, "ok")
}

func TestNoOptionIsSaidToExcludeAFailure(t *testing.T) {
	long.Only(t, "repeats a failure with every option")
	cfg := failingIf(2, sim.Always, func(a *account) bool { return a.balance > 1 })
	reliable := calm
	reliable.ReliableLinks = true
	require.NotEmpty(t, summaryOf(t, cfg, reliable))
	var all string
	for cfg.Seed = range 10 {
		all += summaryOf(t, cfg, calm)
	}
	require.NotContains(t, all, "exclude")
	require.Regexp(t, `this run passes with .*other runs may fail.*(Reliable|FIFO)Links`, all)
}

func TestSummaryReadsFromClaimToCommands(t *testing.T) {
	cfg := failingIf(2, sim.Always, func(a *account) bool { return a.balance > 1 })
	text := summaryOf(t, cfg, calm)
	require.Regexp(t, `^seed \d+ \(\d+ of \d+ seeds failed\): invariant "p" violated: .*\n +needs:\n`, text)
	require.Regexp(t, `> .*balance 0→1.*\n(.*\n)* +> .*balance 1→2`, text)
	require.Regexp(t, `\n +replay: .*\n +diagram: .*\n +run once: .* --sim.once\n +to confirm a fix, .* --sim.keep$`, text)
	require.NotRegexp(t, "Minimized|digest", text)
}
