package tests

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies/classics"
	"lightcone/internal/testkit/declaretest"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/protocols"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// runProtocol runs seed 1 of a scenario, given as a file in testdata/protocols or as text.
func runProtocol(t *testing.T, c *scenario.Catalog, text string, sets ...string) *scenario.Outcome {
	t.Helper()
	if strings.HasSuffix(text, ".yaml") {
		data, err := os.ReadFile("testdata/protocols/" + text)
		require.NoError(t, err)
		text = string(data)
	}
	s, err := c.Read("test.yaml", []byte(text), sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Strict: true})
	require.NoError(t, err)
	return o
}

func TestASessionLostInAFailoverExpires(t *testing.T) {
	o := runProtocol(t, experiments.Catalog(), "shared-session.yaml")
	require.Equal(t, sim.Pass, scenariotest.VerdictNamed(t, o, "linearizable").Verdict)
	require.EqualValues(t, 1, declaretest.ByName(o.Measures)["writes lost"].Value, "only the write that the old primary acknowledged")
	var unanswered []int
	for _, op := range o.History {
		if op.Outcome != check.OK {
			unanswered = append(unanswered, int(op.Client))
		}
	}
	require.Len(t, unanswered, 1, "the operation whose session was unknown")
}

func TestAScriptResumesAfterARestart(t *testing.T) {
	v := scenariotest.VerdictNamed(t, runProtocol(t, experiments.Catalog(), "crdt-update-after-restart.yaml"), "every update counts once")
	require.Equal(t, sim.Violation, v.Verdict)
	require.Contains(t, v.Detail, "reads 5, but its updates add up to 6")

	for _, sets := range [][]string{{"faults[0].kind=crash"}, {"faults[1].for=20ms"}} { // it keeps its disk, or catches up first
		require.LessOrEqual(t, runProtocol(t, experiments.Catalog(), "crdt-update-after-restart.yaml", sets...).Result.Verdict, sim.Unseen, "%v", sets)
	}
}

// Every line of a script runs once, on time, or is counted as refused.
func TestScriptsAreAccountedFor(t *testing.T) {
	const text = `
nodes: 3
duration: 1s
params: {load: {script: [{node: 1, at: 5ms}, {node: 1, at: 150ms}, {node: 1, at: 300ms}, {node: 1, at: 2s}]}}
faults: [{kind: crash, node: 1, at: 100ms, for: 100ms}]
checks: [record]
`
	for _, name := range []string{"crdt-counter", "crdt-set", "crdt-sequence", "reliable-broadcast", "fifo-broadcast", "causal-broadcast",
		"total-order-broadcast", "ricart-agrawala", "chandy-lamport", "deadlock-detection"} {
		for _, clocks := range []string{"", "clocks: {offset: 1h}"} {
			s, err := experiments.Catalog().Read("test.yaml", []byte("protocol: "+name+text+clocks))
			require.NoError(t, err)
			p, err := s.Plan(1)
			require.NoError(t, err)
			var acts []time.Duration
			p.Config.Observers = append(p.Config.Observers, sim.ObserverFunc(func(e *sim.Event) {
				if _, ok := e.Value.(kit.Act); ok && e.Kind == sim.Timeout {
					acts = append(acts, time.Duration(e.Time))
				}
			}))
			o, err := p.Execute(scenario.Execution{})
			require.NoError(t, err)
			require.Equal(t, []time.Duration{5 * time.Millisecond, 300 * time.Millisecond}, acts, name)
			m := declaretest.ByName(o.Measures)
			require.EqualValues(t, 1, m[kit.RefusedWhileDown].Value, name)
			require.EqualValues(t, 1, m[kit.RefusedAfterEnd].Value, name)
		}
	}
	for _, text := range []string{
		"protocol: deadlock-detection\nparams: {load: {script: [{node: 0, at: 0s}, {node: 0, at: 1us}]}}",
		"protocol: crdt-sequence\nparams: {load: {script: [{node: 0, at: 0s, do: insert a 0}, {node: 0, at: 1ms, do: delete 1}]}}",
	} {
		o := runProtocol(t, experiments.Catalog(), text+"\nnodes: 3\nduration: 1s")
		require.EqualValues(t, 1, declaretest.ByName(o.Measures)[kit.RefusedByProcess].Value, text)
	}
	_, err := experiments.Catalog().Read("test.yaml", []byte("protocol: transactions\nnodes: 3\nparams: {programs: [rx, wx]}"))
	require.ErrorContains(t, err, "set nodes to 4")
	runProtocol(t, experiments.Catalog(), "protocol: transactions\nnodes: 4\nparams: {programs: [rx, wx]}")
}

func TestLivenessIsRequiredOfNodesThatAreUp(t *testing.T) {
	const termination = "all decide, once repaired"
	for _, c := range []struct {
		sets   []string
		detail string // "": the property holds
	}{
		{nil, ""},
		{[]string{"protocol=two-phase-commit"}, ""},
		{[]string{"protocol=two-phase-commit", "faults=[{kind: stop, node: 0, at: 3ms}]"}, "n1, n2 and n3 never decided (n0 is down)"},
		// n3 votes and crashes, the others decide, and n3 comes back alone: being down for a while does not excuse it.
		{[]string{"protocol=two-phase-commit", "faults=[{kind: crash, node: 3, at: 3ms, for: 1s}, {kind: isolate, node: 3, at: 500ms}]"}, "n3 never decided"},
	} {
		v := scenariotest.VerdictNamed(t, runProtocol(t, experiments.Catalog(), "commit-with-a-dead-site.yaml", c.sets...), termination)
		require.Equal(t, c.detail == "", v.Verdict == sim.Pass, "%v: %+v", c.sets, v)
		require.Contains(t, v.Detail, c.detail)
	}
}

func allProtocols() []declare.Protocol {
	all := protocols.Catalog()
	for _, c := range classics.All() {
		all = append(all, c.Protocol)
	}
	return all
}

// In every protocol, a liveness failure names a node that is up, and there is none once all nodes have stopped.
func TestLivenessFailuresNameRunningNodes(t *testing.T) {
	for _, e := range allProtocols() {
		for _, stopped := range []string{"0", "4", "0, 1, 2, 3, 4"} {
			o := runProtocol(t, experiments.Catalog(), fmt.Sprintf("protocol: %s\nnodes: 5\nduration: 1s\nfaults: [{kind: stop, nodes: [%s], at: 1us}]", e.Name, stopped))
			for _, p := range o.Result.Properties {
				if p.Verdict != sim.Liveness {
					continue
				}
				blocked, _, _ := strings.Cut(p.Detail, " (")
				require.Regexp(t, `^n\d`, blocked, "%s without %s", e.Name, stopped)
				for id := range strings.SplitSeq(stopped, ", ") {
					require.NotContains(t, blocked, "n"+id, "%s without %s", e.Name, stopped)
				}
			}
		}
	}
}

func TestNoDurationIsLongerThanTheRun(t *testing.T) {
	units := map[string]time.Duration{"ms": time.Millisecond, "s": time.Second, "h": time.Hour}
	within := func(o *scenario.Outcome, text string) {
		for _, m := range o.Measures {
			longest := float64(o.Result.Now) + 1
			if isClientLatency(m) { // operations are followed for as long again
				longest *= 2
			}
			if unit, ok := units[m.Unit]; ok && !isClockDifference(m) && m.Value*float64(unit) > longest*(1+1e-9) {
				t.Errorf("%q is %v %s in a run of %v:\n%s", m.Name, m.Value, m.Unit, o.Result.Now, text)
			}
		}
	}
	// Twenty pairs of nodes observe each other, and four of them make one mistake each.
	const oneMistake = "protocol: detector\nnodes: 5\nduration: 5s\nfaults: [{kind: mute, node: 0, at: 1s, for: 1s}]"
	o := runProtocol(t, experiments.Catalog(), oneMistake)
	within(o, oneMistake)
	require.True(t, declaretest.ByName(o.Measures)["mistake recurrence"].Above)

	for _, e := range allProtocols() {
		for seed := range uint64(long.Size(1, 20)) {
			text := anything(e, seed+1).String()
			s, err := experiments.Catalog().Read("random.yaml", []byte(text), fmt.Sprintf("duration=%dms", 300+seed%5*400), "limits.events=10000")
			if err != nil {
				continue
			}
			if p, err := s.Plan(seed); err == nil {
				o, err := p.Execute(scenario.Execution{})
				require.NoError(t, err)
				within(o, text)
			}
		}
	}
}

// relay is a store whose servers tell each other about every request.
type relay struct{ bug string }

func (relay) Init(*sim.Env)         {}
func (relay) Timeout(*sim.Env, any) {}
func (r relay) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	q, ok := m.(kv.Request)
	if !ok {
		return
	}
	env.Send(from, kv.Reply{ID: q.ID, Result: kv.Result{Value: fmt.Sprint(env.Servers()), Found: true}})
	if r.bug == "tells-clients" {
		env.Broadcast("news")
	} else {
		env.BroadcastToServers("news")
	}
}

func relayCatalog(t *testing.T, bugs ...declare.Bug) *scenario.Catalog {
	type params struct {
		Bug string `yaml:"bug" jsonschema:"description=a bug to plant"`
	}
	c, err := experiments.With(declare.Of(params{}, func(p params, _ int) (declare.Instance, error) {
		return declare.Instance{New: func(sim.NodeID) sim.Process { return relay{p.Bug} }}, nil
	}, declare.Protocol{Name: "relay", About: "A test", Serves: true, Bugs: bugs}))
	require.NoError(t, err)
	return c
}

func TestServersBroadcastAmongThemselves(t *testing.T) {
	const text = "protocol: relay\nnodes: 3\nduration: 100ms\nclients: {count: 2, timeout: 50ms, workload: {think: 5ms, mix: {get: 1}}}"
	c := relayCatalog(t, declare.Bug{Name: "tells-clients", About: "a test", Property: "none"})
	o := runProtocol(t, c, text)
	require.NoError(t, o.Result.Err)
	require.Equal(t, "3", o.History[0].Result.Value)
	require.ErrorContains(t, runProtocol(t, c, text, "params.bug=tells-clients").Result.Err, "use BroadcastToServers")
}

func TestAnUnknownBugIsRefused(t *testing.T) {
	const text = "protocol: relay\nnodes: 3\nparams: {bug: tells-client}"
	_, err := relayCatalog(t, declare.Bug{Name: "tells-clients", About: "a test", Property: "none"}).Read("test.yaml", []byte(text))
	require.ErrorContains(t, err, "params.bug")
	require.ErrorContains(t, err, "tells-clients")
	_, err = relayCatalog(t).Read("test.yaml", []byte(text))
	require.NoError(t, err, "a protocol that lists no bugs checks the parameter itself")

	for _, e := range allProtocols() {
		_, err := experiments.Catalog().Read("test.yaml", []byte("nodes: 5\nparams: {bug: none-such}\nprotocol: "+e.Name))
		require.ErrorContains(t, err, "bug", e.Name)
	}
}
