package storeoracle

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// outcomeOf runs a scenario for 3 s, unless its settings say otherwise.
func outcomeOf(t *testing.T, protocol string, sets ...string) *scenario.Outcome {
	t.Helper()
	s, err := catalog.Read("case.yaml", []byte("protocol: "+protocol+"\nnodes: 3\nduration: 3s\nnetwork: lan\n"), sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	return o
}

func metricOf(t *testing.T, o *scenario.Outcome, name string) result.Measure {
	t.Helper()
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == name })
	require.GreaterOrEqual(t, i, 0, name)
	return o.Measures[i]
}

func notesWith(o *scenario.Outcome, words string) []string {
	return slices.DeleteFunc(o.Notes(), func(note string) bool { return !strings.Contains(note, words) })
}

func TestZeroTimeIsRefusedOrExplained(t *testing.T) {
	for _, store := range stores() {
		for _, p := range parametersOf(store) {
			zero := "params." + p.key + "=0s"
			if p.field.Type.Name() != "Duration" || p.usual.IsZero() {
				continue
			}
			s, err := read(store, "duration: 1s\n", []setting{setting(zero)})
			if err != nil {
				continue
			}
			in, err := store.Build(s.Params, s.NodeCount())
			require.NoError(t, err)
			isIgnored := slices.ContainsFunc(in.Warnings, func(w declare.Warning) bool { return w.Param == p.key })
			require.True(t, isIgnored || strings.Contains(string(p.field.Tag), "0s means"), "%s: %s", store.Name, zero)
			if in.Progress != nil {
				require.Positive(t, in.Progress.Settles, "%s: %s", store.Name, zero)
			}
		}
	}
}

func TestRefusedRequestIsReported(t *testing.T) {
	ask := func(node, operation, more string) string {
		return "faults[]={kind: ask, node: " + node + ", operation: " + operation + ", at: 1s" + more + "}"
	}
	const stopLearner = "faults[]={kind: stop, node: 2, at: 1ms}"
	for name, c := range map[string]struct {
		protocol string
		sets     []string
		refused  string // the request that the only warning names, or "" for no warning
	}{
		"a removal":             {"raft", []string{"nodes=5", ask("leader", "remove-server", ", peers: [3]")}, ""},
		"with a slow disk":      {"raft", []string{"nodes=5", "clients=5", "disk.latency=20ms", ask("leader", "remove-server", ", peers: [3]")}, ""},
		"a second removal":      {"raft", []string{"nodes=5", ask("leader", "remove-server", ", peers: [3]"), ask("leader", "remove-server", ", peers: [4]")}, "n4"},
		"a follower":            {"raft", []string{ask("follower", "remove-server", "")}, "remove-server"},
		"no change":             {"raft", []string{ask("leader", "add-server", "")}, "add-server"},
		"a dead server":         {"raft", []string{"params.learners=[2]", "duration=5s", stopLearner, ask("leader", "add-server", ", peers: [2]")}, "add-server"},
		"a transfer":            {"raft", []string{ask("leader", "transfer", "")}, ""},
		"transfer to a learner": {"raft", []string{"params.learners=[2]", ask("leader", "transfer", ", peers: [2]")}, "transfer"},
		"a second transfer":     {"raft", []string{"nodes=5", ask("leader", "transfer", ", peers: [3]"), ask("leader", "transfer", ", peers: [4]")}, "transfer"},
		"etcd's leader":         {"etcdraft", []string{ask("leader", "transfer", "")}, ""},
		"etcd's follower":       {"etcdraft", []string{ask("follower", "transfer", "")}, "transfer"},
		"etcd's learner":        {"etcdraft", []string{"params.learners=[2]", ask("leader", "transfer", ", peers: [2]")}, "transfer"},
		"a primary":             {"primary-backup", []string{ask("primary", "transfer", "")}, ""},
		"a backup":              {"primary-backup", []string{ask("backup", "transfer", "")}, "transfer"},
		"among recurring ones": {"raft", []string{
			"nodes=5", ask("leader", "remove-server", ", peers: [3]"), "faults[]={kind: ask, node: 4, operation: add-learner, peers: [2], every: 70ms}",
		}, ""},
	} {
		o := outcomeOf(t, c.protocol, c.sets...)
		warnings := slices.Concat(notesWith(o, "had no effect"), notesWith(o, "transfer failed"))
		if c.refused == "" {
			require.Empty(t, warnings, name)
			continue
		}
		require.Len(t, warnings, 1, name)
		require.Contains(t, warnings[0], c.refused, name)
	}
}

func TestMessagesPerEntryAreExpectedOnlyWhereTheFormulaHolds(t *testing.T) {
	expected := func(sets ...string) float64 {
		o := outcomeOf(t, "raft", append(sets, "nodes=5", "params.max-batch=1", "params.pre-vote=true")...)
		return metricOf(t, o, "messages per entry").Expected
	}
	require.Equal(t, 2.0*4, expected())
	require.True(t, math.IsNaN(expected("network.duplicate=0.2")))
	require.True(t, math.IsNaN(expected("faults=[{kind: ask, node: leader, operation: remove-server, peers: [4], at: 1s}]")))
}

func TestLoneCandidateStartsAnElectionInEachTerm(t *testing.T) {
	for _, protocol := range []string{"raft", "etcdraft"} {
		o := outcomeOf(t, protocol, "faults=[{kind: stop, nodes: [0, 1], at: 1ms}]")
		elections := metricOf(t, o, "elections stood for").Value
		require.GreaterOrEqual(t, elections, 3/0.3-1, "%s: at least one for each longest timeout", protocol)
		require.InDelta(t, metricOf(t, o, "terms").Value, elections, 1, protocol)
	}
}

func TestSettingWithoutEffectKeepsTheCheckOfStaleReads(t *testing.T) {
	for _, sets := range [][]string{{"params.sloppy=true", "params.hand-off=30ms"}, {"params.grace=1m"}} {
		sets = append(sets, "duration=20s", "network={latency: 'uniform(1ms, 20ms)'}", "clients={count: 3, timeout: 1s, workload: {keys: {count: 1}}}")
		require.Equal(t, sim.Pass, outcomeOf(t, "quorum", sets...).Overall(), sets)
		require.Equal(t, sim.Violation, outcomeOf(t, "quorum", append(sets, "params.bug=read-quorum-short")...).Overall(), sets)
	}
}

func TestIgnoredQuorumSettingsAreReported(t *testing.T) {
	warnings := func(sets ...string) []string { return notesWith(outcomeOf(t, "quorum", sets...), "has no effect") }
	require.Len(t, warnings("nodes=5", "params.replicas=5", "params.votes=[1, 1, 1]"), 1)
	require.Empty(t, warnings("nodes=5", "params.replicas=3", "params.votes=[1, 1, 1]"))
	require.Len(t, warnings("params.sloppy=true", "params.hand-off=30ms"), 1)
	require.Empty(t, warnings("nodes=4", "params.sloppy=true", "params.hand-off=30ms"))
}

func TestReplicasGetNoNodeForAViewServiceThatIsNotUsed(t *testing.T) {
	for failover, nodes := range map[string]int{"naive": 5, "view-service": 6} {
		s, err := catalog.Read("case.yaml", []byte("protocol: primary-backup\nnodes: 5 replicas\nduration: 1s\nparams: {failover: "+failover+"}\n"))
		require.NoError(t, err)
		require.Equal(t, nodes, s.NodeCount(), failover)
	}
}
