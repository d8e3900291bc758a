package tests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/testkit/long"
)

// A study rejects unsupported changes to its scenario before running anything.
func TestStudiesRefuse(t *testing.T) {
	for _, c := range []struct {
		study string
		sets  []string
		want  string
	}{
		{"raft-elections", []string{"network.loss=0.1", "params.pre-vote=true"}, "network.loss is set, want none: the model covers only timeouts and delays\nparams.pre-vote is set"},
		{"raft-elections", []string{"network.latency=exponential(mean=30ms)"}, "network.latency must be constant or uniform"},
		{"raft-elections", []string{"params.election-max=340ms"}, "the range of timeouts is 40ms, want more than the longest message delay, 40ms"},
		{"raft-elections", []string{"clocks.drift=uniform(0ppm, 50ppm)"}, "clocks.drift is uniform(0ppm, 50ppm), want a uniform distribution centered on 0"},
		{"raft-elections", []string{"faults=[{kind: crash, node: 4, at: 1s}]"}, "the only faults that the model supports are permanent crashes of single nodes at 0s"},
		{"raft-elections", []string{"protocol=pingpong", "params=null", "until=null", "checks=null"}, `protocol is "pingpong", want raft or etcdraft`},
		{"raft-cost", []string{"params.max-batch=64", "network.jitter=1ms"}, "network.jitter is set, want none: the closed forms use only the latency matrix\nparams.max-batch is 64, want 1"},
		{"raft-cost", []string{"clients.workload.mix={get: 1, put: 1}"}, "the closed forms need exactly one open-loop client"},
		{"raft-wan", []string{"clients=null", "faults=null"}, "clients or network.matrix is missing, want both"},
		{"failover", []string{"network.latency=uniform(1ms, 2ms)"}, "network.latency or disk.latency varies, want constants"},
		{"availability-raft", []string{"network.loss=0.1", "params.pre-vote=true", "faults=[]", "availability=null"}, "network.loss is set, want none: the failover formula covers only crashes and constant latencies\n" +
			"params.pre-vote, params.check-quorum or params.bug is set; remove it, since the failover formula does not cover it\nset availability.window"},
		{"availability-raft", []string{"protocol=etcdraft", "params=null"}, `protocol is "etcdraft", want raft`},
		{"failover", []string{"protocol=kv", "params=null"}, `protocol is "kv", want primary-backup`},
	} {
		requireRefusal(t, c.want, c.study, c.sets...)
	}
}

// requireRefusal requires that a study rejects these settings and gives the reason. A single run leaves the study out if it does
// not accept a key, but a sweep needs its metrics.
func requireRefusal(t *testing.T, why, name string, sets ...string) {
	t.Helper()
	s, study, err := experiments.Catalog().Open(name, sets...)
	require.NoError(t, err, "%s %v", name, sets)
	p, err := s.Plan(1)
	require.NoError(t, err, "%s %v", name, sets)
	_, err = p.Execute(scenario.Execution{Study: study, Sweep: s})
	require.ErrorContains(t, err, why, "%s %v", name, sets)
}

// etcd's Raft passes the same trials and checks as the built-in Raft.
func TestEtcdStandsTheSame(t *testing.T) {
	ours, _, err := experiments.Catalog().Open("raft-hunt")
	require.NoError(t, err)
	theirs, _, err := experiments.Catalog().Open("raft-hunt", "protocol=etcdraft")
	require.NoError(t, err)
	var checks [2][]string
	for i, s := range []*scenario.Scenario{ours, theirs} {
		found, err := (&hunt.Hunt{Scenario: s, First: 1, Last: long.Size[uint64](1, 3)}).Run()
		require.NoError(t, err)
		require.Empty(t, found.Failures)
		for _, c := range found.Checks {
			checks[i] = append(checks[i], c.Name)
		}
	}
	require.Equal(t, checks[0], checks[1])
}

// openStudy reads a study's scenario and the files that it refers to.
func openStudy(s scenario.Study) (*scenario.Scenario, error) {
	opened, _, err := experiments.Catalog().Open(s.Name())
	return opened, err
}

func TestDetectorsStudyRefuses(t *testing.T) {
	for set, want := range map[string]string{
		"network.timing={model: synchronous, delta: 1s}": "network.timing is set, want none: the closed form assumes independent losses and delays",
		"network.latency=null":                           "network.latency is not set, want a distribution",
		"network.loss=1":                                 "network.loss is 1, want less",
		"clocks.drift=50ppm":                             "clocks.drift is set, want none",
	} {
		requireRefusal(t, want, "detectors", set)
	}
	s, study, err := experiments.Catalog().Open("detectors", "protocol=pingpong", "params=null")
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	_, err = p.Execute(scenario.Execution{Study: study, Sweep: s})
	require.ErrorContains(t, err, `protocol is "pingpong", want detector`)
}

// The machine failure studies reject settings that their closed forms do not cover.
func TestMachineStudiesRefuse(t *testing.T) {
	for _, c := range []struct {
		study string
		sets  []string
		want  string
	}{
		{"checkpoint-interval", []string{"protocol=idle", "params=null"}, `protocol is "idle", want checkpoint`},
		{"checkpoint-interval", []string{`faults=[{kind: crash, up: "weibull(scale=24h, shape=0.7)", down: constant(1s)}]`}, "the model covers only one fault, a crash of all nodes with an exponential up time"},
		{"thousand-machines", []string{"nodes=10"}, `protocol is "idle" with 10 nodes, want idle with at least 40`},
		{"durability", []string{`faults=[{kind: crash, up: "exponential(mean=1000h)", down: constant(24h)}]`}, "want idle, with a single fault: crashes of all nodes with exponential up and down times"},
		{"series-parallel", []string{"availability=null"}, "want idle with availability.works"},
		{"replicas-and-zones", []string{"availability=null"}, "want idle with availability.works"},
	} {
		requireRefusal(t, c.want, c.study, c.sets...)
	}
}

// The overload study rejects any other protocol.
func TestRetryStormRefuses(t *testing.T) {
	requireRefusal(t, `protocol is "kv", want overload`, "retry-storm", "protocol=kv", "params=null", "checks=null", "vary=null", "expect=null", "plot=null", "baseline=null", "measure=null")
	requireRefusal(t, `protocol is "pingpong", want contention`, "backoff-contention", "protocol=pingpong", "params=null", "vary=null", "plot=null", "baseline=null", "measure=null")
}
