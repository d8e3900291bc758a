package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/hunttest"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/hunt/tolerance"
	"lightcone/internal/testkit/long"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

// These tests give one system to every way of searching it, and compare the verdicts.

// rally passes a ball back and forth. Each node returns every ball Copies times, until it has returned Hits balls.
type rally struct {
	Copies, Hits int
	Spins        bool // the ball carries a random number
}

func (r *rally) Init(env *sim.Env) {
	if env.ID() == 0 && r.Hits > 0 {
		env.Send(1, "ball")
	}
}

func (r *rally) Timeout(*sim.Env, any) {}

func (r *rally) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if r.Hits == 0 {
		return
	}
	r.Hits--
	if r.Spins {
		m = env.Rand().IntN(100)
	}
	for range r.Copies {
		env.Send(from, m)
	}
}

// searched is a system of two nodes.
type searched struct {
	process     sim.Process // nil means a short rally
	properties  []sim.Property
	unreachable []string
	crashEvery  time.Duration // the mean time between crashes, or 0
	rarePause   bool          // besides the crashes, there are pauses that never come
	isConstant  bool          // all messages take the same time
}

func (s searched) newProcess(sim.NodeID) sim.Process {
	switch p := s.process.(type) {
	case nil:
		return &rally{Copies: 1, Hits: 3}
	case *rally:
		return new(*p)
	}
	return s.process
}

func (s searched) config() sim.Config {
	cfg := sim.Config{Nodes: 2, New: s.newProcess, Properties: s.properties, Until: sim.Time(time.Second)}
	if s.isConstant {
		cfg.Network = sim.ConstantDelay(time.Millisecond)
	}
	if s.crashEvery > 0 {
		crashes := fault.Renewal{Up: dist.Exponential{Mean: float64(s.crashEvery)}, Down: dist.Constant{Value: 1e6}}
		cfg.Faults = []sim.Fault{fault.Model{Until: cfg.Until, Laws: []fault.Law{crashes}}}
	}
	if s.rarePause {
		pauses := fault.Renewal{Kind: fault.Pause, Up: dist.Exponential{Mean: float64(10_000 * time.Hour)}, Down: dist.Constant{Value: 1e6}}
		cfg.Faults = append(cfg.Faults, fault.Model{Until: cfg.Until, Laws: []fault.Law{pauses}})
	}
	return cfg
}

// declared writes the scenario rally.yaml, and returns its protocol.
func (s searched) declared(t *testing.T) declare.Protocol {
	text := "protocol: rally\nnodes: 2\nduration: 1s\n"
	if !s.isConstant {
		text += "network: {latency: 'uniform(1ms, 9ms)'}\n"
	}
	if s.crashEvery > 0 {
		text += fmt.Sprintf("faults:\n- {kind: crash, up: 'exponential(mean=%v)', down: 1ms}\n", s.crashEvery)
	}
	if s.rarePause {
		text += "- {kind: pause, up: 'exponential(mean=10000h)', down: 1ms}\n"
	}
	putFile(t, "rally.yaml", text)
	build := func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: s.newProcess, Properties: s.properties, Unreachable: s.unreachable, Assumes: declare.Benign()}, nil
	}
	return declare.Of(struct{}{}, build, declare.Protocol{Name: "rally"})
}

// commandsFor returns a function that runs a command line with the system's protocol.
func (s searched) commandsFor(t *testing.T) func(line string) (code int, stdout string) {
	catalog, err := scenario.NewCatalog([]declare.Protocol{s.declared(t)}, nil)
	require.NoError(t, err)
	return func(line string) (int, string) {
		var out, errs bytes.Buffer
		code := Run(catalog, strings.Fields(line), &out, &errs)
		require.NotEqual(t, exitUsage, code, errs.String())
		return code, out.String()
	}
}

// huntSummary runs some command lines, of which the last ends a hunt.
func (s searched) huntSummary(t *testing.T, lines ...string) (code int, summary hunt.Summary) {
	run := s.commandsFor(t)
	var out string
	for _, line := range lines {
		code, out = run(line)
	}
	require.NoError(t, json.Unmarshal([]byte(out), &summary), out)
	return code, summary
}

func (s searched) doubtsOfCommand(t *testing.T, lines ...string) string {
	code, summary := s.huntSummary(t, lines...)
	if len(summary.Undecided) == 0 {
		require.Equal(t, exitPass, code)
		return ""
	}
	require.Equal(t, exitUndecided, code)
	require.Empty(t, summary.Worth)
	return strings.Join(summary.Undecided, "\n")
}

// doubtingT records the error of a test.
type doubtingT struct {
	testing.TB
	report string
}

func (d *doubtingT) Errorf(format string, args ...any) { d.report += fmt.Sprintf(format, args...) }

func doubtsOfTest(t *testing.T, test func(testing.TB)) string {
	d := &doubtingT{TB: t}
	test(d)
	doubts, isUndecided := strings.CutPrefix(d.report, "undecided: ")
	require.Equal(t, d.report != "", isUndecided, d.report)
	return doubts
}

// searches return the reasons why a system is undecided, or "" for a pass.
var searches = map[string]func(*testing.T, searched) string{
	"simtest.Run": func(t *testing.T, s searched) string {
		return doubtsOfTest(t, func(t testing.TB) { simtest.Run(t, s.config(), simtest.Options{}) })
	},
	"simtest.Hunt": func(t *testing.T, s searched) string {
		o := simtest.HuntOptions{Events: 2000, NoDuplicates: true}
		if s.isConstant {
			o = simtest.HuntOptions{Events: 2000, NoDuplicates: true, ReliableLinks: true, FIFOLinks: true, NoCrashes: true,
				NoPauses: true, NoSlowWrites: true, NoWallSteps: true, BoundedClocks: true, MaxDelay: time.Millisecond}
		}
		return doubtsOfTest(t, func(t testing.TB) { simtest.Hunt(t, s.config(), o) })
	},
	"hunttest.Run": func(t *testing.T, s searched) string {
		p := s.declared(t)
		return doubtsOfTest(t, func(t testing.TB) { hunttest.Run(t, "rally.yaml", p) })
	},
	"hunttest.Swarm": func(t *testing.T, s searched) string {
		p := s.declared(t)
		return doubtsOfTest(t, func(t testing.TB) { hunttest.Swarm(t, "rally.yaml", 8, p) })
	},
	"hunt": func(t *testing.T, s searched) string { return s.doubtsOfCommand(t, "hunt rally.yaml --json") },
	"merge": func(t *testing.T, s searched) string {
		return s.doubtsOfCommand(t, "plan rally.yaml --hunt --seeds 1..110 -o p", "run p --shard 0/1", "merge p --json")
	},
}

func TestEverySearchPassesByTheSameRules(t *testing.T) {
	noPanics := property.NoPanics()
	miracle := sim.Property{Name: "a miracle", Mode: sim.Sometimes, Check: func(sim.View) error { return errors.New("no") }}
	reached := sim.Property{Name: "a start", Mode: sim.Sometimes, Check: noPanics.Check}
	assumption := declare.Outside("a miracle", func(sim.View) bool { return false })
	decides := func(hasDecided bool) sim.Property {
		return property.DecisionsAgree(func(r *rally) (int, bool) { return 1, hasDecided && r.Hits < 3 })
	}
	converges := property.Converges(func(r *rally) bool { return r.Hits < 3 })
	only := func(p ...sim.Property) []sim.Property { return p }
	for name, c := range map[string]struct {
		searched
		doubt  string // a pattern; "" for a pass
		except string // the searches that the case does not fit
	}{
		"no property":        {searched: searched{}, doubt: "^no property"},
		"only an assumption": {searched: searched{properties: only(assumption)}, doubt: "^no property"},
		"only panics":        {searched: searched{properties: only(noPanics)}},
		"idle":               {searched: searched{properties: only(noPanics), process: &rally{}}, doubt: "^no message or timer"},
		"frequent crashes":   {searched: searched{properties: only(noPanics), crashEvery: 20 * time.Millisecond}},
		"rare crashes": {
			searched: searched{properties: only(noPanics), crashEvery: 10_000 * time.Hour},
			doubt:    "^(a random fault|no fault was injected)",
			except:   "hunttest.Swarm", // it raises the rate
		},
		"one of two random faults": {
			searched: searched{properties: only(noPanics), crashEvery: 500 * time.Millisecond, rarePause: true},
			doubt:    `^(a random fault|faults\[1\] \(pause\) acted in no run)`,
			except:   "hunttest.Swarm", // it chooses its own faults
		},
		"no decision": {searched: searched{properties: only(decides(false))}, doubt: "checked nothing"},
		"decisions":   {searched: searched{properties: only(decides(true))}},
		"convergence": {
			searched: searched{properties: only(converges)},
			except:   "simtest.Hunt hunttest.Swarm", // they lose the ball
		},
		"only a goal": {searched: searched{properties: only(reached)}, doubt: "^no property"},
		"one run": {
			searched: searched{properties: only(noPanics), isConstant: true},
			doubt:    `^all \d+ seeds give the same run`,
			except:   "simtest.Run hunttest.Run hunttest.Swarm",
		},
		"one run with random contents": {searched: searched{properties: only(noPanics), isConstant: true, process: &rally{Copies: 1, Hits: 3, Spins: true}}},
		"goal reached":                 {searched: searched{properties: only(noPanics, reached)}},
		"goal not reached":             {searched: searched{properties: only(noPanics, miracle)}, doubt: `^sometimes property "a miracle"`},
		"goal ruled out": {
			searched: searched{properties: only(noPanics, miracle), unreachable: []string{miracle.Name}},
			except:   "simtest.Run simtest.Hunt", // they have no declaration
		},
	} {
		for searchName, search := range searches {
			if slices.Contains(strings.Fields(c.except), searchName) {
				continue
			}
			t.Run(name+"/"+searchName, func(t *testing.T) {
				if name != "idle" && searchName == "merge" || c.crashEvery > 0 && c.doubt == "" {
					long.Only(t, "these cases take most of the time")
				}
				t.Chdir(t.TempDir())
				if doubts := search(t, c.searched); c.doubt == "" {
					require.Empty(t, doubts)
				} else {
					require.Regexp(t, c.doubt, doubts)
				}
			})
		}
	}
}

func TestRunMayRepeatOneRun(t *testing.T) {
	t.Chdir(t.TempDir())
	script := searched{properties: []sim.Property{property.NoPanics()}, isConstant: true}
	require.Empty(t, searches["simtest.Run"](t, script))
	require.Empty(t, searches["hunttest.Run"](t, script))
}

func TestHuntNeedsItsScheduledFaultToAct(t *testing.T) {
	hunt := func(action sim.Action, o simtest.HuntOptions) string {
		cfg := searched{properties: []sim.Property{property.NoPanics()}}.config()
		cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(time.Millisecond), Action: action}}}
		o.Events = 2000
		return doubtsOfTest(t, func(t testing.TB) { simtest.Hunt(t, cfg, o) })
	}
	require.Contains(t, hunt(fault.ByRole{Text: "crash leader"}, simtest.HuntOptions{}), "it found no node to hit")
	require.Empty(t, hunt(sim.Crash{Node: 1}, simtest.HuntOptions{}))
	require.Empty(t, hunt(sim.CrashDuring{Node: 1}, simtest.HuntOptions{NoCrashes: true}), "the assumption drops it")
}

func TestCheckThatWasNeverExaminedIsNoCheck(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "short.yaml", "{protocol: raft, nodes: 3, duration: 1s, network: {latency: 'uniform(1ms, 5ms)'}, clients: {count: 1}, checks: [progress]}")
	code, out, errs := lightcone(t, "hunt", "short.yaml", "--runs", "2")
	require.Equal(t, exitUndecided, code, out+errs)
	require.Contains(t, out, `undecided: "progress" had nothing to check`)

	code, out, errs = lightcone(t, "hunt", "short.yaml", "--runs", "2", "--set", "duration=30s")
	require.Equal(t, exitPass, code, out+errs)
}

func TestTimeBudgetWaivesNoGoal(t *testing.T) {
	t.Chdir(t.TempDir())
	slow := sim.Property{Name: "a miracle", Mode: sim.Sometimes, Fresh: func() func(sim.View) error {
		time.Sleep(10 * time.Millisecond) // so fewer runs than usual fit into the budget
		return func(sim.View) error { return errors.New("no") }
	}}
	code, out := searched{properties: []sim.Property{property.NoPanics(), slow}}.commandsFor(t)("hunt rally.yaml --budget 50ms --workers 1")
	require.Equal(t, exitUndecided, code, out)
}

func TestEmptyReplicasShowNoConvergence(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "store.yaml", `{protocol: quorum, nodes: 3, duration: 2s, network: {latency: 'uniform(1ms, 9ms)'}, checks: [convergence],
  clients: {count: 1, workload: {operations: 3}}}`)
	code, out, errs := lightcone(t, "hunt", "store.yaml", "--runs", "2", "--set", "clients.workload.mix={get: 1}")
	require.Equal(t, exitUndecided, code, out+errs)
	require.Contains(t, out, "all replicas were empty")

	code, out, errs = lightcone(t, "hunt", "store.yaml", "--runs", "2", "--set", "clients.workload.mix={put: 1}")
	require.Equal(t, exitPass, code, out+errs)
}

func TestHuntNeedsItsGoalsUnlessItsBudgetIsCut(t *testing.T) {
	t.Chdir(t.TempDir())
	miracle := sim.Property{Name: "a miracle", Mode: sim.Sometimes, Check: func(sim.View) error { return errors.New("no") }}
	run := searched{properties: []sim.Property{property.NoPanics(), miracle}}.commandsFor(t)
	putFile(t, "chosen.yaml", "{protocol: rally, nodes: 2, duration: 1s, network: {loss: 0.2}, checks: [no handler panics]}")
	for args, want := range map[string]int{
		"rally.yaml --runs 99":        exitPass,
		"rally.yaml --seeds 500..520": exitPass,
		"rally.yaml --swarm --runs 8": exitPass,
		"rally.yaml --runs 101":       exitUndecided,
		"chosen.yaml":                 exitPass,
	} {
		code, out := run("hunt " + args)
		require.Equal(t, want, code, out)
	}
}

func TestHuntNeedsToExamineEachPromise(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "store.yaml", "{protocol: kv, nodes: 1, duration: 300ms, network: {latency: 'uniform(1ms, 9ms)'}, clients: {count: 2, timeout: 50ms, workload: {}}}")
	for _, c := range []struct {
		mix, checks string
		want        int
	}{
		{"{get: 1, put: 1}", "null", exitPass}, // linearizability covers effects-once
		{"{put: 1}", "null", exitUndecided},
		{"{get: 1, put: 1}", "[effects-once]", exitUndecided},
		{"{append: 1}", "[effects-once]", exitPass},
	} {
		code, out, errs := lightcone(t, "hunt", "store.yaml", "--runs", "3", "--set", "clients.workload.mix="+c.mix, "--set", "checks="+c.checks)
		require.Equal(t, c.want, code, "%v\n%s%s", c, out, errs)
	}
}

// spinner starts an endless chain of messages to itself after one timer in a hundred. Each message causes some more.
type spinner struct{ copies int }

func (s spinner) Init(env *sim.Env) { env.After(100*time.Millisecond, nil) }

func (s spinner) Timeout(env *sim.Env, _ any) {
	if env.Rand().IntN(100) == 0 {
		env.Send(env.ID(), "again")
	}
	s.Init(env)
}

func (s spinner) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	for range s.copies {
		env.Send(env.ID(), m)
	}
}

func TestSwarmKeepsAStoppedRunWhoseMessagesNeverEnd(t *testing.T) {
	long.Only(t, "each stopped run has 200,000 events")
	for name, c := range map[string]struct {
		copies int
		lines  []string
		want   int
	}{
		"growing":               {2, []string{"hunt rally.yaml --swarm --runs 30 --json"}, exitUndecided},
		"growing faster":        {5, []string{"hunt rally.yaml --swarm --runs 30 --json"}, exitUndecided},
		"growing shards":        {2, swarmInShards, exitUndecided},
		"at one instant":        {1, []string{"hunt rally.yaml --swarm --runs 30 --json"}, exitUndecided},
		"shards at one instant": {1, swarmInShards, exitUndecided},
		"limit of the user":     {1, []string{"hunt rally.yaml --swarm --runs 30 --set limits.events=5000 --json"}, exitUndecided},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			code, summary := searched{process: spinner{c.copies}, properties: []sim.Property{property.NoPanics()}}.huntSummary(t, c.lines...)
			require.Positive(t, summary.Verdicts["limit reached"])
			require.Positive(t, summary.Verdicts["pass"])
			require.Equal(t, c.want, code)
		})
	}
}

// livelock repeats a timer for ever, after one of its first timers in OneIn.
type livelock struct {
	OneIn int
	Every time.Duration
}

func (l livelock) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(time.Millisecond, "first")
	}
}

func (l livelock) Timeout(env *sim.Env, tag any) {
	if tag != "first" || env.Rand().IntN(l.OneIn) == 0 {
		env.After(l.Every, "again")
	}
}

func (livelock) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestSwarmDropsOnlyAFewRunsWhoseTimeAdvances(t *testing.T) {
	long.Only(t, "each stopped run has 200,000 events")
	for name, c := range map[string]struct {
		process livelock
		doubt   string
	}{
		"a few long runs": {livelock{OneIn: 20, Every: 100}, "^$"},
		"many long runs":  {livelock{OneIn: 3, Every: 100}, "runs reached a limit"},
		"time stops":      {livelock{OneIn: 20}, "has not finished"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			s := searched{process: c.process, properties: []sim.Property{property.NoPanics()}}
			_, summary := s.huntSummary(t, "hunt rally.yaml --swarm --runs 30 --json")
			require.Positive(t, summary.Verdicts["limit reached"])
			require.Regexp(t, c.doubt, strings.Join(summary.Undecided, "\n"))
			require.Regexp(t, c.doubt, s.doubtsOfCommand(t, swarmInShards...))
		})
	}
}

var swarmInShards = []string{"plan rally.yaml --hunt --swarm --seeds 1..30 -o p", "run p --shard 0/1", "merge p --json"}

// The adversary has chosen the faults of some of these runs, and a rerun has only their record.
func TestRunThatReachesItsLimitIsNotNondeterministic(t *testing.T) {
	t.Chdir(t.TempDir())
	s := searched{process: &rally{Copies: 2, Hits: 1000}, properties: []sim.Property{property.NoPanics()}}
	code, summary := s.huntSummary(t, "hunt --protocol rally --runs 30 --set limits.events=100 --json")
	require.Empty(t, summary.Failures)
	require.Positive(t, summary.Verdicts["limit reached"])
	require.Equal(t, exitUndecided, code)
}

// These starters have a single client, so no run can reach their coverage properties.
func TestStarterPassesWithoutAGoalThatItRulesOut(t *testing.T) {
	long.Only(t, "needs the whole budget")
	inEmptyDir(t)
	for _, protocol := range []string{"transactions", "lease-lock"} {
		code, out, _ := lightcone(t, "hunt", "--protocol", protocol)
		require.Equal(t, exitPass, code, out)
	}
}

func TestToleratesChecksTheResponsesOfALiar(t *testing.T) {
	long.Only(t, "makes a whole table")
	inEmptyDir(t)
	_, out, errs := lightcone(t, "tolerates", "quorum", "--events", "2000", "--json")
	var results tolerance.Results
	require.NoError(t, json.Unmarshal([]byte(out), &results), errs)
	for _, row := range results.Subjects[0].Rows {
		madeUp := row.Safety.Property == "reads return written values"
		require.Equal(t, row.Fault == "lies", madeUp, row.Fault)
	}
}
