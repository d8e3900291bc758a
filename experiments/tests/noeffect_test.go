package tests

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// planOf returns the first run of a starter, a staged example or a real system.
func planOf(t *testing.T, name string, sets ...string) *scenario.Plan {
	t.Helper()
	s, _, err := experiments.Catalog().Open(name, sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	return p
}

// idleSettings returns the settings that a run reports as without effect.
func idleSettings(o *scenario.Outcome) (settings []string) {
	for _, note := range o.ClassifiedKinds() {
		if note.Topic == caveats.NoEffect {
			settings = append(settings, note.Setting)
		}
	}
	return settings
}

func TestSettingThatIsRuledOutGetsANote(t *testing.T) {
	const (
		sites = "sites={a: 2, b: 1}; rtt=10ms; "
		rot   = "faults[]={kind: rot, node: 0, at: 900ms, "
	)
	for _, c := range []struct{ name, sets, want string }{
		{"raft", "disk.torn=1", "disk.torn"},
		{"raft", "disk.kept=1", "disk.kept"},
		{"raft", "disk.torn=1; disk.latency=1ms", ""},
		{"raft", "network.corrupt={share: 0.1, undetected: 1}", "network.corrupt.undetected"},
		{"raft", "network.corrupt={share: 0.1}", ""},
		{"raft", "network.drop=[n0->n1#100000]", "an entry of network.drop"},
		{"raft", "network.drop=[n2->n0#1]", ""},
		{"raft", rot + "undetected: true}", "faults[0].undetected"},
		{"quorum", rot + "undetected: true}", "faults[0].undetected"},
		{"raft", rot + "key: nosuch}", "faults[0] (rot)"},
		{"raft", "clients.propagate=true", "clients.propagate"},
		{"overload", "clients.propagate=true", ""},
		{"quorum", sites + "clients.spread=true", "clients.spread"},
		{"quorum", sites + "clients.sticky=false", ""},
		{"primary-backup", "params.reads=stale; clients.spread=false", "clients.spread"},
		{"primary-backup", "params.reads=stale", ""},
		{"primary-backup", "params.lag=500ms", "params.lag"}, // the starter's value, but chosen
		{"primary-backup", "params.lag=1s; params.replication=async", ""},
		{"primary-backup", "params.witness-timeout=5s", "params.witness-timeout"},
		{"kafka", "params.lag=5s", "params.lag"},
		{"kafka", "params.witnesses=1", ""}, // the model sets witness-timeout
		{"patroni", "params.synchronous_node_count=2", "params.standbys"},
		{"patroni", "clients.count=1", ""}, // the model sets standbys
		{"cassandra", "params.places=[a, b, b]", "params.places"},
		{"cassandra", "params.places=[a, b, b]; nodes=4", ""},
		{"ricart-agrawala", "params.load.each=10", "params.load.each"},
		{"ricart-agrawala", "params.load.each=10; params.load.script=null", ""},
		{"transactions", "params.operations=7", "params.operations"},
	} {
		t.Run(c.name+" "+c.sets, func(t *testing.T) {
			o := leanRun(t, planOf(t, c.name, strings.Split(c.sets+"; duration=1s", "; ")...))
			require.Equal(t, c.want, strings.Join(idleSettings(o), ", "))
		})
	}
}

// A process that stores and sends plain values can be deceived, so undetected damage gets no note.
func TestUndetectedDamageOfPlainValuesGetsNoNote(t *testing.T) {
	build := func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: func(sim.NodeID) sim.Process { return &plainValues{} }}, nil
	}
	catalog, err := scenario.NewCatalog([]declare.Protocol{declare.Of(struct{}{}, build, declare.Protocol{Name: "plain", About: "Plain values"})}, nil)
	require.NoError(t, err)
	const text = "{protocol: plain, nodes: 2, duration: 1s, network: {corrupt: {share: 0.5, undetected: 1}}, " +
		"faults: [{kind: rot, node: 0, at: 500ms, undetected: true}]}"
	for key, want := range map[string]string{"null": "", "number": "", "record": "faults[0].undetected"} {
		s, err := catalog.Read("plain.yaml", []byte(text), "faults[0].key="+key)
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		require.Equal(t, want, strings.Join(idleSettings(leanRun(t, p)), ", "), key)
	}
}

type plainValues struct{}

func (*plainValues) Init(env *sim.Env) {
	env.Persist("number", 7)
	env.Persist("record", struct{ N int }{7})
	env.Send(env.Peers()[0], sim.Words{A: 7})
}
func (*plainValues) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (*plainValues) Timeout(*sim.Env, any)                     {}

func TestSetupStatesWhatDecidesTheAnswer(t *testing.T) {
	const (
		cut     = "faults[]={kind: partition, at: 2s, "
		backups = "params.reads=stale; "
		clients = "3 clients, 30 operations/s"
	)
	for _, c := range []struct{ name, sets, topic, want string }{
		{"raft", cut + "nodes: [0, 1], one-way: true}", "faults", "one-way partition from {n0, n1} to the rest at 2s"},
		{"raft", cut + "node: 0, one-way: true}", "faults", "one-way partition from {n0} to the rest at 2s"},
		{"raft", cut + "nodes: [0, 1]}", "faults", "partition of {n0, n1} from the rest at 2s"},
		{"raft", "faults[]={kind: disturb, at: 2s, to: [0], delay: 5ms, one-way: true}", "faults", "one-way 5ms delay from the rest to {n0} at 2s"},
		{"primary-backup", "params.replication=async", "mode", "async replication with a lag of 500ms"},
		{"primary-backup", "params.replication=async; params.lag=0s", "mode", "async replication"},
		{"primary-backup", "params.replication=sync", "mode", "sync replication"},
		{"primary-backup", backups + "clients.sticky=true", "clients", clients + ", reading from a backup"},
		{"primary-backup", backups + "clients.sticky=false", "clients", clients + ", reading from a random replica"},
		{"raft", backups + "clients.sticky=true", "clients", clients + ", reading from a backup"},
		{"raft", backups + "sites=[a, b, c]; rtt=10ms", "clients", clients + ", using their closest server, reading its copy"},
		{"raft", backups + "nodes=1", "clients", clients},
		{"raft", "clients.sticky=false", "clients", clients},
		{"quorum", "clients.sticky=true", "clients", clients},
	} {
		facts := planOf(t, c.name, strings.Split(c.sets, "; ")...).Scenario.Setup()
		require.Contains(t, facts, scenario.Fact{Topic: c.topic, Text: c.want}, "%s %s", c.name, c.sets)
	}
}

// readersOf returns the servers to which the first client of a run sends its gets.
func readersOf(t *testing.T, p *scenario.Plan) map[sim.NodeID]int {
	gets := map[sim.NodeID]int{}
	p.Config.Observers = append(p.Config.Observers, sim.ObserverFunc(func(e *sim.Event) {
		request, ok := e.Value.(kv.Request)
		if ok && e.Kind == sim.Send && int(e.From) == p.Scenario.NodeCount() && !request.Register && request.Op.Kind == kv.Get {
			gets[e.To]++
		}
	}))
	leanRun(t, p)
	return gets
}

func TestClientThatIsNotStickyPicksAmongEqualServers(t *testing.T) {
	const sites = "sites={a: 2, b: 1}; rtt=10ms"
	for _, c := range []struct {
		name, sets string
		want       []sim.NodeID
	}{
		{"primary-backup", "nodes=4; params.reads=stale", []sim.NodeID{1, 2, 3}}, // n0 is the view service
		{"quorum", sites, []sim.NodeID{0, 1}},
	} {
		sets := strings.Split(c.sets+"; duration=2s; clients.sticky=false; clients.workload.rate=300/s; clients.count=1", "; ")
		gets := readersOf(t, planOf(t, c.name, sets...))
		require.Len(t, gets, len(c.want), c.sets)
		total := 0
		for _, n := range gets {
			total += n
		}
		for _, server := range c.want {
			const tolerance = 0.16 // four standard errors of a share of 150 gets
			require.InDelta(t, 1/float64(len(c.want)), float64(gets[server])/float64(total), tolerance, "%s: %v", c.sets, server)
		}
	}
}

func TestReadsFromRandomReplicasGoBackInTime(t *testing.T) {
	long.Only(t, "has two runs of a minute")
	for sticky, want := range map[string]sim.Verdict{"false": sim.Violation, "true": sim.Pass} {
		o := starterRun(t, "primary-backup", 1, "nodes=4", "params={replication: async, reads: stale}", "clients.sticky="+sticky,
			"clients.workload.keys=1", "checks=[monotonic-reads]", "faults=[{kind: disturb, from: [1], to: [3], delay: 100ms, at: 1s}]")
		require.Equal(t, want, o.Verdict(), "sticky: %s", sticky)
	}
}

func TestFixForTooFewNodesKeepsTheQuorumsThatFit(t *testing.T) {
	for _, c := range []struct{ nodes, read, wantRead, wantWrite int }{{2, 1, 1, 2}, {2, 3, 2, 2}, {1, 2, 1, 1}} {
		sets := []string{fmt.Sprint("nodes=", c.nodes), fmt.Sprint("params.read=", c.read)}
		_, _, err := experiments.Catalog().Open("cassandra", sets...)
		require.Error(t, err)
		for _, m := range regexp.MustCompile(`--set (params\.\w+=\d)`).FindAllStringSubmatch(err.Error(), -1) {
			sets = append(sets, m[1])
		}
		want := fmt.Sprintf("N=%d, R=%d, W=%d", c.nodes, c.wantRead, c.wantWrite)
		require.Equal(t, want, planOf(t, "cassandra", sets...).Instance.Mode)
	}
}
