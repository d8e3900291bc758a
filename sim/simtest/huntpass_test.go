package simtest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/classics/chord"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/property"
)

// usurper makes itself leader when its timer fires.
type usurper struct{ Forgets, Floods, Leads bool }

func (p *usurper) Init(env *sim.Env) {
	if p.Floods {
		env.Broadcast("hello")
	}
	if !p.Forgets {
		env.After(150*time.Millisecond, "election")
	}
}

func (p *usurper) Timeout(*sim.Env, any)                             { p.Leads = true }
func (p *usurper) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) { env.Broadcast(m) }

func usurpers(p usurper, until sim.Time) sim.Config {
	return sim.Config{Nodes: 3, Until: until, New: func(sim.NodeID) sim.Process { return new(p) },
		Properties: []sim.Property{{Name: "one leader", Check: func(v sim.View) error {
			if v.Up(0) && v.Up(1) && v.Process(0).(*usurper).Leads && v.Process(1).(*usurper).Leads {
				return errors.New("there are two")
			}
			return nil
		}}}}
}

func TestVacuousHuntIsUndecided(t *testing.T) {
	always := func(sim.View) error { return nil }
	started := invariant(func(v sim.View) bool { return v.Stats().Timeouts > 0 }).Check
	for want, cfg := range map[string]sim.Config{
		"Config.Until is only 5µs": usurpers(usurper{}, 5000),
		"start a timer in Init":    usurpers(usurper{Forgets: true}, 0),
		"holds from the start":     counters(sim.Property{Name: "done", Mode: sim.Sometimes, Ends: true, Check: always}),
		`"impossible" never held`:  counters(impossible(), sim.Property{Name: "done", Mode: sim.Sometimes, Ends: true, Check: started}),
	} {
		require.Regexp(t, "^undecided: .*"+want, quickHunt(cfg, HuntOptions{}))
	}
	require.Contains(t, quickHunt(usurpers(usurper{}, 0), HuntOptions{}), "violated")

	long.Only(t, "a flood of messages runs until a limit")
	flooding := usurpers(usurper{Forgets: true, Floods: true}, 0)
	require.Regexp(t, "^undecided: .*messages multiply", quickHunt(flooding, HuntOptions{}))
}

func impossible() sim.Property {
	return sim.Property{Name: "impossible", Mode: sim.Eventually, Check: func(sim.View) error { return errors.New("no") }}
}

// expiredT is a test whose go test -timeout is used up.
type expiredT struct{ *fakeT }

func (expiredT) Deadline() (time.Time, bool) { return time.Unix(1, 0), true }

func TestHuntWithoutTimeIsUndecided(t *testing.T) {
	f := &fakeT{name: "TestHunt"}
	runHunt(expiredT{f}, counters(), HuntOptions{}, harness.Request{Hunt: 5 * time.Minute})
	require.Len(t, f.errors, 1)
	require.Regexp(t, "^undecided: .*-timeout 0", f.errors[0])
}

func TestHuntOutsideTheModelIsUndecided(t *testing.T) {
	p := chord.Protocol()
	in, err := p.Build(p.Params(), 4)
	require.NoError(t, err)
	cfg := sim.Config{Nodes: 4, New: in.New, Properties: append(in.Properties, impossible()), Network: sim.ConstantDelay(100 * time.Millisecond)}
	require.Regexp(t, `^undecided: \d+ of \d+ runs ended outside the model .*a live member times out`, quickHunt(cfg, HuntOptions{}))
}

func TestHuntPassesIfOnlySomeRunsLeaveTheModel(t *testing.T) {
	cfg := counters(declare.Outside("n0 restarts", func(v sim.View) bool { return v.Incarnation(0) > 0 }), property.NoPanics())
	report, log := huntWith(cfg, HuntOptions{}, harness.Request{Runs: 100})
	require.Empty(t, report)
	require.Contains(t, log, "of 100 runs ended outside the model (n0 restarts)")
}

func TestHuntPassGivesTheLongestRun(t *testing.T) {
	cfg := logWriters(1000, nil)
	var most uint64
	cfg.Properties = []sim.Property{invariant(func(v sim.View) bool {
		most = max(most, v.Events())
		return true
	})}
	report, log := huntWith(cfg, HuntOptions{Serial: true}, harness.Request{Runs: 50})
	require.Empty(t, report)
	require.Contains(t, log, fmt.Sprintf("longest run: %d events", most))
}

// Every node broadcasts at once, so thousands of messages are in flight.
func TestBurstIsNoStorm(t *testing.T) {
	long.Only(t, "hunts sixty nodes")
	cfg := counters()
	cfg.Nodes = 60
	require.Empty(t, quickHunt(cfg, HuntOptions{}))
}
