package simtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/models/fault"
	"lightcone/sim"
)

// n0 streams numbered messages to n1, and writes to its disk before every third.
type streamer struct {
	ID  sim.NodeID
	N   int
	Gap string
}

func (p *streamer) Badge() (string, string) {
	return []string{"leader", "follower", "client"}[p.ID], ""
}

func (p *streamer) Init(env *sim.Env) {
	if p.ID == 0 {
		env.After(time.Duration(1+env.Rand().IntN(5))*time.Millisecond, nil)
	}
}

func (p *streamer) Timeout(env *sim.Env, _ any) {
	if p.N++; p.N%3 == 0 {
		env.Persist("n", p.N)
	}
	env.Send(1, p.N)
	p.Init(env)
}

func (p *streamer) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	if p.N++; m != p.N {
		p.Gap = fmt.Sprintf("n1 got %v, want %d", m, p.N)
	}
}

func streamers(cfg sim.Config, holds func(sim.View) bool) sim.Config {
	cfg.Nodes = 3
	cfg.Servers = 2
	cfg.New = func(id sim.NodeID) sim.Process { return &streamer{ID: id} }
	cfg.Properties = []sim.Property{invariant(holds)}
	return cfg
}

// repeatedly returns a fault that starts and ends an action several times.
func repeatedly(a sim.Action) []sim.Fault {
	var s sim.Schedule
	for ms := 20; ms < 200; ms += 30 {
		s = append(s, atMillis(ms, a), atMillis(ms+20, sim.Undo(a)))
	}
	return []sim.Fault{s}
}

func TestNothingBreaksReliableFIFOLinks(t *testing.T) {
	long.Only(t, "eight whole hunts")
	const ms = time.Millisecond
	disk := sim.LatentDisk{Min: ms, Max: 5 * ms}
	tcp := HuntOptions{ReliableLinks: true, FIFOLinks: true, NoDuplicates: true, NoCrashes: true}
	hasNoGap := func(v sim.View) bool {
		p, up := v.Process(1).(*streamer)
		return !up || p.Gap == ""
	}
	for name, cfg := range map[string]sim.Config{
		"disk":      {Disk: disk},
		"full disk": {Disk: disk, Faults: repeatedly(sim.FullDisk{Name: "f", Node: 0})},
		"delay":     {Faults: repeatedly(sim.Disturb{Name: "d", Delay: 50 * ms})},
		"jitter":    {Faults: repeatedly(sim.Disturb{Name: "d", Jitter: 50 * ms}), Shuffle: true},
		"pause":     {Faults: repeatedly(sim.Pause{Node: 1}), Network: sim.ConstantDelay(ms)},
		"slow node": {Faults: repeatedly(sim.Slow{Name: "s", Node: 1, Factor: 5, Work: ms}), Network: sim.ConstantDelay(ms)},
		"role":      {Faults: []sim.Fault{sim.Schedule{atMillis(20, fault.ByRole{Text: "omit sends of leader with 1", For: 20 * ms})}}},
		"drop":      {Drop: []sim.MessageName{{From: 0, To: 1, K: 2}}},
	} {
		t.Run(name, func(t *testing.T) {
			cfg = streamers(cfg, hasNoGap)
			require.Empty(t, quickHunt(cfg, tcp))

			cfg.Until = sim.Time(time.Second)
			w, err := sim.New(cfg)
			require.NoError(t, err)
			require.Equal(t, sim.Violation, w.Run().Verdict, "a plain run has a gap")
		})
	}
}

func TestOwnCrashesRespectTheAssumptions(t *testing.T) {
	oneServerUp := func(v sim.View) bool { return v.Now() == 0 || v.Up(0) || v.Up(1) }
	byRole := sim.Schedule{atMillis(50, fault.ByRole{Text: "crash leader", For: 50 * time.Millisecond})}
	cfg := streamers(sim.Config{Faults: []sim.Fault{byRole}}, oneServerUp)
	report, log := huntWith(cfg, HuntOptions{MaxDown: 1, NoPauses: true, NoClientCrashes: true}, harness.Request{Runs: 100})
	require.Empty(t, report)
	require.Regexp(t, `MaxDown dropped "crash n0" of Config.Faults in \d\d? of 100 runs`, log)

	clientUp := func(v sim.View) bool { return v.Now() == 0 || v.Up(2) }
	cfg = streamers(sim.Config{Faults: []sim.Fault{fault.Chaos(time.Second, nil)}}, clientUp)
	report, log = huntWith(cfg, HuntOptions{NoClientCrashes: true}, harness.Request{Runs: 100})
	require.Empty(t, report)
	require.Contains(t, log, "NoClientCrashes dropped")
}

func TestFailingHuntLogsADroppedAction(t *testing.T) {
	cfg := counters(eventually(func(v sim.View) bool { return v.Incarnation(0) > 0 }))
	cfg.Faults = []sim.Fault{sim.Schedule{atMillis(50, sim.Kill{Node: 0})}}
	report, log := huntWith(cfg, HuntOptions{NoCrashes: true, Events: smallBudget}, harness.Request{})
	require.Contains(t, report, "liveness")
	require.Contains(t, log, `NoCrashes dropped "kill n0"`)

	report, log = huntWith(cfg, HuntOptions{Events: smallBudget}, harness.Request{})
	require.Empty(t, report)
	require.NotContains(t, log, "dropped")
}
